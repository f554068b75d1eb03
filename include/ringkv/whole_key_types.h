// Keys with all that they hold, as the calls of ringkv/whole_keys.h read and write them. That header includes
// this one. Code that only encodes or converts such keys can include this one alone.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

// The limits of one imported key. They are higher than those of a put or an update, because concurrent writes
// can make a key larger than any single write may.
inline constexpr size_t kImportSiblingsMax = 1000;
inline constexpr size_t kImportBytesMax = size_t{71} << 20;  // of all siblings together
inline constexpr size_t kImportEntriesMax = 2'000'000;
inline constexpr size_t kImportEntriesBytesMax = kImportBytesMax;

// This is the end of the year 9999. Updates, imports and exports replace any later expiry by it.
inline constexpr uint64_t kExpiryMsMax = 253'402'300'799'999;

struct Sibling {
  std::string value;
  uint64_t expires_at_ms = 0;  // since 1970; 0: never

  friend bool operator==(const Sibling&, const Sibling&) = default;
};

// A counter is a string with one sibling, its decimal value. A hash or set has one sibling with an empty
// value, which carries the expiry.
struct WholeKey {
  std::string key;
  std::vector<Sibling> siblings = {};  // oldest first
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};  // of a hash or set, in order of name

  friend bool operator==(const WholeKey&, const WholeKey&) = default;
};

// INVALID_ARGUMENT or TOO_LARGE, naming the key, if it can't be imported.
Status check_import(const WholeKey& whole);

// The line of `kvctl dump`, without a line end. With `plain`, the key and a single value are written as text
// if they are valid UTF-8.
std::string dump_line(const WholeKey& whole, bool plain = false);

// Names a Cut (ringkv/cut.h).
struct CutId {
  uint64_t number = 0;      // 0: no cut
  std::string keeper = {};  // the member that serves its exports
};

struct ExportOptions {
  std::string bucket = {};
  std::string prefix = {};
  uint64_t first_token = 0;  // The range includes both ends.
  uint64_t last_token = std::numeric_limits<uint64_t>::max();
  std::string after = {};  // the cursor of an earlier page of the same range
  uint32_t limit = 0;      // the most keys of a page; 0: as many as fit into about 1 MiB
  bool values = true;      // If false, only the keys, their tokens and their hashes come back.
  // Reads N - w + 1 owners instead of r, so that every write which w owners have acknowledged is seen.
  bool all_acknowledged = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  std::string first_key = {};  // Keys of `first_token` that are below this one are left out.
  CutId cut = {};              // Reads this cut instead of the live keys. See StatusReason::kCutLost.
  // Reads whichever owners are up, even a single one, so the page may lack writes or hold deleted keys. A
  // partition without any is left out, and the page is then degraded. It can't
  // be combined with `cut` or `all_acknowledged`.
  bool salvage = false;
};

struct ExportedKey {
  uint64_t token = 0;
  // 32 hex digits that stand for the key's live versions. Every write changes them, and so does the expiry of
  // a sibling. They mean nothing in another cluster.
  std::string hash;
  WholeKey whole;

  friend bool operator==(const ExportedKey&, const ExportedKey&) = default;
};

struct ExportPage {
  std::vector<ExportedKey> keys;  // in order of token and key; may be empty before the end
  std::string after;              // the cursor of the next page; empty on the last page
  std::string degraded;           // Says why, if `all_acknowledged` was asked for and only r owners answered.

  friend bool operator==(const ExportPage&, const ExportPage&) = default;
};

struct ImportOptions {
  std::string bucket = {};
  uint32_t w = 0;                                              // 0: the bucket's default
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // for each 16 MiB of the key
  std::optional<uint64_t> if_revision = {};                    // as in PutOptions
  // The import is a restore's, and needs the role admin. It ignores the bucket's size limit, and replaces
  // what any reachable owner holds. See PutReceipt::unconfirmed.
  bool ignore_size_limit = false;
};

}  // namespace ringkv
#pragma GCC visibility pop
