#include "node/doors/http/maintenance_routes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "node/doors/http/admin_body.h"
#include "node/doors/http/admin_calls.h"
#include "node/doors/http/member_gathering.h"
#include "ringkv/admin_input.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

void handle_throttle(const HttpCallPtr& call, JsonFields& fields,
                     const std::shared_ptr<SharedReports>& reports) {
  fields.require("rate");
  if (call->failed(fields.status())) return;
  const nlohmann::json& given = *fields.find("rate");
  const Result<uint64_t> rate = parse_rate(given.is_string() ? given.get<std::string>() : given.dump());
  if (!rate.ok()) fields.refuse("rate", cat("is wrong: ", rate.status().message()));
  if (call->failed(fields.status())) return;
  make_change(call, ClientThrottle{*rate}, [call, reports, rate = *rate] {
    reports->forget();
    call->respond({.body = throttle_json(rate)});
  });
}

// Gives the members their work one after the other, as kvctl does, so that only one is busy at a time.
template <class Request, class Report>
struct MaintenanceRun {
  static void ask_next(const std::shared_ptr<MaintenanceRun>& run) {
    const size_t next = run->asked.answers.size() + run->asked.unanswered.size();
    if (next == run->members.size()) {
      run->reports->forget();
      if (run->asked.answers.empty()) {
        // A member that hasn't answered may be working. A 503 would invite the client to start it again.
        for (const Unanswered& silent : run->asked.unanswered) {
          if (silent.why.code() == StatusCode::kUnavailable)
            return run->call->fail(unknown_outcome(cat("the work may be going on: ", reason_of(silent))));
        }
      }
      return run->call->respond(response_of_members(run->asked, to_json(together(run->asked))));
    }
    run->call->submit({Request{run->members[next]}, run->timeout}, [run, next](ClientReply reply) {
      add_reply(run->members[next], std::move(reply), run->asked);
      ask_next(run);
    });
  }

  HttpCallPtr call;
  std::shared_ptr<SharedReports> reports;
  Duration timeout;  // for each member
  std::vector<std::string> members;
  Asked<Report> asked = {};
};

template <class Request, class Report>
HttpRoute maintenance_route(std::string_view path, const std::shared_ptr<SharedReports>& reports) {
  return admin_route("POST", path, {"node"}, [reports](const HttpCallPtr& call, JsonFields& fields) {
    const std::optional<std::string> node = fields.text("node");
    if (node && node->empty()) fields.refuse("node", "is empty: leave it out to mean all members");
    const Duration timeout = call->timeout(kWorkTimeoutDefault);
    if (call->failed(fields.status()) || call->failed(call->parameters.status())) return;
    ask_node<RingInfo>(call, {ClientRing{}, timeout}, [call, reports, node, timeout](const RingInfo& ring) {
      using Run = MaintenanceRun<Request, Report>;
      Run::ask_next(std::make_shared<Run>(
          Run{call, reports, timeout, node ? std::vector<std::string>{*node} : member_names(ring)}));
    });
  });
}

}  // namespace

void add_maintenance_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports) {
  routes.add(admin_route(
      "PUT", "/v1/throttle", {"rate"},
      [reports](const HttpCallPtr& call, JsonFields& fields) { handle_throttle(call, fields, reports); }));
  routes.add(maintenance_route<ClientRepair, RepairReport>("/v1/repair", reports));
  routes.add(maintenance_route<ClientScrub, ScrubReport>("/v1/scrub", reports));
  routes.add(maintenance_route<ClientPurge, PurgeReport>("/v1/purge", reports));
}

}  // namespace ringkv
