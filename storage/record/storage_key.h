// Keys of the `data` family: token (8 bytes, big-endian), bucket, a zero byte, key. So a partition is one
// contiguous range, in token order: streamed and dropped sequentially. Bucket names have no zero byte.
// The bucket is given by its stored name (base/ring/stored_bucket.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ring/token.h"

namespace ringkv {

std::string storage_key(Token token, std::string_view bucket, std::string_view key);

struct StorageKeyParts {
  Token token = 0;
  std::string_view bucket;
  std::string_view key;
};
// Nothing when the bytes can't be a storage key.
std::optional<StorageKeyParts> parse_storage_key(std::string_view bytes);
// Returns the bucket of a valid storage key.
inline std::string_view bucket_in(std::string_view storage_key) {
  return storage_key.substr(sizeof(Token), storage_key.find('\0', sizeof(Token)) - sizeof(Token));
}

// The token at a position in the key order. The position may be any string; a short one is padded with zeros.
Token token_at(std::string_view position);

// A position before all keys that have this token, and behind all keys that have a lower one.
inline std::string position_before(Token token) {
  return storage_key(token, "", "").substr(0, sizeof(Token));
}

// The lowest position behind all storage keys that begin with this storage key.
std::string position_behind_prefix(std::string prefix);

// The lower end of a partition's range; the upper end is the next one's, or empty for the last.
std::string first_storage_key(Partition partition, uint32_t partitions);
std::string end_storage_key(Partition partition, uint32_t partitions);
// From one partition to another, both included; its upper end is never empty.
struct StorageKeyRange {
  std::string lower;
  std::string upper;
};
StorageKeyRange storage_key_range(Partition first, Partition last, uint32_t partitions);

}  // namespace ringkv
