#include "ringkv/slow_requests.h"

#include <algorithm>
#include <map>
#include <utility>

namespace ringkv {
namespace {

std::vector<SlowCount> busiest_of(const Asked<SlowReport>& asked, std::vector<SlowCount> SlowReport::* list) {
  constexpr size_t kBusiestShown = 8;
  std::map<std::string, SlowCount> sums;
  for (const auto& answer : asked.answers) {
    for (const SlowCount& count : answer.report.*list) {
      sums[count.name].slow += count.slow;
      sums[count.name].failed += count.failed;
    }
  }
  std::vector<SlowCount> busiest;
  busiest.reserve(sums.size());
  for (const auto& [name, sum] : sums) busiest.push_back({name, sum.slow, sum.failed});
  std::stable_sort(busiest.begin(), busiest.end(), [](const SlowCount& one, const SlowCount& other) {
    return one.slow + one.failed > other.slow + other.failed;
  });
  busiest.resize(std::min(busiest.size(), kBusiestShown));
  return busiest;
}

}  // namespace

SlowRequestsOfAll together(const Asked<SlowReport>& asked, const SlowSelection& selection) {
  SlowRequestsOfAll all{.clients = busiest_of(asked, &SlowReport::clients),
                        .buckets = busiest_of(asked, &SlowReport::buckets)};
  for (const Unanswered& one : asked.unanswered) all.unknown.push_back(one.member);
  std::vector<std::pair<const SlowRequest*, const std::string*>> chosen;
  for (const auto& answer : asked.answers) {
    for (const SlowRequest& request : answer.report.requests) {
      if (selection.bucket && request.bucket != *selection.bucket) continue;
      if (request.failed || !selection.only_failed) chosen.emplace_back(&request, &answer.member);
    }
  }
  std::stable_sort(chosen.begin(), chosen.end(), [](const auto& one, const auto& other) {
    return one.first->time_ms > other.first->time_ms;
  });
  all.omitted = chosen.size() - std::min(chosen.size(), selection.limit);
  chosen.resize(chosen.size() - all.omitted);
  for (const auto& [request, member] : chosen) all.requests.emplace_back(*request).node = *member;
  return all;
}

}  // namespace ringkv
