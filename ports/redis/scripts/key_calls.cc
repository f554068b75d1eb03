#include "ports/redis/scripts/key_calls.h"

#include <cstddef>
#include <limits>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/command_table.h"
#include "ports/redis/key_operations.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

constexpr uint64_t kStepsOfKeyCall = 50;
constexpr uint64_t kStepsOfCopiedEntry = 4;
constexpr uint64_t kStepsOfWrittenEntry = 20;
constexpr uint64_t kCopiedBytesPerStep = 64;
// A reply may look at all entries, even if they need not be copied.
constexpr uint64_t kKeptEntriesPerStep = 16;

uint64_t steps_to_copy(const std::string& bytes, const std::vector<ValueEntry>& entries,
                       uint64_t steps_of_entry) {
  size_t size = bytes.size();
  for (const ValueEntry& entry : entries) size += entry.name.size() + entry.value.size();
  return size / kCopiedBytesPerStep + entries.size() * steps_of_entry;
}

}  // namespace

void resp_run_at_owner(const RespCommand& command, const RespArguments& arguments, ProgramKey& key,
                       RespWriter& out) {
  if ((command.flags & kRespNeedsConsistent) != 0 && !key.is_in_consistent_bucket())
    return out.error(resp_error(resp_needs_consistent_bucket(command.name)));
  std::get<RespAtOwner>(command.action)(arguments, key, out);
}

KeyCalls::KeyCalls(const NamedKeys& keys, const RefuseWrite& refuse_write, size_t reply_bytes_max)
    : now_ms_(keys.now_ms), refuse_write_(refuse_write), reply_bytes_max_(reply_bytes_max) {
  for (const auto& [name, key] : keys.by_name) keys_.try_emplace(name, *key, steps_);
}

ScriptCommands::Reply KeyCalls::call(RespArguments arguments, RespVersion version) {
  steps_ = kStepsOfKeyCall;
  Reply reply;
  RespWriter out(reply.encoded, version);
  out.set_bytes_max(reply_bytes_max_);
  Status status = run(std::move(arguments), out);
  reply.steps = steps_ + reply.encoded.size() / kCopiedBytesPerStep;
  if (out.is_full()) {
    status = too_large(cat("the reply of a command has at most ", human_bytes(reply_bytes_max_)));
    reply.steps = std::numeric_limits<uint64_t>::max();  // No pcall may repeat that work.
  }
  if (!status.ok()) {
    reply.encoded.clear();
    out.error(resp_error(status));
  }
  if (!refusal_ && reply.encoded.starts_with('-')) refusal_ = resp_refusal_in(reply.encoded, "eval", {});
  return reply;
}

Status KeyCalls::run(RespArguments arguments, RespWriter& out) {
  const Result<const RespCommand*> found = resp_command_of(arguments);
  if (!found.ok()) return invalid_argument("Unknown Redis command called from script");
  const RespCommand& command = **found;
  if (!command.takes(arguments))
    return invalid_argument("Wrong number of args calling Redis command from script");
  if (command.is_refused())
    return resp_unsupported(command.name, std::get<RespRefusal>(command.action).reason);
  RespCall call{&command, std::move(arguments)};
  const bool is_at_owner = std::holds_alternative<RespAtOwner>(command.action);
  const bool is_on_keys = std::holds_alternative<RespOnKeys>(command.action);
  if (!is_at_owner && !is_on_keys && command.across_keys == nullptr) return run_without_key(call, out);
  if ((command.flags & kRespWrites) != 0 && refuse_write_) {
    out.error(refuse_write_());
    return {};
  }
  const std::string* other = nullptr;
  std::vector<ProgramKey*> keys;
  call.for_each_key([&](size_t place) {
    const auto found = keys_.find(call.arguments[place]);
    if (found != keys_.end()) return keys.push_back(&found->second);
    other = &call.arguments[place];
  });
  if (other != nullptr)
    return invalid_argument(
        cat("a script can use only the keys in KEYS, but it has used ", display_key(*other)));
  if (is_on_keys) return run_operations(call, out);
  if (is_at_owner) {
    resp_run_at_owner(command, call.arguments, *keys.front(), out);
    return {};
  }
  if (!keys.front()->is_in_consistent_bucket()) return resp_unsupported(command.name, kRespOnlyAtomic.reason);
  command.across_keys(call.arguments, keys, out);
  return {};
}

Status KeyCalls::run_without_key(const RespCall& call, RespWriter& out) const {
  const std::string_view name = call.command->name;
  if (name == "time") {
    out.array(2);
    out.bulk(std::to_string(now_ms_ / 1000));
    out.bulk(std::to_string(now_ms_ % 1000 * 1000));
    return {};
  }
  if (name != "ping" && name != "echo")
    return invalid_argument("This Redis command is not allowed from script");
  if (call.arguments.size() > 2) return resp_wrong_arity(name);
  if (call.arguments.size() == 2) {
    out.bulk(call.arguments[1]);
  } else {
    out.simple("PONG");
  }
  return {};
}

// The operations of one command either all read or all write.
Status KeyCalls::run_operations(RespCall& call, RespWriter& out) {
  const auto asked_at_ms = static_cast<int64_t>(now_ms_);
  const Result<std::vector<KeyOperation>> operations = resp_operations_of(call, asked_at_ms);
  if (!operations.ok()) return operations.status();
  std::vector<OperationResult> written;
  written.reserve(operations->size());
  std::vector<const OperationResult*> results;
  for (const KeyOperation& planned : *operations) {
    const bool reads = planned.operation.kind == Operation::Kind::kRead;
    CountedKey& key = keys_.at(planned.key);
    results.push_back(reads ? &key.read() : &written.emplace_back(key.apply(planned.operation)));
  }
  resp_write_answer(*call.command, {call.arguments, results, asked_at_ms, now_ms_}, out);
  return {};
}

const OperationResult& KeyCalls::CountedKey::read() {
  // The first read is free, because a plain command would make it too.
  if (!std::exchange(has_read_, true)) return read_.emplace(key_.apply(Operation::read()));
  if (!read_) return read_.emplace(apply(Operation::read()));
  if (read_->value) steps_ += read_->value->entries.size() / kKeptEntriesPerStep;
  return *read_;
}

OperationResult KeyCalls::CountedKey::apply(const Operation& operation) {
  if (!is_read(operation)) read_.reset();
  OperationResult result = key_.apply(operation);
  steps_ += 1 + steps_to_copy(operation.value, operation.entries, kStepsOfWrittenEntry);
  if (result.value) steps_ += steps_to_copy(result.value->bytes, result.value->entries, kStepsOfCopiedEntry);
  return result;
}

}  // namespace ringkv
