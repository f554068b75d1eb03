#include "node/health_check.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "node/cluster_health.h"
#include "node/monitoring/views.h"

namespace ringkv {

void HealthCheck::run(Time deadline, std::function<void(ClusterStatus)> done) {
  struct Check {
    size_t awaited = 0;
    Reports reports;
    std::function<void(ClusterStatus)> done;
    std::vector<std::string> tls_warnings = {};
  };
  const std::vector<Member>& members = life_.ring().description().members;
  const auto check = std::make_shared<Check>(Check{members.size(), {}, std::move(done)});
  const Time now = clock_.now();
  const Duration patience = std::min<Duration>(kPatience, (deadline - now) / 2);
  const auto count_down = [this, check] {
    if (--check->awaited == 0) check->done(judge(check->reports, check->tls_warnings));
  };
  if (life_.ring().description().security.is_on()) {
    ++check->awaited;
    survey_.run_within(patience, [check, count_down](TlsStatus status) {
      check->tls_warnings = std::move(status.warnings);
      count_down();
    });
  }
  for (const Member& member : members) {
    // The doors answer every call before this boot's parts are destroyed.
    auto on_reply = [check, count_down, node = member.node](const ClientReply& reply) {
      if (const auto* report = get_body_if<TransferReport>(&reply.body)) check->reports[node] = *report;
      count_down();
    };
    const ClientRequest request{ClientTransfers{member.name}, patience};
    const Arrival arrival =
        life_.arrival(doors_.add_call(request, life_.boot(), now, on_reply), now + patience);
    if (member.node == member_.self()) {
      life_.on_request(arrival, ClientTransfers{});
    } else {
      life_.forward(arrival, {.body = request.body, .timeout = {}}, member.node);
    }
  }
}

ClusterStatus HealthCheck::judge(const Reports& reports, const std::vector<std::string>& tls_warnings) const {
  ClusterStatus status = cluster_status(life_, member_, member_.self());
  std::vector<MemberCondition> conditions;
  for (MemberInfo& info : status.members) {
    const NodeId node{info.id};
    MemberCondition& condition = conditions.emplace_back();
    condition.is_down = !member_.view().is_reachable(node);
    condition.never_started = info.never_started;
    if (const auto report = reports.find(node); report != reports.end() && !condition.is_down)
      condition.report = report->second;
    if (const PeerState* state = member_.states().find(node)) {
      condition.is_forgetful = state->forgetful;
      condition.fitness = state->fitness;
      condition.backlog_percent = state->backlog_percent;
      condition.is_passed_over = member_.view().passed_over == node;
      condition.unused_labels = state->unused_labels;
    }
    if (node == member_.self()) condition.unused_labels = member_.own_state().unused_labels;
    info.stale = !condition.report;
  }
  status.health = judge_health(
      life_.ring(), member_.self(), conditions,
      {.hints_enabled = life_.coordinator().keeps_hints(), .first_members = first_members_}, tls_warnings);
  return status;
}

}  // namespace ringkv
