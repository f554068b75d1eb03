#include "ringkv/wait.h"

#include <algorithm>
#include <string_view>
#include <thread>
#include <utility>

#include "base/ring/ring_description.h"
#include "base/text.h"
#include "client/api/admin/converged.h"
#include "client/api/admin/counted.h"
#include "client/api/admin/joined.h"
#include "client/api/calls/client_wording.h"
#include "client/api/calls/own_thread.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

constexpr std::chrono::milliseconds kAskAgainAfter{50};
constexpr std::chrono::milliseconds kCompareAgainAfter{250};
constexpr std::chrono::milliseconds kAskAgainAfterMax{1000};
constexpr std::chrono::milliseconds kOneRequestMin{100};

template <class Report>
void add_answer(const std::string& member, Result<Report> report, Asked<Report>& asked) {
  if (report.ok()) {
    asked.answers.push_back({member, *std::move(report)});
  } else {
    asked.unanswered.push_back({member, report.status()});
  }
}

// One call of a wait_until function.
class ClusterWait {
 public:
  // A check returns nothing once its condition holds, and otherwise one line that names what is missing.
  using Missing = std::optional<std::string>;
  using Check = Missing (ClusterWait::*)(const ClusterStatus&);

  ClusterWait(Store& store, const WaitOptions& options) : store_(store), options_(options) {}

  Status until(std::string_view state, Check check, std::chrono::milliseconds again_after) {
    if (Status status = check_options(check); !status.ok()) return status;
    if (Status status = check_may_wait_for(store_); !status.ok()) return status;
    while (true) {
      // For one node, a check tells whether it answers now. Gossip may still describe its previous process.
      const Result<ClusterStatus> cluster =
          options_.member.empty() ? admin().status() : admin().checked_status();
      if (is_store_gone(cluster.status())) return cluster.status();
      if (cluster.status().code() == StatusCode::kForbidden) return cluster.status();
      Missing missing =
          cluster.ok() ? missing_members(*cluster, options_.members) : cluster.status().to_string();
      if (!missing) missing = (this->*check)(*cluster);
      if (!missing) return {};
      if (options_.on_missing) options_.on_missing(*missing);
      if (time_left() <= again_after)  // a check that is cut short would name nothing better
        return unavailable(cat("not ", state, " within ", text_of(options_.timeout), ": ", *missing));
      // Each question costs the node a look at the whole ring, so a long wait asks less often.
      const auto pause =
          std::min({(options_.timeout - time_left()) / 10, kAskAgainAfterMax, time_left() / 2});
      std::this_thread::sleep_for(std::max(pause, again_after));
    }
  }

  Missing joined(const ClusterStatus& cluster) {
    return options_.member.empty() ? missing_for_joined(cluster)
                                   : missing_for_joined(cluster, options_.member);
  }

  Missing hints_drained(const ClusterStatus& cluster) {
    Asked<std::vector<HintInfo>> hints;
    for (const MemberInfo& member : cluster.members)
      add_answer(member.name, admin().hints(member.name), hints);
    return missing_for_hints_drained(hints);
  }

  // Each member's comparison begins after this was called. The votes are checked last, because the comparison
  // may be what refills a wiped member.
  Missing converged(const ClusterStatus& cluster) {
    if (Missing missing = missing_for_comparison(cluster)) return missing;
    if (Missing missing = hints_drained(cluster)) return missing;
    if (Missing missing = unequal_copies(cluster.members)) return missing;
    const Result<ClusterStatus> afterwards = admin().status();
    if (!afterwards.ok()) return afterwards.status().to_string();
    if (Missing missing = missing_for_joined(*afterwards)) return missing;
    if (options_.on_warning) warn_of_incomplete(afterwards->members);
    return std::nullopt;
  }

 private:
  Status check_options(Check check) const {
    if (options_.timeout.count() < 0) return invalid_argument("the timeout must not be negative");
    if (options_.request_timeout.count() <= 0)
      return invalid_argument("WaitOptions::request_timeout must be longer than 0");
    if (options_.members > kMembersMax) {
      return invalid_argument(
          cat("can't wait for ", options_.members, " members: a ring has at most ", kMembersMax));
    }
    if (!options_.member.empty() && check != &ClusterWait::joined)
      return invalid_argument("WaitOptions::member applies only to wait_until_joined");
    return {};
  }

  // Only an admin may start a comparison. Other callers wait for those that the members make by themselves.
  Missing unequal_copies(const std::vector<MemberInfo>& members) {
    if (may_compare_) {
      const Asked<RepairReport> repairs = compare_copies(members);
      may_compare_ =
          std::none_of(repairs.unanswered.begin(), repairs.unanswered.end(),
                       [](const Unanswered& one) { return one.why.code() == StatusCode::kForbidden; });
      if (may_compare_) return missing_for_equality(repairs);
    }
    const std::chrono::duration<double> waited = std::chrono::steady_clock::now() - begun_;
    Asked<std::vector<LagInfo>> lags;
    for (const MemberInfo& member : members) add_answer(member.name, admin().lag(member.name), lags);
    return missing_for_recent_equality(lags, waited.count());
  }

  Asked<RepairReport> compare_copies(const std::vector<MemberInfo>& members) {
    Asked<RepairReport> repairs;
    for (size_t i = 0; i < members.size(); ++i) {
      const std::string& name = members[i].name;
      if (options_.on_comparing) options_.on_comparing(name, i + 1, members.size());
      add_answer(name, Admin(store_, std::max(time_left(), kOneRequestMin)).repair(name), repairs);
    }
    return repairs;
  }

  // Equal copies may still be too few to tell that nothing is lost. Stopping one more node then fails reads.
  void warn_of_incomplete(const std::vector<MemberInfo>& members) {
    for (const MemberInfo& member : members) {
      const Result<Statistics> statistics = Admin(store_, options_.request_timeout).statistics(member.name);
      if (!statistics.ok()) continue;
      const auto figure = statistics->find("partitions.incomplete");
      if (figure == statistics->end() || figure->second == 0) continue;
      options_.on_warning(
          "all copies are equal, but " + member.name + " serves no reads for " +
          counted(static_cast<uint64_t>(figure->second), "partition") +
          ": writes that only it had acknowledged may be lost. Run `kvctl repair --accept-loss` "
          "before you stop another node");
    }
  }

  // Its requests end with the wait.
  Admin admin() const {
    return Admin(store_, std::min(std::max(time_left(), kOneRequestMin), options_.request_timeout));
  }

  std::chrono::milliseconds time_left() const {
    return options_.timeout -
           std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begun_);
  }

  Store& store_;
  const WaitOptions& options_;
  bool may_compare_ = true;
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

}  // namespace

Status wait_until_joined(Store& store, const WaitOptions& options) {
  return ClusterWait(store, options).until("joined", &ClusterWait::joined, kAskAgainAfter);
}

Status wait_until_converged(Store& store, const WaitOptions& options) {
  return ClusterWait(store, options).until("converged", &ClusterWait::converged, kCompareAgainAfter);
}

Status wait_until_hints_drained(Store& store, const WaitOptions& options) {
  return ClusterWait(store, options).until("drained", &ClusterWait::hints_drained, kAskAgainAfter);
}

}  // namespace ringkv
