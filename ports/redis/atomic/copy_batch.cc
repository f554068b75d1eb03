#include "ports/redis/atomic/copy_batch.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "base/text.h"
#include "ports/redis/atomic/key_copy.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_random.h"
#include "ports/redis/scripts/key_calls.h"
#include "ports/redis/scripts/resp_programs.h"
#include "ports/redis/scripts/script_commands.h"

namespace ringkv {
namespace {

// The owners' clocks differ. No value that was read may have expired at the time of the copies.
uint64_t time_of_copies(const std::vector<AtomicBatch::Outcome>& outcomes, const Clock& clock) {
  uint64_t now_ms = outcomes.empty() ? clock.wall_now() / 1000 : outcomes.front().update.now_ms;
  for (const AtomicBatch::Outcome& outcome : outcomes) {
    const std::optional<Value>& value = outcome.update.results.front().value;
    if (value && value->expires_at_ms != 0) now_ms = std::min(now_ms, value->expires_at_ms - 1);
  }
  return now_ms;
}

class CopyBatch final : public AtomicBatch {
 public:
  void add(RespCall call) override { commands_.push_back({std::move(call)}); }

  Result<Entries> first_entries(RespRun& run) override {
    Entries gets;
    for (Command& command : commands_) {
      if (Status status = prepare(command, run); !status.ok()) return status;
      if (command.runs != Runs::kOnCopies) continue;
      command.call.for_each_key([&](size_t place) {
        const std::string& key = command.call.arguments[place];
        if (key_numbers_.try_emplace(key, gets.size()).second) gets.push_back(AtomicEntry::get(key));
      });
    }
    return gets;
  }

  Result<Entries> second_entries(RespRun& run, std::vector<Outcome> outcomes) override {
    const BucketDescription* bucket = run.session().known_bucket();
    const KeyCopy::Times times{time_of_copies(outcomes, run.session().port.node.clock),
                               bucket == nullptr ? 0 : bucket->ttl_ms};
    std::vector<KeyCopy> copies(outcomes.size());
    for (const auto& [key, number] : key_numbers_)
      copies[number] = KeyCopy(key, std::move(outcomes[number].update.results.front().value));
    if (Status status = KeyCopy::open(copies, times, [&] { return run_all(run, copies, times.now_ms); });
        !status.ok())
      return status;
    Entries entries;
    bool writes = false;
    for (const auto& [key, number] : key_numbers_) {
      std::vector<Operation> changes = copies[number].take_changes();
      const EntryOptions options{.if_revision = outcomes[number].revision};
      writes = writes || !changes.empty();
      entries.push_back(changes.empty() ? AtomicEntry::check(std::string(key), options)
                                        : AtomicEntry::update(std::string(key), std::move(changes), options));
    }
    if (!writes) entries.clear();
    return entries;
  }

  Status write_replies(RespRun& run) const override {
    RespWriter out = run.out();
    for (const Command& command : commands_) {
      out.encoded(command.reply);
      resp_check_reply(run.session(), command.call, command.reply);
      if (command.runs == Runs::kAfterWrite)
        std::get<RespLocal>(command.call.command->action)(command.call.arguments, run.session(), out);
      if (Status status = run.check_reply_bytes(); !status.ok()) return status;
    }
    return {};
  }

 private:
  // A command with a mistake gets its error reply before the read.
  enum class Runs : uint8_t { kBeforeRead, kOnCopies, kAfterWrite };
  struct Command {
    RespCall call;
    Runs runs = Runs::kBeforeRead;
    std::string reply = {};
  };

  static Status prepare(Command& command, RespRun& run) {
    RespCall& call = command.call;
    RespWriter out(command.reply, run.session().version);
    if (const auto* local = std::get_if<RespLocal>(&call.command->action)) {
      if ((call.command->flags & kRespRunsFirst) == 0) command.runs = Runs::kAfterWrite;
      if (command.runs == Runs::kBeforeRead) (*local)(call.arguments, run.session(), out);
      return {};
    }
    const bool is_script = std::holds_alternative<RespScript>(call.command->action);
    Result<ScriptMistake> mistake = is_script ? resp_prepare_script(call, run.session()) : ScriptMistake();
    if (!mistake.ok()) return mistake.status();
    ScriptMistake error = *std::move(mistake);
    call.for_each_key([&](size_t place) {
      if (const Status status = check_key(call.arguments[place]); !status.ok()) error = resp_error(status);
    });
    command.runs = error ? Runs::kBeforeRead : Runs::kOnCopies;
    if (error) out.error(*error);
    return run.hold(is_script ? call.arguments[RespScript::kSourcePlace].size() : 0);
  }

  Status run_all(RespRun& run, std::vector<KeyCopy>& copies, uint64_t now_ms) {
    const Clock& clock = run.session().port.node.clock;
    const Time until = clock.now() + ScriptBudget::kTurnMax;
    size_t reply_bytes = 0;
    for (Command& command : commands_) {
      if (command.runs != Runs::kOnCopies) continue;
      if (clock.now() > until)
        return overloaded("the transaction has kept the node busy for too long: split it");
      Result<std::string> reply = reply_of(command.call, run.session(), copies, now_ms);
      if (!reply.ok()) return reply.status();
      command.reply = *std::move(reply);
      reply_bytes += command.reply.size();
      size_t bytes = reply_bytes;
      for (const KeyCopy& copy : copies) bytes += copy.change_bytes();
      if (bytes > kRespReplyBytesMax)
        return too_large(cat("the changes and replies would exceed ", human_bytes(kRespReplyBytesMax)));
    }
    if (reply_bytes <= held_bytes_) return {};
    return run.hold(reply_bytes - std::exchange(held_bytes_, reply_bytes));
  }

  // Fails if the node is too busy for a script.
  Result<std::string> reply_of(const RespCall& call, RespSession& session, std::vector<KeyCopy>& copies,
                               uint64_t now_ms) const {
    const auto copy_of = [&](std::string_view key) { return &copies[key_numbers_.at(key)]; };
    NamedKeys keys{.now_ms = now_ms};
    call.for_each_key(
        [&](size_t place) { keys.by_name[call.arguments[place]] = copy_of(call.arguments[place]); });
    if (!std::holds_alternative<RespScript>(call.command->action)) {
      const RespRandomScope random(session.port.node.random);
      return KeyCalls(keys, {}, kRespReplyBytesMax).call(call.arguments, session.version).encoded;
    }
    for (const auto& key : keys.by_name) copy_of(key.first)->save();
    Result<ProgramEnd> end = resp_run_script_on(keys, *call.command, call.arguments, session);
    if (!end.ok()) return end.status();
    if (end->has_failed) {
      for (const auto& key : keys.by_name) copy_of(key.first)->restore();
    }
    return std::move(end->reply);
  }

  std::vector<Command> commands_;
  std::map<std::string_view, size_t> key_numbers_;  // The names are among the commands' arguments.
  size_t held_bytes_ = 0;                           // of the largest replies that any try has had
};

}  // namespace

std::unique_ptr<AtomicBatch> resp_copy_batch() { return std::make_unique<CopyBatch>(); }

}  // namespace ringkv
