#include "ports/http/keys/watch_route.h"

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "client/api/json/json_entries.h"
#include "client/api/json/json_fields.h"
#include "client/api/json/json_writer.h"
#include "client/api/keys/group_reply.h"
#include "ports/http/keys/key_operations.h"
#include "ports/http/keys/value_cut.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

// `cut` is null unless the values of `result` have been cut.
void respond_with_state(const HttpCall& call, const NamedKey& key, const WatchResult& result,
                        const ValueCut* cut, DoorBudget& budget) {
  // One write can end thousands of waits, so no time is spent on encoding values that can't be sent.
  if (!budget.has_room_for_answer(answer_bytes_of(result.state.values, result.state.entries)))
    return call.fail(budget.no_room_for_answer());
  if (cut == nullptr) return call.respond({.body = to_json(key, result)});
  JsonWriter out;
  out.begin_object();
  out.fields_of(to_json(key, result));
  cut->write_to(out);
  out.end_object();
  call.respond({.body = out.take()});
}

void handle_watch(const HttpCallPtr& call, DoorBudget& budget) {
  Result<std::string> key = key_of_call(*call);
  ClientWatch watch{.bucket = call->parameters.text("bucket").value_or(""),
                    .after = call->parameters.text("after").value_or(""),
                    .wait_ms = call->wait_ms(kWaitDefault)};
  const std::optional<size_t> value_bytes = value_bytes_of(call->parameters);
  const Duration timeout = call->timeout();
  if (call->failed(key.status()) || call->failed(call->parameters.status())) return;
  watch.key = *key;
  const auto done = [call, key = *std::move(key), bucket = watch.bucket, value_bytes,
                     &budget](const ClientReply& reply) {
    const auto* result = std::get_if<WatchResult>(&reply.body);
    if (result == nullptr) return call->respond(key_error_response(reply.status));
    if (!value_bytes) return respond_with_state(*call, {key, bucket}, *result, nullptr, budget);
    WatchResult shortened = *result;
    const ValueCut cut = cut_values(shortened.state.values, shortened.state.entries, *value_bytes);
    respond_with_state(*call, {key, bucket}, shortened, &cut, budget);
  };
  if (watch.after.empty() || watch.wait_ms == 0) return call->submit({std::move(watch), timeout}, done);
  call->submit_wait({std::move(watch), timeout}, done);
}

HttpResponse changes_response(Result<GroupChanges> answer, std::optional<size_t> value_bytes,
                              DoorBudget& budget) {
  if (!answer.ok()) return key_error_response(answer.status());
  std::vector<ValueCut> cuts;
  size_t bytes = 0;
  for (auto& [entry, slice] : answer->changes) {
    if (value_bytes) cuts.push_back(cut_values(entry.values, entry.entries, *value_bytes));
    bytes += entry.key.size() + answer_bytes_of(entry.values, entry.entries);
  }
  if (!budget.has_room_for_answer(bytes)) return error_response(budget.no_room_for_answer());
  JsonWriter out;
  out.begin_object();
  out.field("changes").begin_array();
  for (size_t i = 0; i < answer->changes.size(); ++i) {
    out.begin_object();
    write_change_fields(out, answer->changes[i]);
    if (value_bytes && !answer->changes[i].deleted()) cuts[i].write_to(out);
    out.end_object();
  }
  out.end_array();
  out.field("replaced").begin_array();
  for (const uint32_t slice : answer->replaced) out.number(slice);
  out.end_array();
  out.field("after").text(answer->after);
  out.field("more").boolean(answer->more);
  out.end_object();
  return {.body = out.take()};
}

void handle_group_watch(const HttpCallPtr& call, DoorBudget& budget) {
  const Result<nlohmann::json> body = parse_json_body(std::exchange(call->request.body, {}));
  if (call->failed(body.status()) || call->failed(check_names_no_bucket(*body))) return;
  JsonFields fields(*body, "the body", {"prefix", "prefix_b64", "after"});
  ClientWaitingScan watch{.scan = {.bucket = call->parameters.text("bucket").value_or(""),
                                   .prefix = fields.required_bytes("prefix"),
                                   .after = fields.text("after").value_or("")},
                          .wait_ms = call->wait_ms(kWaitDefault),
                          .watches_group = true};
  const std::optional<size_t> value_bytes = value_bytes_of(call->parameters);
  const Duration timeout = call->timeout();
  if (call->failed(fields.status()) || call->failed(call->parameters.status())) return;
  // Even a request without a cursor waits, until the node has compared the group with its owners.
  call->submit_wait({std::move(watch), timeout}, [call, value_bytes, &budget](ClientReply reply) {
    call->respond(changes_response(group_changes_from(std::move(reply)), value_bytes, budget));
  });
}

}  // namespace

void add_watch_route(HttpRoutes& routes, DoorBudget& budget) {
  const auto handle = [&budget](const HttpCallPtr& call) { handle_watch(call, budget); };
  routes.add({.method = "GET",
              .path = "/v1/watch/{key}",
              .role = Role::kRead,
              .parameters = {"after", "wait", "value_bytes", "bucket", "timeout"},
              .handle = handle});
  routes.add({.method = "GET",
              .path = "/v1/watch",
              .role = Role::kRead,
              .parameters = {"key_b64", "after", "wait", "value_bytes", "bucket", "timeout"},
              .handle = handle});
  routes.add({.method = "POST",
              .path = "/v1/watch-group",
              .role = Role::kRead,
              .parameters = {"wait", "value_bytes", "bucket", "timeout"},
              .body = HttpRoute::Body::kJson,
              .handle = [&budget](const HttpCallPtr& call) { handle_group_watch(call, budget); }});
}

}  // namespace ringkv
