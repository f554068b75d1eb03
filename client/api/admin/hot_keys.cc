// Adds up the hot keys of all members, and suggests a remedy for each.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "ringkv/cluster_reports.h"

namespace ringkv {
namespace {

constexpr size_t kHotKeysShown = 20;
constexpr double kShareShownMin = 0.005;  // Smaller shares are within the error of the nodes' counts.
constexpr double kShareWithRemedyMin = 0.05;
// A share says nothing about the load, because the only request of an idle cluster has all of it.
constexpr uint64_t kRequestsShownMin = 10;
constexpr double kRateWithRemedyMin = 50;  // requests a second

// A write costs its owners several times as much as a get, and writes are neither coalesced nor spread.
HotKeysOfAll::Entry with_remedy(HotKey key, double share, double seconds) {
  if (share < kShareWithRemedyMin) return {std::move(key), share, "none", "Its share is small."};
  if (static_cast<double>(key.gets + key.writes) < kRateWithRemedyMin * seconds)
    return {std::move(key), share, "none", "It gets too few requests to burden its owners."};
  if (key.consistent)
    return {std::move(key), share, "none",
            "Its bucket is consistent. Caching or splitting the key would give up that guarantee."};
  if (key.writes * 4 >= key.gets)
    return {std::move(key), share, "split", "It is written often. Split it into KEY#0, KEY#1 and so on."};
  return {std::move(key), share, "cache",
          "It is mostly read. If its owners are too busy, cache it in the application."};
}

}  // namespace

HotKeysOfAll together(const Asked<HotKeyReport>& asked) {
  HotKeysOfAll all;
  for (const Unanswered& one : asked.unanswered) all.unknown.push_back(one.member);
  // The token tells truncated keys apart.
  std::map<std::tuple<std::string, std::string, uint64_t>, HotKey> sums;
  for (const auto& answer : asked.answers) {
    all.seconds = std::max(all.seconds, answer.report.seconds);
    all.requests += answer.report.requests;
    for (const HotKey& key : answer.report.keys) {
      const auto [sum, is_new] = sums.try_emplace({key.bucket, key.key, key.token}, key);
      if (is_new) continue;
      sum->second.gets += key.gets;
      sum->second.writes += key.writes;
    }
  }
  for (auto& [name, key] : sums) {
    const uint64_t requests = key.gets + key.writes;
    const double share =
        static_cast<double>(requests) / static_cast<double>(std::max<uint64_t>(all.requests, 1));
    if (requests >= kRequestsShownMin && share >= kShareShownMin)
      all.keys.push_back(with_remedy(std::move(key), share, all.seconds));
  }
  std::stable_sort(all.keys.begin(), all.keys.end(),
                   [](const auto& one, const auto& other) { return one.share > other.share; });
  all.keys.resize(std::min(all.keys.size(), kHotKeysShown));
  return all;
}

}  // namespace ringkv
