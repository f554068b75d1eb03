#include "replication/coordinator/reads/agreed_counts.h"

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

AgreedCounts::AgreedCounts(Partition first, Partition end) : first_(first) {
  CHECK(first <= end);
  entries_.resize(end - first);
}

void AgreedCounts::add(std::span<const Partition> asked, std::span<const PartitionCount> counts) {
  auto count = counts.begin();
  for (const Partition partition : asked) {
    CHECK(partition >= first_ && partition < end());
    while (count != counts.end() && count->partition < partition) ++count;
    Entry& entry = entries_[partition - first_];
    if (count == counts.end() || count->partition != partition) {
      entry.state = State::kDisputed;
    } else if (entry.state == State::kUnasked) {
      entry = {State::kAgreed, count->hash, count->keys};
    } else if (entry.hash != count->hash || entry.keys != count->keys) {
      if (planted(Plant::kCountOfOneOwner)) continue;
      entry.state = State::kDisputed;
    }
  }
}

uint64_t AgreedCounts::keys_before(Partition partition) const {
  uint64_t keys = 0;
  for (Partition before = first_; before < partition; ++before) {
    if (has(before)) keys += entries_[before - first_].keys;
  }
  return keys;
}

}  // namespace ringkv
