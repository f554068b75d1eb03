#include "node/doors/http/admin/maintenance_routes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/admin/scrub_follower.h"
#include "node/doors/http/admin/admin_body.h"
#include "node/doors/http/admin/admin_calls.h"
#include "node/doors/http/admin/member_gathering.h"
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

HttpRoute pause_route(std::string_view path, bool pause, const std::shared_ptr<SharedReports>& reports) {
  return admin_route("POST", path, {}, [reports, pause](const HttpCallPtr& call, JsonFields& fields) {
    if (call->failed(fields.status())) return;
    make_change(call, ClientPauseTasks{pause}, [call, reports, pause] {
      reports->forget();
      call->respond({.body = pause_json(pause)});
    });
  });
}

// One member's part of a MaintenanceRun.
struct MemberWork {
  const Clock& clock;
  HttpCallPtr call;
  std::string member;
  std::optional<Duration> timeout;
  RequestService::Done done;
  Time begun = clock.now();
};

template <class Request>
void begin_work(const MemberWork& work) {
  work.call->submit({Request{work.member}, work.timeout.value_or(kWorkTimeoutDefault)}, work.done);
}

void follow_scrub(const MemberWork& work, const std::shared_ptr<ScrubFollower>& follower) {
  work.call->submit(
      follower->next_request(work.clock.now() - work.begun), [work, follower](ClientReply reply) {
        std::optional<ClientReply> last = follower->on_reply(std::move(reply), work.clock.now() - work.begun);
        last ? work.done(*std::move(last)) : follow_scrub(work, follower);
      });
}

// Two scrubs that begin in the same microsecond share an id. One of them then ends with the other, and
// begins again.
template <>
void begin_work<ClientScrub>(const MemberWork& work) {
  follow_scrub(work, std::make_shared<ScrubFollower>(work.member, work.clock.wall_now() << 1, work.timeout));
}

// Gives the members their work one after the other, as kvctl does, so that only one is busy at a time.
template <class Request, class Report>
struct MaintenanceRun {
  static void ask_next(const std::shared_ptr<MaintenanceRun>& run) {
    const size_t next = run->asked.answers.size() + run->asked.unanswered.size();
    if (next == run->members.size()) {
      run->reports->forget();
      // A 503 would invite the client to start the work again.
      if (run->asked.answers.empty() && run->timed_out)
        return run->call->fail(
            unknown_outcome(cat("the work may be going on: ", reason_of(*run->timed_out))));
      return run->call->respond(response_of_members(run->asked, to_json(together(run->asked))));
    }
    const Time begun = run->clock.now();
    const auto done = [run, next, begun](ClientReply reply) {
      // A member that is known to be down fails at once. A late failure means that the work may have begun.
      if (reply.status.code() == StatusCode::kUnavailable &&
          run->clock.now() - begun >= run->timeout.value_or(kWorkTimeoutDefault) / 2)
        run->timed_out = {run->members[next], reply.status};
      add_reply(run->members[next], std::move(reply), run->asked);
      ask_next(run);
    };
    begin_work<Request>({run->clock, run->call, run->members[next], run->timeout, done});
  }

  const Clock& clock;
  HttpCallPtr call;
  std::shared_ptr<SharedReports> reports;
  std::optional<Duration> timeout;  // for each member
  std::vector<std::string> members;
  Asked<Report> asked = {};
  std::optional<Unanswered> timed_out = {};
};

template <class Request, class Report>
HttpRoute maintenance_route(std::string_view path, const std::shared_ptr<SharedReports>& reports,
                            const Clock& clock) {
  return admin_route("POST", path, {"node"}, [reports, &clock](const HttpCallPtr& call, JsonFields& fields) {
    const std::optional<std::string> node = fields.text("node");
    if (node && node->empty()) fields.refuse("node", "is empty: leave it out to mean all members");
    std::optional<Duration> timeout;
    if (call->parameters.duration("timeout")) timeout = call->timeout();
    if (call->failed(fields.status()) || call->failed(call->parameters.status())) return;
    ask_node<RingInfo>(
        call, {ClientRing{}, timeout.value_or(kWorkTimeoutDefault)},
        [call, reports, node, timeout, &clock](const RingInfo& ring) {
          using Run = MaintenanceRun<Request, Report>;
          Run::ask_next(std::make_shared<Run>(Run{
              clock, call, reports, timeout, node ? std::vector<std::string>{*node} : member_names(ring)}));
        });
  });
}

}  // namespace

void add_maintenance_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports,
                            const Clock& clock) {
  routes.add(admin_route(
      "PUT", "/v1/throttle", {"rate"},
      [reports](const HttpCallPtr& call, JsonFields& fields) { handle_throttle(call, fields, reports); }));
  routes.add(pause_route("/v1/tasks/pause", true, reports));
  routes.add(pause_route("/v1/tasks/resume", false, reports));
  routes.add(maintenance_route<ClientRepair, RepairReport>("/v1/repair", reports, clock));
  routes.add(maintenance_route<ClientScrub, ScrubReport>("/v1/scrub", reports, clock));
  routes.add(maintenance_route<ClientPurge, PurgeReport>("/v1/purge", reports, clock));
}

}  // namespace ringkv
