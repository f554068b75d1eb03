#include "replication/coordinator/hot_keys.h"
#include "base/requests/admin_requests.h"

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <vector>

namespace ringkv {
namespace {

constexpr uint64_t kHotWindowMicros = 10'000'000;

bool asks_about(const ClientHotKeys& question, const std::string& bucket) {
  return question.all_buckets || std::ranges::contains(question.buckets, bucket);
}

}  // namespace

bool HotKeys::count(const Request& request, const Place& place, WallMicros wall_now) {
  const uint64_t number = wall_now / kHotWindowMicros;
  Window& window = windows_[number % windows_.size()];
  if (std::exchange(window.number, number) != number) window.keys.clear();
  FrequentKeys<Details>::Entry* entry = window.keys.add(place.identity);
  if (entry == nullptr) return false;
  Details& details = entry->details;
  details.writes += request.is_write ? 1 : 0;
  if (entry->requests == 1) {
    details.bucket = request.bucket;
    details.key = request.key.substr(0, kKeyBytesKept);
    details.truncated = request.key.size() > kKeyBytesKept;
    details.token = place.token;
  }
  return is_hot(window.keys, entry);
}

HotKeyReport HotKeys::report(const ClientHotKeys& question, const RingView& view, WallMicros wall_now) const {
  const uint64_t current = wall_now / kHotWindowMicros;
  HotKeyReport report{.seconds = static_cast<double>(kHotWindowMicros + wall_now % kHotWindowMicros) / 1e6};
  std::unordered_map<KeyIdentity, size_t> positions;
  for (const Window& window : windows_) {
    if (window.number != current && window.number + 1 != current) continue;
    report.requests += window.keys.requests();
    for (const auto& entry : window.keys.entries()) {
      const Details& details = entry.details;
      if (!asks_about(question, details.bucket)) continue;
      const auto [position, is_new] = positions.try_emplace(entry.key, report.keys.size());
      if (is_new) report.keys.push_back({details.key, details.bucket, details.truncated, details.token});
      report.keys[position->second].gets += entry.requests - details.writes;
      report.keys[position->second].writes += details.writes;
    }
  }
  std::stable_sort(report.keys.begin(), report.keys.end(), [](const HotKey& one, const HotKey& other) {
    return one.gets + one.writes > other.gets + other.writes;
  });
  report.keys.resize(std::min(report.keys.size(), kKeysReported));

  const RingDescription& ring = view.ring().description();
  for (HotKey& key : report.keys) {
    const BucketDescription* bucket = ring.find_bucket(key.bucket);
    key.consistent = bucket != nullptr && bucket->is_consistent();
    for (const NodeId owner : view.owners_of(partition_of(key.token, view.ring().partitions())))
      key.owners.push_back(ring.find_member(owner)->name);
  }
  for (const Member& member : ring.members) report.members.push_back(member.name);
  return report;
}

}  // namespace ringkv
