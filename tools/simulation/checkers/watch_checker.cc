#include "tools/simulation/checkers/watch_checker.h"

#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "tools/simulation/history/range_page.h"

namespace ringkv::simulation {
namespace {

using ShownValues = std::set<std::string_view>;

ShownValues values_watched(const Operation& watch) {
  if (const auto* mirrored = std::get_if<ScanPage>(&watch.reply.body)) {
    ShownValues values;
    for (const ScanEntry& entry : mirrored->entries) values.insert(entry.values.begin(), entry.values.end());
    return values;
  }
  const std::vector<std::string>& values = std::get<WatchResult>(watch.reply.body).state.values;
  return {values.begin(), values.end()};
}

bool waits_for(const Operation& wait, const ClientPut& put) {
  if (const auto* watch = std::get_if<ClientWatch>(&wait.request.body))
    return watch->bucket == put.bucket && watch->key == put.key;
  const ClientScan& range = std::get<ClientWaitingScan>(wait.request.body).scan;
  return range.bucket == put.bucket && is_in_range(range, put.key);
}

class WatchChecker {
 public:
  WatchChecker(const History& history, const DiskLosses& losses)
      : history_(history), operations_(history.operations()), losses_(losses) {
    for (const Operation& operation : operations_) {
      const auto* put = std::get_if<ClientPut>(&operation.request.body);
      if (put == nullptr) continue;
      if (put->ttl_ms) expiring_.insert(payload_of(put->change));
      if (put->ttl_ms || put->is_delete()) removals_[{put->bucket, put->key}].insert(operation.invoked_at);
    }
  }

  std::optional<Violation> check_answer(OperationIndex index) const {
    const Operation& operation = operations_[index];
    const auto& result = std::get<WatchResult>(operation.reply.body);
    if (result.state.unconfirmed) return broken(index, "is unconfirmed");
    if (result.changed == (result.after == std::get<ClientWatch>(operation.request.body).after))
      return broken(index, result.changed ? "reports a change, with the old cursor" : "hides a new cursor");
    const std::optional<OperationIndex> before = operation.cursor_source;
    // Every value is written once, so other live versions mean other values.
    if (before && result.changed == (values_watched(operation) == values_watched(operations_[*before])))
      return broken(index, cat(result.changed ? "reports a change, but has the same values as "
                                              : "reports no change, but has other values than ",
                               name_of(*before)));
    return std::nullopt;
  }

  // The answers of each watcher must be given in their order.
  std::optional<Violation> check_not_back(OperationIndex index) {
    const Operation& operation = operations_[index];
    for (const std::string_view value : values_watched(operation)) {
      const auto [last, is_new] = last_shown_.try_emplace({operation.client, value}, index);
      const OperationIndex shown = std::exchange(last->second, index);
      if (is_new || operation.cursor_source == shown || expiring_.contains(value)) continue;
      const Operation& earlier = operations_[shown];
      const Step since =
          (is_group_watch(earlier.request) ? arrival_at_view(history_, earlier) : earlier).invoked;
      if (losses_.any_cut_between(since, operation.completed) ||
          losses_.any_disk_lost_between(since, operation.completed))
        continue;
      return broken(index, cat("goes back to a value that was gone after ", name_of(shown)));
    }
    return std::nullopt;
  }

  std::optional<Violation> check_in_time(OperationIndex index) const {
    const Operation& wait = operations_[index];
    for (OperationIndex later = index + 1; later < operations_.size(); ++later) {
      const Operation& write = operations_[later];
      if (write.invoked > wait.completed) break;
      const auto* put = std::get_if<ClientPut>(&write.request.body);
      if (put == nullptr || write.first_try || !write.reply.status.ok() || !waits_for(wait, *put)) continue;
      if (wait.completed_at > write.completed_at + kNewsHeardWithin && !may_be_undone(write, *put))
        return broken(index, cat("was still waiting long after ", name_of(later), " had been acknowledged"));
    }
    return std::nullopt;
  }

 private:
  Violation broken(OperationIndex index, const std::string& how) const {
    return {is_group_watch(operations_[index].request) ? "mirror" : "watch", cat(name_of(index), " ", how)};
  }

  // A wait can't see a key that came and went between two of its reads.
  bool may_be_undone(const Operation& write, const ClientPut& put) const {
    const auto removals = removals_.find({put.bucket, put.key});
    if (removals == removals_.end()) return false;
    const auto removal = removals->second.lower_bound(write.invoked_at - kNewsHeardWithin);
    return removal != removals->second.end() && *removal <= write.completed_at + kNewsHeardWithin;
  }

  const History& history_;
  const std::vector<Operation>& operations_;
  const DiskLosses& losses_;
  ShownValues expiring_;
  // When deletes and puts with a time to live began, by bucket and key.
  std::map<std::pair<std::string_view, std::string_view>, std::set<Time>> removals_;
  std::map<std::pair<uint32_t, std::string_view>, OperationIndex> last_shown_;  // by watcher and value
};

}  // namespace

std::optional<Violation> check_watches(const History& history, const RingFacts& ring,
                                       const DiskLosses& losses) {
  WatchChecker checker(history, losses);
  for (OperationIndex index = 0; index < history.operations().size(); ++index) {
    const Operation& operation = history.operations()[index];
    if (std::holds_alternative<WatchResult>(operation.reply.body)) {
      if (auto violation = checker.check_answer(index)) return violation;
      if (auto violation = checker.check_not_back(index)) return violation;
    } else if (is_group_watch(operation.request) && std::holds_alternative<ScanPage>(operation.reply.body)) {
      if (auto violation = checker.check_not_back(index)) return violation;
    }
    if (!ring.faultless || !is_wait(operation.request)) continue;
    if (auto violation = checker.check_in_time(index)) return violation;
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
