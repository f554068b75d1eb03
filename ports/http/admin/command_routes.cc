#include "ports/http/admin/command_routes.h"

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "base/text.h"
#include "client/api/admin/counted.h"
#include "client/api/admin/scrub_follower.h"
#include "client/api/json/json_document.h"
#include "client/api/json/json_writer.h"
#include "ports/http/admin/admin_body.h"
#include "ports/http/admin/admin_calls.h"
#include "ports/http/admin/member_gathering.h"
#include "ringkv/admin_input.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

// A route as a row names it, such as "POST /v1/purge".
HttpRoute route_named(std::string_view route, Role role, std::vector<std::string> fields,
                      std::function<void(const HttpCallPtr&, JsonFields&)> handle) {
  const size_t blank = route.find(' ');
  HttpRoute named =
      admin_route(route.substr(0, blank), route.substr(blank + 1), std::move(fields), std::move(handle));
  named.role = role;
  return named;
}

// ---- A change, which any member makes for the cluster

uint64_t rate_of_field(const std::string& name, JsonFields& body) {
  const nlohmann::json& given = *body.find(name);
  const Result<uint64_t> rate = parse_rate(given.is_string() ? given.get<std::string>() : given.dump());
  if (!rate.ok()) body.refuse(name, cat("is wrong: ", rate.status().message()));
  return rate.ok() ? *rate : 0;
}

template <class T>
void read_body_field(const reports::Field& field, JsonFields& body, T& value) {
  const std::string name(field.json);
  body.require(name);
  if (!body.status().ok()) return;
  if constexpr (std::is_same_v<T, bool>) {
    value = body.flag(name);
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = body.text(name).value_or("");
  } else if (field.form == reports::Form::kAutoIfZero) {
    value = rate_of_field(name, body);
  } else {
    value = body.number(name, 0, std::numeric_limits<T>::max()).value_or(0);
  }
}

std::string change_json(const ClientThrottle& throttle) { return throttle_json(throttle.bytes_per_second); }
std::string change_json(const ClientPauseTasks& tasks) { return pause_json(tasks.pause); }
std::string change_json(const auto&) { return one_line(nlohmann::ordered_json::object()); }

// The body must give the fields that have a name in JSON. The others are those of `preset`.
template <class Request>
HttpRoute change_route(std::string_view route, Request preset,
                       const std::shared_ptr<SharedReports>& reports) {
  std::vector<std::string> names;
  each_request_field(preset, [&names](const auto&, const reports::Field& field) {
    if (!field.json.empty()) names.emplace_back(field.json);
  });
  return route_named(route, Request::kTraits.role, names,
                     [preset, reports](const HttpCallPtr& call, JsonFields& body) {
                       Request request = preset;
                       each_request_field(request, [&body](auto& value, const reports::Field& field) {
                         if (!field.json.empty()) read_body_field(field, body, value);
                       });
                       if (call->failed(body.status())) return;
                       make_change(call, request, [call, reports, request] {
                         reports->forget();
                         call->respond({.body = change_json(request)});
                       });
                     });
}

// ---- Work of each member, which the request's type `Report` describes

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

Status incomplete(StatusCode code, std::string_view shortfall) {
  return {code, cat(shortfall, R"(; with "strict": false in the body, the status is 200 in this case)")};
}

// Judges what the members that have answered have found, as kvctl does.
Status check_findings(const PurgeOfAll&, bool /*strict*/) { return {}; }

Status check_findings(const RepairOfAll& all, bool strict) {
  if (!strict || !all.sum.partial || !all.unknown.empty()) return {};
  return incomplete(StatusCode::kUnavailable,
                    "not all owners could be compared, so repeat the request later");
}

Status check_findings(const ScrubOfAll& all, bool /*strict*/) {
  if (all.sum.problems.empty()) return {};
  return {StatusCode::kCorruption, cat("the scrub has found ", counted(all.sum.problems.size(), "problem"),
                                       "; the first is: ", all.sum.problems.front())};
}

