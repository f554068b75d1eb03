// The name under which a bucket's records are stored and sent between nodes.
//
// A bucket that is dropped and made again must not see its earlier records, which may still be on an absent
// node, in a hint or on the wire. So every bucket that is made after a cluster's first drop has a generation,
// and its stored name is "NAME#GENERATION". Other buckets have generation 0 and are stored under their plain
// name. Clients never see stored names, and a key's token depends on the plain name alone.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace ringkv {

inline constexpr char kGenerationMark = '#';  // no bucket's name may contain it
inline constexpr size_t kStoredBucketBytesMax = 64 + 1 + 20;

inline std::string stored_bucket(const std::string& name, uint64_t generation) {
  return generation == 0 ? name : name + kGenerationMark + std::to_string(generation);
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

}  // namespace ringkv
