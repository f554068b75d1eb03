#include "ports/http/admin/shared_reports.h"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/api/admin/plan_sizes.h"
#include "client/api/calls/reply_result.h"
#include "client/api/json/json_writer.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

using MemberNames = std::vector<std::string>;

// Calls `done` with this node's report. An error goes to `respond`.
template <class Report>
void gather_here(const HttpCall& call, ClientRequest::Body question, const SharedResponse::Respond& respond,
                 std::function<void(Report)> done) {
  // A health check waits for the members for half of its timeout.
  call.submit({std::move(question), 2 * kMemberPatience},
              [respond, done = std::move(done)](ClientReply reply) {
                Result<Report> report = result_from<Report>(std::move(reply));
                if (!report.ok()) return respond(error_response(report.status()));
                done(*std::move(report));
              });
}

void gather_status(const HttpCallPtr& call, const MemberNames&, const SharedResponse::Respond& respond) {
  const auto show = [respond](const ClusterStatus& status) {
    std::vector<Unanswered> silent;
    for (const MemberInfo& member : status.members) {
      if (member.stale) silent.push_back({member.name, {}});
    }
    respond({.body = with_unreachable(to_json(status), silent)});
  };
  gather_here<ClusterStatus>(*call, ClientStatus{.check_health = true}, respond, show);
}

template <class Request>
ClientRequest::Body question_for(const std::string& member) {
  return Request{member};
}

template <class Request, class Report>
void gather_sum(const HttpCallPtr& call, const MemberNames& members, const SharedResponse::Respond& respond) {
  ask_members<Report>(*call, members, question_for<Request>, [respond](const Asked<Report>& asked) {
    respond(response_of_members(asked, to_json(together(asked))));
  });
}

std::string all_pairs_json(const LagOfAll& lag) { return to_json(lag); }

// The document of all pairs grows with the square of the cluster, and the event loop has to write it.
std::string lagging_pairs_json(const LagOfAll& lag) {
  LagOfAll lagging{.pairs = {}, .unknown = lag.unknown};
  uint64_t unconfirmed = 0;
  for (const LagOfAll::Pair& pair : lag.pairs) {
    if (pair.lag.lag_seconds != 0.0 || !pair.lag.problem.empty()) {
      lagging.pairs.push_back(pair);
    } else if (pair.lag.behind > 0 || !pair.lag.compared_seconds) {
      ++unconfirmed;
    }
  }
  JsonWriter out;
  out.begin_object();
  out.fields_of(to_json(lagging));
  out.field("omitted").number(lag.pairs.size() - lagging.pairs.size());
  out.field("omitted_unconfirmed").number(unconfirmed);
  out.end_object();
  return out.take();
}

// Both questions are asked at once, so that a frozen member costs one second and not two.
template <std::string (*json_of)(const LagOfAll&)>
void gather_lag(const HttpCallPtr& call, const MemberNames& members, const SharedResponse::Respond& respond) {
  struct Parts {
    std::optional<Asked<std::vector<LagInfo>>> lags;
    std::optional<Asked<std::vector<HintInfo>>> hints;
  };
  const auto parts = std::make_shared<Parts>();
  const auto store_in = [parts, respond](auto& part) {
    return [parts, respond, &part](auto asked) {
      part = std::move(asked);
      if (parts->lags && parts->hints)
        respond(response_of_members(*parts->lags, json_of(together(*parts->lags, *parts->hints))));
    };
  };
  ask_members<std::vector<LagInfo>>(*call, members, question_for<ClientLag>, store_in(parts->lags));
  ask_members<std::vector<HintInfo>>(*call, members, question_for<ClientHints>, store_in(parts->hints));
}

std::string with_moving_partitions(std::string ring, const PlanOutline& outline) {
  if (outline.report.stage == "none") return ring;
  std::set<Partition> moving;
  for (const PlanOutline::Share& share : outline.shares)
    moving.insert(share.partitions.begin(), share.partitions.end());
  JsonWriter out;
  out.begin_object();
  out.fields_of(ring);
  out.field("moving_partitions").begin_array();
  for (const Partition partition : moving) out.number(partition);
  out.end_array();
  out.end_object();
  return out.take();
}

// The node answers both questions at once, so they are about the same ring.
SharedResponse::Gather ring_gatherer(bool owners) {
  return [owners](const HttpCallPtr& call, const MemberNames&, const SharedResponse::Respond& respond) {
    gather_here<RingInfo>(*call, ClientRing{owners}, respond, [call, respond](const RingInfo& ring) {
      gather_here<PlanOutline>(*call, ClientPlanShow{}, respond,
                               [respond, document = to_json(ring)](const PlanOutline& outline) {
                                 respond({.body = with_moving_partitions(document, outline)});
                               });
    });
  };
}

}  // namespace

void gather_plan(const HttpCallPtr& call, const SharedResponse::Respond& respond) {
  gather_here<PlanOutline>(*call, ClientPlanShow{}, respond, [call, respond](PlanOutline outline) {
    const std::set<std::string> members = members_to_count(outline);
    ask_members<std::vector<PartitionSize>>(
        *call, {members.begin(), members.end()}, question_for<ClientPartitionSizes>,
        [respond, outline = std::move(outline)](const Asked<std::vector<PartitionSize>>& sizes) {
          respond({.body = with_unreachable(to_json(counted_plan(outline, sizes)), sizes.unanswered)});
        });
  });
}

SharedReports::SharedReports(const Clock& clock)
    : status(clock, gather_status),
      hints(clock, gather_sum<ClientHints, std::vector<HintInfo>>),
      lag(clock, gather_lag<all_pairs_json>),
      lagging(clock, gather_lag<lagging_pairs_json>),
      transfers(clock, gather_sum<ClientTransfers, TransferReport>),
      tasks(clock, gather_sum<ClientTransfers, TaskReport>),
      plan(clock, [](const HttpCallPtr& call, const MemberNames&,
                     const SharedResponse::Respond& respond) { gather_plan(call, respond); }),
      ring_with_changes(clock, ring_gatherer(false)),
      ring_with_owners_and_changes(clock, ring_gatherer(true)) {}

void SharedReports::forget() {
  for (SharedResponse* report : {&status, &hints, &lag, &lagging, &transfers, &tasks, &plan})
    report->forget();
}

}  // namespace ringkv
