// Streams the live keys that a chain adds up to in one slice, in order of token, bucket and key.
//
//   SliceReader reader(chain, slice);
//   while (const LineHead* head = reader.next()) {
//     if (!is_wanted(head->position)) continue;
//     Result<WholeKey> whole = reader.read_value();
//   }
//   return reader.status();
//
// Only read_value() holds a value in memory, however long the chain is.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "backup/chain.h"
#include "backup/format/line_head.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

class SliceReader {
 public:
  // The chain must have no damage. It need not outlive the reader. If it skips the chain's first backups, the
  // reader returns what the others have changed, including the keys that are gone.
  SliceReader(const Chain& chain, uint32_t slice, size_t backups_skipped = 0);
  ~SliceReader();
  SliceReader(const SliceReader&) = delete;
  SliceReader& operator=(const SliceReader&) = delete;

  // Returns null at the end and after an error. The head is valid until the next call of next().
  const LineHead* next();
  // Reads the key that next() has returned. It may be called once for each.
  Result<WholeKey> read_value();

  // The first error. CORRUPTION names the file, which damage() has too.
  const Status& status() const { return status_; }
  const BackupDamage& damage() const { return damage_; }

 private:
  class Source;

  void advance(Source& source);
  void fail(const std::string& file, const Status& why);

  const std::string directory_;
  const bool returns_gone_;
  std::vector<std::unique_ptr<Source>> sources_;  // oldest first
  Source* current_ = nullptr;
  Status status_;
  BackupDamage damage_;
};

}  // namespace ringkv::backup
