#include "node/doors/resp/atomic/atomic_scope.h"

#include <variant>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "node/doors/resp/resp_errors.h"
#include "ringkv/atomic.h"

namespace ringkv {

void AtomicScope::add_key(const std::string& bucket, const std::string& key) {
  if (is_possible_ && keys_.emplace(bucket, key).second) key_bytes_ += key.size();
  if (keys_.size() > kAtomicEntriesMax) is_possible_ = false;
}

void AtomicScope::add(const RespCall& call, const RespSession& session) {
  for (const std::string& argument : call.arguments) argument_bytes_ += argument.size();
  const bool has_own_job =
      std::holds_alternative<RespMakeJob>(call.command->action) && !resp_needs_copies(call);
  if (has_own_job || argument_bytes_ > kUpdateBytesMax) is_possible_ = false;
  needs_copies_ = needs_copies_ || resp_needs_copies(call);
  const BucketDescription* bucket = session.known_bucket();
  call.for_each_key([&](size_t place) {
    if (bucket != nullptr && bucket->is_consistent()) return add_key(bucket->name, call.arguments[place]);
    is_possible_ = false;
  });
}

bool resp_needs_copies(const RespCall& call) {
  return call.command->across_keys != nullptr || (std::holds_alternative<RespScript>(call.command->action) &&
                                                  RespScript::key_count(call.arguments) > 1);
}

bool resp_is_atomic_write(const RespCall& call, const RespSession& session) {
  const bool may_write_several =
      (call.command->flags & kRespWrites) != 0 && call.command->keys.last < 0 && call.arguments.size() > 2;
  if (!may_write_several && !resp_needs_copies(call)) return false;
  AtomicScope scope;
  scope.add(call, session);
  return scope.is_atomic_write();
}

Status resp_check_key_by_key(const RespCall& call, const RespSettings& settings) {
  if (!resp_needs_copies(call)) return {};
  const RespCommand& command = *call.command;
  if (const auto* refusal = std::get_if<RespRefusal>(&command.action))
    return resp_unsupported(command.name, refusal->reason);
  if (std::holds_alternative<RespScript>(command.action)) {
    return resp_unsupported(command.name, cat("a script can use only one key, or ", kRespAtomicLimits,
                                              ", and it was given ", RespScript::key_count(call.arguments)));
  }
  if (settings.cross_key) return {};
  return resp_unsupported(command.name, cat("it is atomic only on ", kRespAtomicLimits,
                                            "; a node with --resp-cross-key carries it out key by key"));
}

}  // namespace ringkv
