// SLOWLOG shows this node's slow and failed requests, from all of its ports.
#include <algorithm>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/security/missing_role.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/slow/slow_log.h"

namespace ringkv {
namespace {

std::vector<SlowRequest> slow_requests_for(const RespSession& session) {
  const SlowLog* log = session.port.settings.slow_log;
  if (log == nullptr || !session.caller || !session.port.node.gatekeeper.check(*session.caller).ok())
    return {};
  ClientSlowRequests question;
  narrow_to_visible(session.caller->principal, question);
  return log->report(question).requests;
}

// Keys are escaped, because clients decode the arguments as text.
void write_slowlog_entry(const SlowRequest& request, RespWriter& out) {
  out.array(6);
  for (const uint64_t number : {request.id, request.time_ms / 1000, request.total_us})
    out.integer(static_cast<int64_t>(number));
  out.array(3);
  out.bulk(resp_upper_case(request.operation));
  out.bulk(request.key_hidden ? "(hidden)" : escaped(request.key));
  out.bulk(cat("code=", request.code, " port=", request.port, " bucket=", escaped(request.bucket),
               " bytes=", request.bytes, " queue_us=", request.queue_us, " forward_us=", request.forward_us,
               " read_us=", request.read_us, " write_us=", request.write_us,
               " last_owner=", request.last_owner));
  // Some clients split the address into a host and a port.
  out.bulk(request.address.empty() ? "embedded:0" : request.address);
  out.bulk(request.token);
}

void on_slowlog_get(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  if (arguments.size() > 3) {
    return out.error(cat("ERR unknown subcommand or wrong number of arguments for '", arguments[1],
                         "'. Try SLOWLOG HELP."));
  }
  const std::optional<int64_t> count = arguments.size() == 2 ? 10 : resp_integer_from(arguments[2]);
  if (!count || *count < -1) return out.error("ERR count should be greater than or equal to -1");
  std::vector<SlowRequest> requests = slow_requests_for(session);
  if (*count >= 0) requests.resize(std::min(requests.size(), static_cast<size_t>(*count)));
  out.array(requests.size());
  for (const SlowRequest& request : requests) write_slowlog_entry(request, out);
}

void on_slowlog_len(const RespArguments&, RespSession& session, RespWriter& out) {
  out.integer(std::ssize(slow_requests_for(session)));
}

void on_slowlog_reset(const RespArguments&, RespSession& session, RespWriter& out) {
  const Caller caller = session.caller.value_or(Caller());
  const Gatekeeper& gatekeeper = session.port.node.gatekeeper;
  const Status status = caller.principal.has(Role::kAdmin)
                            ? gatekeeper.check(caller)
                            : missing_role("SLOWLOG RESET", caller.principal, Role::kAdmin, {});
  if (!status.ok()) {
    gatekeeper.report_refusal(caller, "slowlog-reset", "", status);
    return out.error(resp_error(status));
  }
  if (SlowLog* log = session.port.settings.slow_log) log->clear();
  out.ok();
}

}  // namespace

RespCommands resp_slowlog_commands() {
  return {
      {"slowlog", -2, kRespNoKey, kRespHasSubcommands, resp_help, "Commands about slow and failed requests"},
      {"slowlog|get", -2, kRespNoKey, kRespNoFlags, on_slowlog_get, "Get this node's newest entries"},
      {"slowlog|len", 2, kRespNoKey, kRespNoFlags, on_slowlog_len, "Count this node's entries"},
      {"slowlog|reset", 2, kRespNoKey, kRespNoFlags, on_slowlog_reset, "Drop this node's entries"},
      {"slowlog|help", 2, kRespNoKey, kRespNoFlags, resp_help, "List the subcommands"},
  };
}

}  // namespace ringkv
