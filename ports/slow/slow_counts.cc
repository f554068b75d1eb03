#include "ports/slow/slow_counts.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv {

void SlowCounts::add(const FinishedRequest& request, Time now) {
  if (minutes_.empty() || minutes_.back().is_logged) minutes_.push_back({now});
  Minute& minute = minutes_.back();
  ++minute.codes[request.code];
  for (const auto& [name, stage] : kRequestStages) minute.time_spent.*stage += request.timing.*stage;
  const bool has_failed = counts_as_failed(request.code);
  count(minute.parties, request.party, has_failed);
  count(minute.buckets, request.bucket.substr(0, FinishedRequest::kNameBytesMax), has_failed);
}

// This is the Space-Saving algorithm. A name with more than one in 32 requests always ends up with a counter.
void SlowCounts::count(Counters& counters, std::string_view name, bool has_failed) {
  constexpr size_t kCountersMax = 32;
  auto counter = std::find_if(counters.begin(), counters.end(),
                              [name](const Counter& one) { return one.count.name == name; });
  if (counter == counters.end()) {
    if (counters.size() < kCountersMax) counters.push_back({});
    counter = std::ranges::min_element(counters, {}, &Counter::rank);
    counter->count = {std::string(name)};
  }
  ++counter->rank;
  ++(has_failed ? counter->count.failed : counter->count.slow);
}

void SlowCounts::on_tick(Time now) {
  if (minutes_.empty()) return;
  if (Minute& last = minutes_.back(); !last.is_logged && now >= last.began_at + std::chrono::minutes(1)) {
    last.is_logged = true;
    // As warnings, these lines would push all others out of the node's latest warnings.
    log_.info("node", summary_of(last));
  }
  while (!minutes_.empty() && now >= minutes_.front().began_at + kSpan) minutes_.pop_front();
}

std::string SlowCounts::summary_of(const Minute& minute) {
  std::vector<std::string> codes;
  codes.reserve(minute.codes.size());
  for (const auto& [code, requests] : minute.codes) codes.push_back(cat(requests, " ", name_of(code)));
  std::string line = cat("slow or failed requests in the last minute: ", short_list(codes));
  const auto time_in = [&minute](const auto& stage) { return minute.time_spent.*stage.second; };
  const auto& longest = *std::ranges::max_element(kRequestStages, {}, time_in);
  if (time_in(longest) > Duration()) line += cat("; the longest stage was ", longest.first);
  const auto requests_of = [](const Counter& one) { return one.count.slow + one.count.failed; };
  const Counter& busiest = *std::ranges::max_element(minute.parties, {}, requests_of);
  return cat(line, "; the busiest client was ", escaped(busiest.count.name), " with ", requests_of(busiest),
             "; see `kvctl slow`");
}

std::vector<SlowCount> SlowCounts::sums_of(Counters Minute::* counters) const {
  std::vector<SlowCount> sums;
  std::map<std::string_view, size_t> places;
  for (const Minute& minute : minutes_) {
    for (const Counter& counter : minute.*counters) {
      const size_t place = places.try_emplace(counter.count.name, sums.size()).first->second;
      if (place == sums.size()) sums.push_back({counter.count.name});
      sums[place].slow += counter.count.slow;
      sums[place].failed += counter.count.failed;
    }
  }
  return sums;
}

void SlowCounts::fill(SlowReport& report) const {
  report.clients = sums_of(&Minute::parties);
  report.buckets = sums_of(&Minute::buckets);
}

}  // namespace ringkv
