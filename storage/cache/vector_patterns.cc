#include "storage/cache/vector_patterns.h"

#include <utility>

#include "base/check.h"

namespace ringkv {
namespace {

constexpr size_t kPatternBytes = 96;  // beside its entries

}  // namespace

std::optional<VectorPatterns::Packed> VectorPatterns::pack(const VersionVector& vector) {
  const Entries& entries = vector.entries();
  CHECK(entries.size() <= kEntriesMax);
  uint64_t actors = 0;
  for (const VersionVector::Entry& entry : entries) actors += entry.actor.boot.value;  // random bits
  if (const auto latest = latest_.find(actors); latest != latest_.end()) {
    if (std::optional<Packed> packed = pack_like(latest->second, entries)) return packed;
    // Those that are all unlike each other leave room for other actors.
    if (bytes_ > bytes_max_ / 2) return std::nullopt;
  }
  if (bytes_ > bytes_max_) return std::nullopt;
  bytes_ += kPatternBytes + entries.size() * sizeof(VersionVector::Entry);
  const auto pattern = static_cast<uint32_t>(patterns_.size());
  patterns_.push_back(entries);
  latest_[actors] = pattern;
  return Packed{.pattern = pattern};
}

std::optional<VectorPatterns::Packed> VectorPatterns::pack_like(uint32_t pattern,
                                                                const Entries& entries) const {
  const Entries& like = patterns_[pattern];
  if (like.size() != entries.size()) return std::nullopt;
  Packed packed{.pattern = pattern};
  for (size_t i = 0; i < entries.size(); ++i) {
    if (entries[i] == like[i]) continue;
    if (entries[i].actor != like[i].actor || packed.differences == kDifferencesMax) return std::nullopt;
    packed.positions[packed.differences] = static_cast<uint8_t>(i);
    packed.counters[packed.differences++] = entries[i].counter;
  }
  return packed;
}

VersionVector VectorPatterns::unpack(const Packed& packed) const {
  Entries entries = patterns_[packed.pattern];
  for (size_t i = 0; i < packed.differences; ++i) entries[packed.positions[i]].counter = packed.counters[i];
  return VersionVector(std::move(entries));
}

void VectorPatterns::clear() {
  patterns_.clear();
  latest_.clear();
  bytes_ = 0;
}

}  // namespace ringkv
