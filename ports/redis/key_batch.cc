#include "ports/redis/key_batch.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "base/requests/partial_read.h"
#include "base/text.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_random.h"
#include "ports/redis/scripts/program_codec.h"
#include "ports/redis/scripts/script_commands.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

size_t memory_of_results(const UpdateOutcome& outcome) {
  size_t bytes = 0;
  for (const OperationResult& result : outcome.results)
    bytes += result_bytes(result) + (result.value ? result.value->entries.size() * sizeof(ValueEntry) : 0);
  return bytes;
}

bool has_partial_reads(const std::vector<Operation>& operations) {
  return std::any_of(operations.begin(), operations.end(), is_partial_read);
}

}  // namespace

Status KeyBatch::start(RespRun& run) {
  if (Status status = plan_all(run); !status.ok()) return status;
  must_get_revision_ = watched_ && (keys_.empty() || !keys_[0].writes);
  return advance(run);
}

Result<AtomicBatch::Entries> KeyBatch::first_entries(RespRun& run) {
  if (Status status = plan_all(run); !status.ok()) return status;
  Entries entries;
  for (Key& key : keys_) {
    AtomicEntry& entry = entries.emplace_back(AtomicEntry::get(std::string(key.name)));
    if (key.writes) {
      entry = AtomicEntry::update(std::string(key.name), std::move(key.operations), {.keep_going = true});
    } else if (has_partial_reads(key.operations)) {
      entry.operations = std::move(key.operations);
    }
  }
  return entries;
}

Result<AtomicBatch::Entries> KeyBatch::second_entries(RespRun&, std::vector<Outcome> outcomes) {
  for (size_t i = 0; i < keys_.size(); ++i)
    keys_[i].outcome = std::make_shared<const UpdateOutcome>(std::move(outcomes[i].update));
  return Entries();
}

Status KeyBatch::plan_all(RespRun& run) {
  arrived_at_ms_ = static_cast<int64_t>(run.session().port.node.clock.wall_now() / 1000);
  const RespRandomScope random(run.session().port.node.random);
  for (Command& command : commands_) {
    const Status mistake = plan(command, run.session());
    // The client will send the whole transaction again, so no part of it may be applied.
    if (mistake.code() == StatusCode::kOverloaded) return mistake;
    if (!mistake.ok()) RespWriter(command.early_reply, run.session().version).error(resp_error(mistake));
    if (script_bytes_ > kValueBytesMax)
      return too_large(cat("the scripts of a transaction have at most ", human_bytes(kValueBytesMax)));
  }
  return script_bytes_ > 0 ? run.hold(script_bytes_) : Status();
}

// A command with a mistake adds no operation.
Status KeyBatch::plan(Command& command, RespSession& session) {
  const RespCommand& row = *command.call.command;
  if (const auto* local = std::get_if<RespLocal>(&row.action)) {
    RespWriter out(command.early_reply, session.version);
    if ((row.flags & kRespRunsFirst) != 0) (*local)(command.call.arguments, session, out);
    return {};
  }
  if (std::holds_alternative<RespScript>(row.action)) return plan_script(command, session);
  if (!session.selection.status().ok()) return session.selection.status();
  if (std::holds_alternative<RespOnKeys>(row.action)) return plan_operations(command);
  return plan_program(command, static_cast<size_t>(row.keys.first), session.version);
}

Status KeyBatch::plan_operations(Command& command) {
  Result<std::vector<KeyOperation>> operations = resp_operations_of(command.call, arrived_at_ms_);
  if (!operations.ok()) return operations.status();
  const RespOnKeys::Reads reads = std::get<RespOnKeys>(command.call.command->action).reads;
  for (KeyOperation& planned : *operations)
    add_operation(command, std::move(planned), reads != RespOnKeys::Reads::kExistence);
  return {};
}

Status KeyBatch::plan_script(Command& command, RespSession& session) {
  RespCall& call = command.call;
  const Result<ScriptMistake> mistake = resp_prepare_script(call, session);
  if (!mistake.ok()) return mistake.status();
  if (const ScriptMistake& error = *mistake) {
    RespWriter(command.early_reply, session.version).error(*error);
    return {};
  }
  if (std::get<RespScript>(call.command->action).is_by_digest)
    script_bytes_ += call.arguments[RespScript::kSourcePlace].size();
  if (!resp_script_has_key(call)) return {};
  if (resp_script_may_write(call, session))
    return plan_program(command, RespScript::kKeyPlace, session.version);
  add_operation(command, {call.arguments[RespScript::kKeyPlace], Operation::read()}, true);
  return {};
}

Status KeyBatch::plan_program(Command& command, size_t key_place, RespVersion version) {
  RespArguments& arguments = command.call.arguments;
  if (Status status = check_key(arguments[key_place]); !status.ok()) return status;
  Operation operation{.kind = kProgramOperation, .value = encode_resp_program(arguments, version)};
  if (Status status = check_value(arguments[key_place], operation.value.size()); !status.ok()) return status;
  arguments = {std::move(arguments[key_place])};  // The others need not be held twice.
  command.is_program = true;
  add_operation(command, {arguments[0], std::move(operation)}, true);
  return {};
}

