#include "node/doors/resp/resp_counts.h"

#include "node/doors/resp/resp_session.h"
#include "node/slow/request_note.h"
#include "node/slow/slow_log.h"

namespace ringkv {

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

void resp_count_refused(const RespSession& session, std::string_view command, std::string_view subject) {
  const RespSettings& settings = session.port.settings;
  const bool lacks_login = !session.caller && session.port.node.gatekeeper.mode() == TlsMode::kRequired;
  if (lacks_login || settings.counts == nullptr) return;
  ++settings.counts->refused[std::string(command)];
  RequestNote note;
  note.set(session.caller.value_or(anonymous_caller(session.remote.address, kRespListener.id)), command,
           session.selection.bucket(), subject);
  settings.slow_log->add(note.finished_with(invalid_argument("")));
}

void resp_count_not_atomic(const RespSession& session, std::string_view command) {
  const BucketDescription* bucket = session.known_bucket();
  RespCounts* counts = session.port.settings.counts;
  if (counts != nullptr && bucket != nullptr && bucket->is_consistent())
    ++counts->not_atomic[std::string(command)];
}

}  // namespace ringkv
