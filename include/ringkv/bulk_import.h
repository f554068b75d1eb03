// Imports many keys of one bucket with few requests, each of which carries keys of one partition
// (docs/internals/runs.md). It repeats no failed request, so the caller must write the remaining keys singly.
//
// The caller needs the role `admin`. The call waits, so it must not be made from a store's callback.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/store.h"
#include "ringkv/whole_key_types.h"

#pragma GCC visibility push(default)
namespace ringkv {

// A bulk import leaves out a key that is larger than this, with its values.
inline constexpr size_t kBulkImportKeyBytesMax = size_t{16} << 10;

enum class BulkImportOutcome : uint8_t {
  kNotWritten,
  kStored,    // All owners have synced the key, and it has replaced all that they held.
  kDoubtful,  // Some owners may have the key, perhaps beside an older value.
};

// Returns the content of the key with this index, or nothing to leave the key out.
using BulkImportContent = std::function<std::optional<WholeKey>(size_t index)>;

// Returns one outcome for each key. `survey` must be a recent one of only the bucket, which must not be
// consistent. If a key occurs several times, only its first occurrence can be written. After a failure, the
// keys that were not yet sent are left out.
std::vector<BulkImportOutcome> import_in_bulk(Store& store, const Survey& survey,
                                              std::span<const std::string_view> keys,
                                              const BulkImportContent& content_of,
                                              std::chrono::milliseconds timeout = kRequestTimeoutDefault);

}  // namespace ringkv
#pragma GCC visibility pop