// The response keeps the fields of the report, because they say what was done.
HttpResponse error_with_report(const Status& why, std::string_view report) {
  HttpResponse response = error_response(why);
  JsonWriter out;
  out.begin_object();
  out.fields_of(response.body);
  out.fields_of(report);
  out.end_object();
  response.body = out.take();
  return response;
}

// Gives the members their work one after the other, as kvctl does, so that only one is busy at a time.
template <class Request, class Report>
struct MaintenanceRun {
  static void ask_next(const std::shared_ptr<MaintenanceRun>& run) {
    const size_t next = run->asked.answers.size() + run->asked.unanswered.size();
    if (next == run->members.size()) {
      run->reports->forget();
      return run->call->respond(run->response());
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

  HttpResponse response() const {
    if (asked.answers.empty() && timed_out) return error_response(unknown_outcome(why_timed_out()));
    const auto all = together(asked);
    HttpResponse report = response_of_members(asked, to_json(all));
    if (asked.answers.empty()) return report;
    Status verdict = check_findings(all, strict);
    if (verdict.ok() && strict) verdict = check_all_have_answered();
    return verdict.ok() ? report : error_with_report(verdict, report.body);
  }

  Status check_all_have_answered() const {
    if (asked.unanswered.empty()) return {};
    // A 503 would invite the client to start the work again.
    if (timed_out) return incomplete(StatusCode::kUnknownOutcome, why_timed_out());
    return incomplete(StatusCode::kUnavailable,
                      cat("the work is not done on ", counted(asked.unanswered.size(), "member"),
                          ", so repeat the request later (", reason_of(asked.unanswered.front()), ")"));
  }

  std::string why_timed_out() const { return cat("the work may be going on: ", reason_of(*timed_out)); }

  const Clock& clock;
  HttpCallPtr call;
  std::shared_ptr<SharedReports> reports;
  std::optional<Duration> timeout;  // for each member
  bool strict = true;               // Work that is incomplete is an error.
  std::vector<std::string> members;
  Asked<Report> asked = {};
  std::optional<Unanswered> timed_out = {};
};

template <class Request>
HttpRoute maintenance_route(const std::shared_ptr<SharedReports>& reports, const Clock& clock) {
  const auto handle = [reports, &clock](const HttpCallPtr& call, JsonFields& fields) {
    const std::optional<std::string> node = fields.text("node");
    if (node && node->empty()) fields.refuse("node", "is empty: leave it out to mean all members");
    const bool strict = fields.find("strict") == nullptr || fields.flag("strict");
    std::optional<Duration> timeout;
    if (call->parameters.duration("timeout")) timeout = call->timeout();
    if (call->failed(fields.status()) || call->failed(call->parameters.status())) return;
    ask_node<RingInfo>(call, {ClientRing{}, timeout.value_or(kWorkTimeoutDefault)},
                       [call, reports, node, timeout, strict, &clock](const RingInfo& ring) {
                         using Run = MaintenanceRun<Request, typename Request::Report>;
                         Run::ask_next(std::make_shared<Run>(
                             Run{clock, call, reports, timeout, strict,
                                 node ? std::vector<std::string>{*node} : member_names(ring)}));
                       });
  };
  return route_named(Request::kTraits.route, Request::kTraits.role, {"node", "strict"}, handle);
}

}  // namespace

void add_command_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports,
                        const Clock& clock) {
  AdminRequest::each_kind([&]<class Request>(std::type_identity<Request>) {
    if constexpr (Request::kTraits.route.empty()) {
      return;
    } else if constexpr (requires { typename Request::Report; }) {
      routes.add(maintenance_route<Request>(reports, clock));
    } else {
      routes.add(change_route(Request::kTraits.route, Request(), reports));
    }
  });
  routes.add(change_route("POST /v1/tasks/resume", ClientPauseTasks{.pause = false}, reports));
}

}  // namespace ringkv
