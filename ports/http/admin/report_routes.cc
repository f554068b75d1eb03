#include "ports/http/admin/report_routes.h"

#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "ports/http/admin/admin_calls.h"
#include "ports/http/keys/key_operations.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

constexpr auto kReportTimeoutDefault = std::chrono::duration_cast<std::chrono::milliseconds>(kMemberPatience);

template <class Report>
void show_report(const HttpCallPtr& call, ClientRequest::Body question) {
  const Duration timeout = call->timeout(kReportTimeoutDefault);
  if (call->failed(call->parameters.status())) return;
  ask_node<Report>(call, {std::move(question), timeout},
                   [call](const Report& report) { call->respond({.body = to_json(report)}); });
}

void handle_ring(SharedReports& reports, const HttpCallPtr& call) {
  const bool owners = call->parameters.flag("owners");
  if (!call->parameters.flag("changes")) return show_report<RingInfo>(call, ClientRing{owners});
  if (call->failed(call->parameters.status())) return;
  (owners ? reports.ring_with_owners_and_changes : reports.ring_with_changes).serve(call);
}

void handle_lag(SharedReports& reports, const HttpCallPtr& call) {
  const bool only_lagging = call->parameters.flag("lagging");
  if (call->failed(call->parameters.status())) return;
  (only_lagging ? reports.lagging : reports.lag).serve(call);
}

void handle_stats(const HttpCallPtr& call) {
  show_report<Statistics>(call, ClientStatistics{call->parameters.text("node").value_or("")});
}

// Fills in the key and the bucket of `question`.
template <class Report, class Question>
void show_key_report(const HttpCallPtr& call, Question question) {
  Result<std::string> key = key_of_call(*call);
  const Duration timeout = call->timeout(kReportTimeoutDefault);
  if (call->failed(key.status()) || call->failed(call->parameters.status())) return;
  question.key = *std::move(key);
  question.bucket = call->parameters.text("bucket").value_or("");
  ask_node<Report>(call, {question, timeout}, [call, question](const Report& report) {
    call->respond({.body = to_json({.key = question.key, .bucket = question.bucket}, report)});
  });
}

void handle_explain(const HttpCallPtr& call) { show_key_report<Explanation>(call, ClientExplain{}); }

void handle_local(const HttpCallPtr& call) {
  const std::string node = call->parameters.text("node").value_or("");
  if (node.empty())
    return call->fail(invalid_argument("the parameter node is missing: name the member whose copy to show"));
  show_key_report<LocalRecord>(call, ClientLocalGet{.node = node});
}

// The answer depends on the caller's roles, so callers can't share it as they do the other reports.
void handle_hot(const HttpCallPtr& call) {
  ClientHotKeys question;
  if (const std::optional<std::string> bucket = call->parameters.text("bucket"))
    question = {.all_buckets = false, .buckets = {*bucket}};
  if (call->failed(call->parameters.status())) return;
  ask_node<HotKeyReport>(call, {question, kMemberPatience}, [call, question](const HotKeyReport& own) {
    const auto question_for = [&question](const std::string& member) {
      ClientHotKeys named = question;
      named.node = member;
      return named;
    };
    ask_members<HotKeyReport>(*call, own.members, question_for, [call](const Asked<HotKeyReport>& asked) {
      call->respond(response_of_members(asked, to_json(together(asked))));
    });
  });
}

void keep_requests_of(const std::string& client, Asked<SlowReport>& asked) {
  for (auto& answer : asked.answers)
    std::erase_if(answer.report.requests,
                  [&client](const SlowRequest& request) { return request.client != client; });
}

// This answer depends on the caller's roles too.
void handle_slow(const HttpCallPtr& call) {
  SlowSelection selection{.only_failed = call->parameters.flag("failed"),
                          .bucket = call->parameters.text("bucket")};
  selection.limit = call->parameters.number("limit", 1, selection.limit).value_or(selection.limit);
  if (call->failed(call->parameters.status())) return;
  ask_node<SlowReport>(
      call, {ClientSlowRequests{}, kMemberPatience}, [call, selection](const SlowReport& own) {
        const auto question_for = [](const std::string& member) { return ClientSlowRequests{member}; };
        ask_members<SlowReport>(*call, own.members, question_for, [call, selection](Asked<SlowReport> asked) {
          if (const std::optional<std::string> client = call->parameters.text("client"))
            keep_requests_of(*client, asked);
          call->respond(response_of_members(asked, to_json(together(asked, selection))));
        });
      });
}

void handle_whoami(const HttpCallPtr& call) {
  ask_node<SecurityReport>(call, {ClientSecurity{.action = SecurityAction::kWhoAmI}, kMemberPatience},
                           [call](const SecurityReport& report) {
                             call->respond({.body = to_json(report.caller.value_or(CallerInfo()))});
                           });
}

}  // namespace

void add_report_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports) {
  const auto add = [&routes](std::string_view path, Role role, std::vector<std::string> parameters,
                             std::function<void(const HttpCallPtr&)> handle) {
    routes.add({.method = "GET",
                .path = path,
                .role = role,
                .parameters = std::move(parameters),
                .handle = std::move(handle)});
  };
  add("/v1/status", Role::kMonitor, {}, [reports](const HttpCallPtr& call) { reports->status.serve(call); });
  add("/v1/hints", Role::kMonitor, {}, [reports](const HttpCallPtr& call) { reports->hints.serve(call); });
  add("/v1/lag", Role::kMonitor, {"lagging"},
      [reports](const HttpCallPtr& call) { handle_lag(*reports, call); });
  add("/v1/transfers", Role::kMonitor, {},
      [reports](const HttpCallPtr& call) { reports->transfers.serve(call); });
  add("/v1/tasks", Role::kMonitor, {}, [reports](const HttpCallPtr& call) { reports->tasks.serve(call); });
  add("/v1/ring", Role::kMonitor, {"owners", "changes"},
      [reports](const HttpCallPtr& call) { handle_ring(*reports, call); });
  add("/v1/stats", Role::kMonitor, {"node", "timeout"}, handle_stats);
  routes.add({.method = "GET",
              .path = "/v1/whoami",
              .role = Role::kNone,
              .handle = handle_whoami,
              .takes_any_token = true});
  routes.add({.method = "GET",
              .path = "/v1/slow",
              .role = Role::kNone,
              .parameters = {"limit", "failed", "client", "bucket"},
              .handle = handle_slow,
              .takes_any_token = true});
  add("/v1/hot", Role::kRead, {"bucket"}, handle_hot);
  add("/v1/explain/{key}", Role::kRead, {"bucket", "timeout"}, handle_explain);
  add("/v1/explain", Role::kRead, {"key_b64", "bucket", "timeout"}, handle_explain);
  add("/v1/local/{key}", Role::kRead, {"node", "bucket", "timeout"}, handle_local);
  add("/v1/local", Role::kRead, {"key_b64", "node", "bucket", "timeout"}, handle_local);
}

}  // namespace ringkv
