#include "ports/http/admin/plan_routes.h"

#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/ring/ring_description.h"
#include "base/text.h"
#include "ports/http/admin/admin_body.h"
#include "ports/http/admin/admin_calls.h"
#include "ringkv/admin_input.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

Result<std::vector<PlanStep>> steps_of_entry(const nlohmann::json& entry) {
  const Status malformed = invalid_argument(R"(a step is an array of words, such as ["join", "n4"])");
  if (!entry.is_array()) return malformed;
  std::vector<std::string> words;
  for (const nlohmann::json& word : entry) {
    if (!word.is_string() && !word.is_number()) return malformed;
    words.push_back(word.is_string() ? word.get<std::string>() : word.dump());
  }
  return parse_plan_steps(std::move(words));
}

Result<std::vector<PlanStep>> steps_of_body(JsonFields& fields) {
  fields.require("steps");
  const nlohmann::json* entries = fields.list("steps");
  if (entries != nullptr && entries->empty()) fields.refuse("steps", "is empty");
  if (entries == nullptr || !fields.status().ok()) return fields.status();
  std::vector<PlanStep> all;
  for (size_t i = 0; i < entries->size(); ++i) {
    const Result<std::vector<PlanStep>> steps = steps_of_entry((*entries)[i]);
    if (!steps.ok()) return invalid_argument(cat("steps[", i, "]: ", steps.status().message()));
    all.insert(all.end(), steps->begin(), steps->end());
  }
  if (all.size() > kPlanStepsMax) return too_large(cat("the body has more than ", kPlanStepsMax, " steps"));
  return all;
}

// For a node that has begun to stop since it drafted the steps.
HttpResponse plan_not_shown() {
  const PlanReport report{.stage = "planned",
                          .warnings = {"the steps were added, but this node can't show the plan now; ask "
                                       "another node for GET /v1/plan"}};
  return {.body = with_unreachable(to_json(report), {})};
}

void handle_draft(const HttpCallPtr& call, JsonFields& fields) {
  Result<std::vector<PlanStep>> steps = steps_of_body(fields);
  if (call->failed(steps.status())) return;
  make_change(call, ClientPlan{*std::move(steps)}, [call] {
    gather_plan(call, [call](const HttpResponse& shown) {
      call->respond(shown.status == 200 ? shown : plan_not_shown());
    });
  });
}

// Unlike kvctl, these routes have no default. The epoch shows that the caller has seen the plan and its
// warnings.
uint64_t epoch_of_body(JsonFields& fields) {
  if (fields.find("epoch") == nullptr)
    fields.refuse("epoch", "is missing: review GET /v1/plan, and send its from_epoch");
  return fields.number("epoch", 0, std::numeric_limits<int64_t>::max()).value_or(0);
}

// The node refuses an unsafe commit, as it does for kvctl.
void handle_commit(const HttpCallPtr& call, JsonFields& fields, Random& random) {
  const uint64_t epoch = epoch_of_body(fields);
  if (call->failed(fields.status())) return;
  make_change(call, ClientCommitPlan{.epoch = epoch, .commit_id = random.next() | 1},
              [call, epoch] { call->respond({.body = commit_json(epoch + 1)}); });
}

// The response names the stage that was cancelled, so this node must have the very ring that the caller saw.
void handle_cancel(const HttpCallPtr& call, JsonFields& fields) {
  const uint64_t epoch = epoch_of_body(fields);
  if (call->failed(fields.status())) return;
  ask_node<RingInfo>(call, {ClientRing{}, kRequestTimeoutDefault}, [call, epoch](const RingInfo& ring) {
    if (ring.epoch != epoch) {
      return call->fail({StatusCode::kStaleEpoch, cat("this node's ring is at epoch ", ring.epoch, ", not ",
                                                      epoch, ": review GET /v1/plan, and cancel again")});
    }
    make_change(call, ClientCancelPlan{epoch},
                [call, stage = ring.stage] { call->respond({.body = cancel_json(stage)}); });
  });
}

}  // namespace

void add_plan_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports, Random& random) {
  routes.add({.method = "GET",
              .path = "/v1/plan",
              .role = Role::kMonitor,
              .handle = [reports](const HttpCallPtr& call) { reports->plan.serve(call); }});
  routes.add(admin_route("POST", "/v1/plan", {"steps"}, handle_draft));
  routes.add(admin_route(
      "POST", "/v1/plan/commit", {"epoch"},
      [&random](const HttpCallPtr& call, JsonFields& fields) { handle_commit(call, fields, random); }));
  routes.add(admin_route("POST", "/v1/plan/cancel", {"epoch"}, handle_cancel));
}

}  // namespace ringkv
