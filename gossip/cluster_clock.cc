#include "gossip/cluster_clock.h"

#include <algorithm>

namespace ringkv {
namespace {

// Some year past 9999: sums and differences of plausible times don't overflow.
constexpr WallMicros kWallMax = uint64_t{1} << 60;

}  // namespace

void ClusterClock::set_members(const std::vector<NodeId>& others) {
  others_ = others;
  std::sort(others_.begin(), others_.end());
  std::erase_if(readings_, [this](const auto& one) {
    return !std::binary_search(others_.begin(), others_.end(), one.first);
  });
}

void ClusterClock::on_heard(NodeId node, WallMicros theirs, Time now) {
  if (theirs == 0 || theirs > kWallMax || !std::binary_search(others_.begin(), others_.end(), node)) return;
  readings_[node] = {theirs, now};
}

std::optional<int64_t> ClusterClock::Reading::offset_micros(WallMicros own, Time now) const {
  if (now - at > kHeardWithin) return std::nullopt;
  return static_cast<int64_t>(wall) + (now - at).count() - static_cast<int64_t>(own);
}

std::optional<int64_t> ClusterClock::offset_micros(NodeId node, WallMicros own, Time now) const {
  const auto found = readings_.find(node);
  return found == readings_.end() ? std::nullopt : found->second.offset_micros(own, now);
}

std::vector<int64_t> ClusterClock::offsets_micros(WallMicros own, Time now) const {
  std::vector<int64_t> offsets;
  offsets.reserve(others_.size() + 1);
  offsets.push_back(0);
  for (const auto& [node, reading] : readings_) {
    if (const std::optional<int64_t> offset = reading.offset_micros(own, now)) offsets.push_back(*offset);
  }
  std::sort(offsets.begin(), offsets.end());
  return offsets;
}

// Of an even number the lower of the two in the middle: so two members agree on the earlier clock, and
// nothing expires for the one that hasn't for the other.
int64_t ClusterClock::correction_micros(WallMicros own, Time now) const {
  if (!heard_majority(now)) return 0;
  const std::vector<int64_t> offsets = offsets_micros(own, now);
  const int64_t middle = offsets[(offsets.size() - 1) / 2];
  return middle > kSkewBoundMicros || middle < -kSkewBoundMicros ? middle : 0;
}

Duration ClusterClock::doubt(WallMicros own, Time now) const {
  const std::vector<int64_t> offsets = offsets_micros(own, now);
  if (!is_majority(offsets.size())) return {};
  const int64_t later_by = offsets[offsets.size() / 2] - correction_micros(own, now);
  return Duration(later_by > kSkewBoundMicros ? later_by : 0);
}

bool ClusterClock::heard_majority(Time now) const {
  const auto heard =
      static_cast<size_t>(std::count_if(readings_.begin(), readings_.end(), [&](const auto& one) {
        return now - one.second.at <= kHeardWithin;
      }));
  return is_majority(heard + 1);
}

bool ClusterClock::is_confirmed(WallMicros own, Time now) const {
  const int64_t offset_min = correction_micros(own, now) - kSkewBoundMicros;
  size_t as_late = offset_min <= 0 ? 1 : 0;
  for (const auto& [node, reading] : readings_) {
    const std::optional<int64_t> offset = reading.offset_micros(own, now);
    as_late += offset && *offset >= offset_min ? 1 : 0;
  }
  return is_majority(as_late);
}

ClusterTime ClusterClock::time(WallMicros own, Time now) const {
  return {own + static_cast<WallMicros>(correction_micros(own, now)), is_confirmed(own, now)};
}

}  // namespace ringkv
