#include "ports/redis/resp_counts.h"

#include <optional>
#include <utility>
#include <variant>

#include "ports/redis/resp_command.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_refusals.h"
#include "ports/redis/resp_session.h"
#include "ports/slow/request_note.h"
#include "ports/slow/slow_log.h"

namespace ringkv {
namespace {

// Whoever has no token must not fill the operator's lists.
bool lacks_login(const RespSession& session) {
  return !session.caller && session.port.node.gatekeeper.mode() == TlsMode::kRequired;
}

void log_failed(const RespSession& session, std::string_view command, std::string_view subject,
                std::string_view reason) {
  SlowLog* slow_log = session.port.settings.slow_log;
  if (slow_log == nullptr || lacks_login(session)) return;
  RequestNote note;
  note.set(session.caller.value_or(anonymous_caller(session.remote.address, kRespListener.id)), command,
           session.selection.bucket(), subject);
  slow_log->add(note.finished_with(invalid_argument(std::string(reason))));
}

// For the node, an update has succeeded even if one of its operations does not fit the key's value. Returns
// the message of such an error.
std::optional<std::string> misfit_in(std::string_view reply, std::string_view command) {
  for (const OperationFault fault :
       {OperationFault::kWrongType, OperationFault::kNotAnInteger, OperationFault::kOverflow}) {
    if (std::string error = resp_error(fault, command); reply.substr(1).starts_with(error)) return error;
  }
  return std::nullopt;
}

void warn_of(const RespSession& session, RespRefusalFound found) {
  ClientWarnings* warnings = session.port.settings.warnings;
  if (warnings == nullptr || lacks_login(session)) return;
  RequestNote note;
  note.set(session.caller.value_or(anonymous_caller(session.remote.address, kRespListener.id)), "", "", "");
  found.refusal.client = note.finished_with({}).party;
  found.refusal.bucket = session.selection.bucket();
  warnings->on_refused(std::move(found.refusal));
}

}  // namespace

void RespCounts::add_to(Metrics& metrics) const {
  for (const auto& [command, count] : refused) {
    metrics.counter("ringkv_resp_refused_commands_total", count, "Redis commands that the port has refused.")
        .label({{"command", command}}, count == 0 ? "" : "resp.refused." + command);
  }
  for (const auto& [command, count] : not_atomic) {
    metrics
        .counter("ringkv_resp_non_atomic_commands_total", count,
                 "Redis commands that ran key by key in a consistent bucket.")
        .label({{"command", command}}, count == 0 ? "" : "resp.non_atomic." + command);
  }
}

void resp_warn_if_refusal(const RespSession& session, std::string_view error, std::string_view command) {
  if (std::optional<RespRefusalFound> found = resp_refusal_in(error, command, {}))
    warn_of(session, *std::move(found));
}

void resp_check_reply(const RespSession& session, const RespCall& call, std::string_view reply) {
  if (!reply.starts_with('-') || resp_is_probe(call.arguments)) return;
  // A command that has run as a program keeps only its key.
  std::string_view key =
      call.arguments.size() == 1 ? std::string_view(call.arguments[0]) : std::string_view();
  if (key.empty() && call.command->keys.first > 0)
    key = call.arguments[static_cast<size_t>(call.command->keys.first)];
  std::optional<RespRefusalFound> found = resp_refusal_in(reply, call.command->name, key);
  if (!found) {
    if (const auto misfit = misfit_in(reply, call.command->name))
      log_failed(session, call.command->name, key, *misfit);
    return;
  }
  // A command that the connection answers alone counts its own refusals.
  if (!std::holds_alternative<RespLocal>(call.command->action))
    resp_count_refused(session, found->counted_as, key, found->refusal.cause);
  warn_of(session, *std::move(found));
}

void resp_count_refused(const RespSession& session, std::string_view command, std::string_view subject,
                        std::string_view reason) {
  const RespSettings& settings = session.port.settings;
  if (lacks_login(session) || settings.counts == nullptr) return;
  ++settings.counts->refused[std::string(command)];
  log_failed(session, command, subject, reason);
}

void resp_count_not_atomic(const RespSession& session, std::string_view command) {
  const BucketDescription* bucket = session.known_bucket();
  RespCounts* counts = session.port.settings.counts;
  if (counts != nullptr && bucket != nullptr && bucket->is_consistent())
    ++counts->not_atomic[std::string(command)];
}

}  // namespace ringkv
