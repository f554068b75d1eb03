#include "ports/redis/atomic/atomic_scope.h"

#include <variant>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/atomic.h"

namespace ringkv {
namespace {

bool must_be_atomic(const RespCall& call, const RespSession& session) {
  if ((call.command->flags & kRespAtomicOrRefused) == 0) return false;
  const BucketDescription* bucket = session.known_bucket();
  if (bucket == nullptr || !bucket->is_consistent()) return false;
  bool has_several_keys = false;
  call.for_each_key([&](size_t place) {
    has_several_keys = has_several_keys || call.arguments[place] != call.arguments[1];
  });
  return has_several_keys;
}

}  // namespace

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
  const bool may_use_several = (call.command->flags & (kRespWrites | kRespAtomicOrRefused)) != 0 &&
                               call.command->keys.last < 0 && call.arguments.size() > 2;
  if (!may_use_several && !resp_needs_copies(call)) return false;
  AtomicScope scope;
  scope.add(call, session);
  return scope.is_atomic_write();
}

Status resp_check_key_by_key(const RespCall& call, const RespSession& session) {
  if (!resp_needs_copies(call) && !must_be_atomic(call, session)) return {};
  const RespCommand& command = *call.command;
  if (const auto* refusal = std::get_if<RespRefusal>(&command.action))
    return resp_unsupported(command.name, refusal->reason);
  if (std::holds_alternative<RespScript>(command.action)) {
    return resp_unsupported(command.name, cat("a script can use only one key, or ", kRespAtomicLimits,
                                              ", and it was given ", RespScript::key_count(call.arguments)));
  }
  if (session.port.settings.cross_key) return {};
  return resp_unsupported(command.name, cat("it is atomic only on ", kRespAtomicLimits,
                                            "; a node with --resp-cross-key carries it out key by key"));
}

}  // namespace ringkv
