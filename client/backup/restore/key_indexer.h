// Makes the KeyIndex of each span, and reads the backup only once for all of them.
//
// The keys of a renamed bucket have other tokens, so those of one span lie all over the backup. Their entries
// are therefore sorted by span into a temporary file, which has no name and lies in TMPDIR.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "client/backup/format/file.h"
#include "client/backup/format/key_index.h"

namespace ringkv::backup {

class KeyIndexer {
 public:
  // The references outlive the indexer. The spans are in order, and cover all tokens.
  KeyIndexer(const Chain& chain, const Selection& selection, const std::vector<TokenSpan>& spans,
             const BackupProgressCallback& on_progress)
      : chain_(chain), selection_(selection), spans_(spans), on_progress_(on_progress) {}

  // Leaves out keys that have expired. Call it once for each span.
  Result<KeyIndex> index_of(const TokenSpan& span);

 private:
  using Entries = std::vector<KeyIndex::Entry>;
  struct SortedSpan {
    std::vector<off_t> chunks;  // their positions in the file
    Entries rest;               // less than a chunk
  };

  Status walk(const TokenSpan& span, const std::function<Status(const KeyIndex::Entry&)>& visit) const;
  SortedSpan& sorted_span_of(uint64_t token);
  Status add_to_its_span(const KeyIndex::Entry& entry);
  Result<KeyIndex> read_back(SortedSpan span);

  const Chain& chain_;
  const Selection& selection_;
  const std::vector<TokenSpan>& spans_;
  const BackupProgressCallback& on_progress_;
  std::vector<SortedSpan> sorted_;  // It has one for each span, once the backup has been read.
  std::optional<File> file_;
  off_t file_bytes_ = 0;
};

}  // namespace ringkv::backup
