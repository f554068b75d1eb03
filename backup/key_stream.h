// Streams the cluster's live keys in a range of tokens, in order of token, bucket and key.
//
// An export without fingerprints reads one bucket, so this merges a stream for each. Their pages share a
// fixed amount of memory. A bucket gives up the keys that exceed its share, and reads them again when their
// turn has come.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <queue>
#include <string>
#include <utility>
#include <vector>

#include "backup/format/line_head.h"
#include "backup/page_reader.h"

namespace ringkv::backup {

class KeyStream {
 public:
  // `buckets` must be in order of name. The stream includes `first` and all keys of `last_token`.
  KeyStream(PageReader& pages, const std::vector<std::string>& buckets, const SortKey& first,
            uint64_t last_token, bool values);

  // Returns nothing at the end.
  Result<std::optional<StreamedKey>> next();

 private:
  struct Bucket {
    ExportOptions request;               // for the page after `held`
    std::vector<ExportedKey> held = {};  // the next key is at the back
    size_t held_bytes = 0;
    bool has_ended = false;
  };
  // No key of the bucket with this index lies before this token.
  using Turn = std::pair<uint64_t, size_t>;

  Status read_page(Bucket& bucket);
  void keep_to_share(Bucket& bucket) const;
  void wait_for_turn(size_t index, uint64_t token);

  PageReader& pages_;
  const size_t share_bytes_;
  std::vector<Bucket> buckets_;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> turns_;
};

}  // namespace ringkv::backup
