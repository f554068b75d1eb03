// Makes the KeyIndex of each span, and reads the backup only once for all of them.
//
// The keys of a renamed bucket have different tokens in the cluster than in the backup, so those of one span
// lie all over the backup. Their entries are therefore grouped by span in a temporary file.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "backup/format/file.h"
#include "backup/format/key_index.h"

namespace ringkv::backup {

class KeyIndexer {
 public:
  // The references outlive the indexer. The spans are in order, and cover all tokens.
  KeyIndexer(const Chain& chain, const Selection& selection, const std::vector<TokenSpan>& spans,
             const BackupProgressCallback& on_progress)
      : chain_(chain), selection_(selection), spans_(spans), on_progress_(on_progress) {}

  // Leaves out keys that have expired. Each call takes the next span, and none may follow a failure.
  Result<KeyIndex> next();

 private:
  using Entries = std::vector<KeyIndex::Entry>;
  struct Group {
    std::vector<off_t> chunks;  // their positions in the file
    Entries rest;               // less than a chunk
  };

  Status walk(const TokenSpan& span, const std::function<Status(const KeyIndex::Entry&)>& visit) const;
  Status add_to_its_span(const KeyIndex::Entry& entry);
  Result<KeyIndex> read_back(Group group);

  const Chain& chain_;
  const Selection& selection_;
  const std::vector<TokenSpan>& spans_;
  const BackupProgressCallback& on_progress_;
  std::vector<Group> groups_;  // It has one for each span, once the backup has been read.
  size_t next_ = 0;
  std::optional<File> file_;
  off_t file_bytes_ = 0;
};

}  // namespace ringkv::backup
