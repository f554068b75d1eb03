// Remembers which keys of a backup lie in a span of tokens, so that a scan of a cluster can be checked
// against them. A merge of two sorted streams would not do: the keys of a renamed bucket have another order,
// and a merge needs a page of every bucket at once.
//
// The index keeps 40 bytes for each key, whatever its size. A large backup is indexed in several spans.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/restore/selection.h"

namespace ringkv::backup {

class KeyIndex {
 public:
  struct Entry {
    uint64_t token = 0;
    uint64_t name_hash = 0;  // tells keys with the same token apart
    uint64_t content_hash = 0;
    uint64_t first_expiry_ms = 0;  // 0: nothing expires
    bool is_seen = false;

    // If a sibling has expired since the index was built, the content hash says nothing.
    bool is_outdated(uint64_t now_ms) const { return first_expiry_ms != 0 && first_expiry_ms <= now_ms; }
  };

  // Divides all tokens into equal spans, each of which has at most about a million of the backup's keys.
  static std::vector<TokenSpan> spans_for(const Chain& chain);

  static Entry entry_of(const SelectedKey& selected);

  explicit KeyIndex(std::vector<Entry> entries);

  // Returns null if the backup doesn't have the key.
  Entry* find(uint64_t token, const std::string& bucket, const std::string& key);
  bool has_unseen() const;

 private:
  std::vector<Entry> entries_;  // in order of token and name_hash
};

uint64_t content_hash_of(const WholeKey& whole);

}  // namespace ringkv::backup