void KeyBatch::add_operation(Command& command, KeyOperation&& planned, bool needs_value) {
  const size_t number = find_or_add_key(planned.key);
  Key& key = keys_[number];
  key.needs_value = key.needs_value || needs_value;
  const bool reads = is_read(planned.operation);
  const bool reads_whole = planned.operation.kind == Operation::Kind::kRead;
  if (reads_whole && key.whole_read) return command.places.push_back({number, *key.whole_read});
  if (reads && !key.operations.empty() && key.operations.back() == planned.operation)
    return command.places.push_back({number, key.operations.size() - 1});
  command.places.push_back({number, key.operations.size()});
  if (reads_whole) key.whole_read = key.operations.size();
  if (!reads) key.whole_read.reset();
  key.writes = key.writes || !reads;
  key.operations.push_back(std::move(planned.operation));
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
    run.submit(keys_.size(), {ClientGet{.bucket = watched_->bucket, .key = watched_->key, .values = false},
                              kRequestTimeoutDefault});
    return {};
  }
  if (watched_) run.out().array(commands_.size());
  return write_replies(run);
}

Status KeyBatch::write_replies(RespRun& run) const {
  for (const Command& command : commands_) {
    const size_t before = run.reply().size();
    reply(command, run);
    resp_check_reply(run.session(), command.call, run.reply().substr(before));
    if (Status status = run.check_reply_bytes(); !status.ok()) return status;
  }
  return {};
}

void KeyBatch::submit(RespRun& run, size_t tag) {
  const Key& key = keys_[tag];
  const std::string& bucket = run.session().selection.bucket();
  if (key.writes) {
    const std::optional<uint64_t> revision = watched_ ? std::optional(watched_->revision) : std::nullopt;
    return run.update(tag, bucket, key.name, key.operations, true, revision);
  }
  if (key.needs_value) return run.read(tag, key.name, key.operations);
  run.submit(tag, {ClientGet{.bucket = bucket, .key = std::string(key.name), .values = false},
                   kRequestTimeoutDefault});
}

// Only the revision 0 can come back. The key may then have existed while the commands read it.
bool KeyBatch::has_changed(const ExistsAnswer& got) const {
  if (got.revision != watched_->revision) return true;
  return watched_->revision == 0 && !keys_.empty() && keys_[0].outcome->results[0].value;
}

Status KeyBatch::on_reply(RespRun& run, size_t tag, const ClientReply& reply) {
  const bool is_revision = tag == keys_.size() && reply.status.ok();
  if (is_revision ? has_changed(std::get<ExistsAnswer>(reply.body))
                  : reply.status.code() == StatusCode::kConditionFailed) {
    run.out().null_array();
    return {};
  }
  if (!reply.status.ok()) return reply.status;
  if (is_revision) return advance(run);
  Key& key = keys_[tag];
  if (const auto* exists = std::get_if<ExistsAnswer>(&reply.body)) {
    RespPort::Totals& totals = run.session().port.totals;
    ++(exists->found ? totals.hits : totals.misses);
  }
  if (Status status = take_outcome(key, reply); !status.ok()) return status;
  // The last result is used at once, and need not be counted.
  if (run.unanswered() > 0 || submitted_ < keys_.size() || must_get_revision_) {
    if (Status status = run.hold(memory_of_results(*key.outcome)); !status.ok()) return status;
  }
  return advance(run);
}

Status KeyBatch::take_outcome(Key& key, const ClientReply& reply) const {
  if (key.writes) {
    Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
    if (!outcome.ok()) return outcome.status();
    key.outcome = std::make_shared<const UpdateOutcome>(*std::move(outcome));
  } else if (key.needs_value) {
    key.outcome = std::get<ExistsAnswer>(reply.body).read;
  } else {
    const bool found = std::get<ExistsAnswer>(reply.body).found;
    key.outcome = std::make_shared<const UpdateOutcome>(
        UpdateOutcome{.results = {{.value = found ? std::optional(Value()) : std::nullopt}}});
  }
  if (key.outcome->results.size() == key.operations.size()) return {};
  return corruption("the node sent a wrong number of results");
}

void KeyBatch::reply(const Command& command, RespRun& run) const {
  RespWriter out = run.out();
  if (!command.early_reply.empty()) return out.encoded(command.early_reply);
  const RespCommand& row = *command.call.command;
  if (const auto* local = std::get_if<RespLocal>(&row.action))
    return (*local)(command.call.arguments, run.session(), out);
  std::vector<const OperationResult*> results;
  auto now_ms = static_cast<uint64_t>(arrived_at_ms_);
  for (const Place& place : command.places) {
    const Key& key = keys_[place.key];
    if (results.empty()) now_ms = key.outcome->now_ms;
    results.push_back(&key.outcome->results[place.operation]);
  }
  const RespAnswer answer{command.call.arguments, results, arrived_at_ms_, now_ms};
  if (command.is_program) {
    if (answer.value() != nullptr) return out.encoded(answer.value()->bytes);
    return out.error(resp_error(corruption("the node sent no reply for the command")));
  }
  if (std::holds_alternative<RespScript>(row.action))
    return resp_run_script_at_port(row, answer, run.session(), out);
  const RespRandomScope random(run.session().port.node.random);
  resp_write_answer(row, answer, out);
}

}  // namespace ringkv
