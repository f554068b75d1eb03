#include "ports/redis/read_at_once.h"

#include <optional>
#include <variant>
#include <vector>

#include "ports/redis/key_operations.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_random.h"

namespace ringkv {

bool resp_read_at_once(RespCall& call, RespSession& session, std::string& reply) {
  const RespCommand& row = *call.command;
  const auto* action = std::get_if<RespOnKeys>(&row.action);
  RequestService& service = session.port.node.service;
  if (action == nullptr || (row.flags & kRespWrites) != 0 || !session.selection.status().ok() ||
      !service.may_read_at_once())
    return false;

  const RespRandomScope random(session.port.node.random);
  // Only writes need the time of their arrival.
  const Result<std::vector<KeyOperation>> reads = resp_operations_of(call, /*now_ms=*/0);
  if (!reads.ok()) return false;
  const std::optional<UpdateOutcome> outcome = service.read_at_once(
      *session.caller, {.bucket = session.selection.bucket(),
                        .reads = *reads,
                        .counts_as_exists = action->reads == RespOnKeys::Reads::kExistence});
  if (!outcome) return false;

  std::vector<const OperationResult*> results;
  results.reserve(outcome->results.size());
  for (const OperationResult& result : outcome->results) {
    results.push_back(&result);
    ++(result.value ? session.port.totals.hits : session.port.totals.misses);
  }
  RespWriter out(reply, session.version);
  resp_write_answer(row, {.arguments = call.arguments, .results = results, .now_ms = outcome->now_ms}, out);
  if (out.is_full()) {
    reply = std::string();
    out.error(resp_error(resp_reply_too_large()));
  }
  resp_check_reply(session, call, reply);
  return true;
}

}  // namespace ringkv
