#include "node/doors/resp/key_batch.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "base/requests/revision_context.h"
#include "node/doors/resp/resp_errors.h"

namespace ringkv {
namespace {

OperationFault fault_of(const OperationResult& result, RespOnKeys::Reads reads) {
  using Reads = RespOnKeys::Reads;
  if (!result.value || reads == Reads::kAnyValue || reads == Reads::kExistence) return result.fault;
  const ValueType wanted = reads == Reads::kString ? ValueType::kString
                           : reads == Reads::kHash ? ValueType::kHash
                                                   : ValueType::kSet;
  return result.value->type == wanted ? result.fault : OperationFault::kWrongType;
}

size_t memory_of_entries(const UpdateOutcome& outcome) {
  size_t bytes = 0;
  for (const OperationResult& result : outcome.results)
    bytes += result.value ? result.value->entries.size() * sizeof(ValueEntry) : 0;
  return bytes;
}

}  // namespace

Status KeyBatch::start(RespRun& run) {
  arrived_at_ms_ = static_cast<int64_t>(run.session().port.node.clock.wall_now() / 1000);
  const Status& selected = run.session().selection.status();
  for (Command& command : commands_) {
    if (const auto* action = std::get_if<RespOnKeys>(&command.call.command->action))
      command.mistake = selected.ok() ? plan(command, *action) : selected;
  }
  must_get_revision_ = watched_ && (keys_.empty() || !keys_[0].writes);
  return advance(run);
}

// A command with a mistake at any of its keys adds no operation.
Status KeyBatch::plan(Command& command, const RespOnKeys& action) {
  RespArguments& arguments = command.call.arguments;
  std::vector<std::pair<std::string_view, Operation>> planned;
  Status mistake;
  command.call.for_each_key([&](size_t place) {
    if (!mistake.ok()) return;
    Result<Operation> operation = action.operation({arguments, place, arrived_at_ms_});
    mistake = operation.ok() ? check_key(arguments[place]) : operation.status();
    if (mistake.ok()) mistake = check_value(arguments[place], operation->value.size());
    if (mistake.ok()) planned.emplace_back(arguments[place], *std::move(operation));
  });
  if (!mistake.ok()) return mistake;
  for (auto& [name, operation] : planned) {
    const size_t number = find_or_add_key(name);
    Key& key = keys_[number];
    command.places.push_back({number, key.operations.size()});
    key.writes = key.writes || operation.kind != Operation::Kind::kRead;
    key.needs_value = key.needs_value || action.reads != RespOnKeys::Reads::kExistence;
    key.operations.push_back(std::move(operation));
  }
  return {};
}

size_t KeyBatch::find_or_add_key(std::string_view name) {
  const bool is_first = keys_.empty() || keys_[0].name == name;
  const size_t number = is_first ? 0 : key_numbers_.try_emplace(name, keys_.size()).first->second;
  if (number == keys_.size()) keys_.push_back({name});
  return number;
}

Status KeyBatch::advance(RespRun& run) {
  while (submitted_ < keys_.size() && run.unanswered() < kRespRequestsAtOnceMax) submit(run, submitted_++);
  if (run.unanswered() > 0) return {};
  if (std::exchange(must_get_revision_, false)) {
    run.submit(keys_.size(),
               {ClientGet{.bucket = watched_->bucket, .key = watched_->key}, kRequestTimeoutDefault});
    return {};
  }
  if (watched_) run.out().array(commands_.size());
  for (const Command& command : commands_) {
    reply(command, run);
    if (Status status = run.check_reply_bytes(); !status.ok()) return status;
  }
  return {};
}

void KeyBatch::submit(RespRun& run, size_t tag) {
  const Key& key = keys_[tag];
  const std::string& bucket = run.session().selection.bucket();
  if (key.writes)
    return run.update(tag, bucket, key.name, key.operations, true,
                      watched_ ? std::optional(watched_->revision) : std::nullopt);
  if (key.needs_value) return run.read(tag, key.name);
  run.submit(tag, {ClientGet{.bucket = bucket, .key = std::string(key.name), .values = false},
                   kRequestTimeoutDefault});
}

// Only the revision 0 can come back. The key may then have existed while the commands read it.
bool KeyBatch::has_changed(const GetResult& got) const {
  if (revision_in(got.context.bytes()) != watched_->revision) return true;
  return watched_->revision == 0 && !keys_.empty() && keys_[0].outcome.results[0].number != 0;
}

Status KeyBatch::on_reply(RespRun& run, size_t tag, const ClientReply& reply) {
  const bool is_revision = tag == keys_.size() && reply.status.ok();
  if (is_revision ? has_changed(std::get<GetResult>(reply.body))
                  : reply.status.code() == StatusCode::kConditionFailed) {
    run.out().null_array();
    return {};
  }
  if (!reply.status.ok()) return reply.status;
  if (is_revision) return advance(run);
  Key& key = keys_[tag];
  if (!key.writes && !key.needs_value) {
    key.outcome.results.push_back({.number = std::get<ExistsAnswer>(reply.body).found ? 1 : 0});
    return advance(run);
  }
  Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
  if (!outcome.ok()) return outcome.status();
  if (outcome->results.size() != (key.writes ? key.operations.size() : 1))
    return corruption("the node sent a wrong number of results");
  key.outcome = *std::move(outcome);
  // The last result is used at once, and need not be counted.
  if (run.unanswered() > 0 || submitted_ < keys_.size() || must_get_revision_) {
    if (Status status = run.hold(reply.outcome.size() + memory_of_entries(key.outcome)); !status.ok())
      return status;
  }
  return advance(run);
}

void KeyBatch::reply(const Command& command, RespRun& run) const {
  RespWriter out = run.out();
  const RespCommand& row = *command.call.command;
  if (const auto* local = std::get_if<RespLocal>(&row.action))
    return (*local)(command.call.arguments, run.session(), out);
  if (!command.mistake.ok()) return out.error(resp_error(command.mistake));
  const auto& action = std::get<RespOnKeys>(row.action);
  std::vector<const OperationResult*> results;
  for (const Place& place : command.places) {
    const Key& key = keys_[place.key];
    const OperationResult& result = key.outcome.results[key.writes ? place.operation : 0];
    if (const OperationFault fault = fault_of(result, action.reads); fault != OperationFault::kNone)
      return out.error(resp_error(fault, row.name));
    results.push_back(&result);
  }
  action.reply({command.call.arguments, results, arrived_at_ms_, keys_[command.places[0].key].outcome.now_ms},
               out);
}

}  // namespace ringkv
