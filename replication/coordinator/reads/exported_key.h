// Converts a record to the form that an export shows. This function is pure.
#pragma once

#include <cstdint>
#include <optional>

#include "ringkv/whole_key_types.h"
#include "storage/record/record.h"
#include "storage/record/record_hash.h"
#include "storage/record/storage_key.h"

namespace ringkv {

// Returns nothing if the key doesn't exist at `now_ms`. Without `values`, the record's values may be missing.
Result<std::optional<ExportedKey>> exported_key(const StorageKeyParts& parts, Record record, bool values,
                                                uint64_t now_ms);

// The same for a backup, whose `hash` is a fingerprint. `stored` is the hash under which the owners hold
// exactly this record, if that is known. The record must have its values.
Result<std::optional<ExportedKey>> fingerprinted_key(const StorageKeyParts& parts, Record record,
                                                     std::optional<Hash128> stored, uint64_t now_ms);

}  // namespace ringkv
