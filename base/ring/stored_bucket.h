// The name under which a bucket's records are stored and sent between nodes.
//
// A bucket that is dropped and made again must not see its earlier records, which may still be on an absent
// node, in a hint or on the wire. So every bucket that is made after a cluster's first drop has a generation,
// and its stored name is "NAME#GENERATION". Other buckets have generation 0 and are stored under their plain
// name. Clients never see stored names, and a key's token does not depend on the generation.
//
// The stored name of an ordered bucket is "NAME#GENERATION/XX", where XX is its separator in hex. A key's
// place therefore follows from the stored name alone. Hints and anti-entropy need that, because they may name
// a bucket that the receiver's ring doesn't have.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ringkv {

inline constexpr char kGenerationMark = '#';  // no bucket's name may contain it
inline constexpr char kSeparatorMark = '/';   // nor this
inline constexpr size_t kSeparatorSuffixBytes = 3;
inline constexpr size_t kStoredBucketBytesMax = 64 + 1 + 20 + kSeparatorSuffixBytes;

// This consistent bucket holds the decisions of atomic writes (docs/internals/atomic.md). It exists only as a
// stored name, so no client can use it.
inline constexpr std::string_view kSlotBucket = "@slots";

// The byte that ends the group in the keys of an ordered bucket. A plain bucket has none.
using Separator = std::optional<char>;

// The public API and the wire give a separator as a text of at most one byte.
inline Separator separator_from(std::string_view text) {
  return text.empty() ? Separator() : Separator(text.front());
}
inline std::string separator_text(Separator separator) {
  return separator ? std::string(1, *separator) : std::string();
}

// A key without the separator is its own group, and so is every key of a plain bucket.
inline std::string_view group_of_key(std::string_view key, Separator separator) {
  return separator ? key.substr(0, key.find(*separator)) : key;
}

// Whether all keys that begin with this prefix belong to one group.
inline bool names_group(std::string_view prefix, Separator separator) {
  return separator && prefix.contains(*separator);
}

inline std::string stored_bucket(const std::string& name, uint64_t generation, Separator separator = {}) {
  if (generation == 0 && !separator) return name;
  std::string stored = name + kGenerationMark + std::to_string(generation);
  if (!separator) return stored;
  constexpr std::string_view kDigits = "0123456789abcdef";
  const auto byte = static_cast<uint8_t>(*separator);
  stored += {kSeparatorMark, kDigits[byte >> 4], kDigits[byte & 0xF]};
  return stored;
}

inline std::string_view plain_bucket(std::string_view stored) {
  return stored.substr(0, stored.find(kGenerationMark));
}

inline uint64_t bucket_generation(std::string_view stored) {
  const size_t mark = stored.find(kGenerationMark);
  uint64_t generation = 0;
  if (mark != std::string_view::npos)
    std::from_chars(stored.data() + mark + 1, stored.data() + stored.size(), generation);
  return generation;
}

inline Separator bucket_separator(std::string_view stored) {
  if (stored.size() < kSeparatorSuffixBytes) return std::nullopt;
  const std::string_view suffix = stored.substr(stored.size() - kSeparatorSuffixBytes);
  if (suffix.front() != kSeparatorMark) return std::nullopt;
  uint8_t byte = 0;
  std::from_chars(suffix.data() + 1, suffix.data() + suffix.size(), byte, 16);
  return static_cast<char>(byte);
}

}  // namespace ringkv
