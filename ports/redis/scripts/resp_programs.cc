#include "ports/redis/scripts/resp_programs.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <utility>
#include <variant>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/redis/command_table.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_random.h"
#include "ports/redis/scripts/key_calls.h"
#include "ports/redis/scripts/lua_script.h"
#include "ports/redis/scripts/program_codec.h"

namespace ringkv {
namespace {

// Measures for how long a program has held the loop. Waiting for a busy CPU counts, because it delays other
// requests too. But a pause of the process must not use up the budget, so the CPU time bounds the result.
class ProgramTimer {
 public:
  explicit ProgramTimer(const Clock& clock) : clock_(clock) {}

  Duration cost() const {
    const Duration elapsed = clock_.now() - began_;
    if (elapsed < kShortestPause) return elapsed;
    return std::min(elapsed, kSlowdownMax * (clock_.thread_time() - thread_time_before_));
  }

 private:
  static constexpr Duration kShortestPause = std::chrono::milliseconds(1);
  static constexpr int kSlowdownMax = 10;

  const Clock& clock_;
  const Duration thread_time_before_ = clock_.thread_time();
  const Time began_ = clock_.now();
};

ProgramEnd too_busy_for_program() { return {.reply = "", .has_failed = true}; }

// An error is the same in all versions of the protocol.
ProgramEnd refused_program(const Status& why) {
  ProgramEnd end{.has_failed = true};
  RespWriter(end.reply, RespVersion::k2).error(resp_error(why));
  return end;
}

// Returns the row of a command that a port sends as a program, or nullptr.
const RespCommand* command_of_program(const RespArguments& arguments) {
  const RespCommand* command = find_resp_command(arguments[0]);
  if (command == nullptr || !command->takes(arguments)) return nullptr;
  if (std::holds_alternative<RespAtOwner>(command->action)) return command;
  const bool is_script_on_key = command->name == "eval" && arguments[RespScript::kKeyCountPlace] == "1" &&
                                arguments.size() > RespScript::kKeyPlace;
  return is_script_on_key ? command : nullptr;
}

}  // namespace

Status scripts_are_over_budget() {
  return overloaded("scripts have used up their share of this node's time: try again");
}

Status check_script_size(std::string_view source) {
  if (source.size() <= kScriptBytesMax) return {};
  return too_large(
      cat("the script has ", source.size(), " bytes, and the limit is ", human_bytes(kScriptBytesMax)));
}

void RespPrograms::on_nearly_full(std::string_view bucket, std::string_view key, uint32_t percent) {
  if (warnings_ != nullptr) warnings_->on_nearly_full(bucket, key, percent);
}

ProgramEnd RespPrograms::run(std::string_view program, ProgramKey& key) {
  if (budget_.is_turn_over()) return too_busy_for_program();
  const ProgramTimer timer(clock_);
  const std::optional<RespProgram> decoded = decode_resp_program(program);
  const RespCommand* command = decoded ? command_of_program(decoded->arguments) : nullptr;
  if (!decoded || command == nullptr) {
    return refused_program(invalid_argument(
        "the key's owner got a program that is malformed, or that its release does not know"));
  }
  if (std::holds_alternative<RespScript>(command->action)) {
    const NamedKeys keys{{{decoded->arguments[RespScript::kKeyPlace], &key}}, key.now_ms()};
    return run_script(decoded->arguments, decoded->version, keys, {});
  }
  ProgramEnd end;
  RespWriter out(end.reply, decoded->version);
  const RespRandomScope random(random_);
  resp_run_at_owner(*command, decoded->arguments, key, out);
  end.has_failed = end.reply.starts_with('-');
  budget_.charge_turn(timer.cost());
  return end;
}

ProgramEnd RespPrograms::run_script(const RespArguments& arguments, RespVersion version,
                                    const NamedKeys& keys, const RefuseWrite& refuse_write) {
  const std::string& source = arguments[RespScript::kSourcePlace];
  if (const Status status = check_script_size(source); !status.ok()) return refused_program(status);
  const ProgramTimer timer(clock_);
  if (!may_compile(source)) return too_busy_for_program();
  const bool has_credit = budget_.has_credit(clock_.now());
  const size_t key_count = RespScript::key_count(arguments);
  const std::span<const std::string> rest = std::span(arguments).subspan(RespScript::kKeyPlace);
  const ScriptLimits limits = has_credit ? ScriptLimits() : budget_.allowance();
  KeyCalls calls(keys, refuse_write, std::min(limits.memory_bytes, kUpdateBytesMax));
  const RespRandomScope random(random_);
  ScriptEnd ended = run_lua_script({.source = source,
                                    .keys = rest.first(key_count),
                                    .arguments = rest.subspan(key_count),
                                    .version = version,
                                    .seed = random_.next(),
                                    .limits = limits},
                                   calls, clock_);
  budget_.charge(timer.cost(), ended.steps);
  // The port reports the refusal that a script returns, with its client.
  const bool returns_refusal =
      ended.end.reply.starts_with('-') && resp_refusal_in(ended.end.reply, "eval", {});
  if (warnings_ != nullptr && calls.refusal() && !returns_refusal) {
    Refusal caught = calls.refusal()->refusal;
    caught.cause = "the script has caught this error: " + caught.cause;
    warnings_->on_refused(std::move(caught));
  }
  if (ended.has_exceeded_limit && !has_credit) return too_busy_for_program();
  return std::move(ended.end);
}

Result<ScriptMistake> RespPrograms::compile_error(std::string_view source) {
  if (!has_lua()) return ScriptMistake();
  const ProgramTimer timer(clock_);
  if (!may_compile(source)) return scripts_are_over_budget();
  std::string error = lua_compile_error(source, clock_);
  budget_.charge(timer.cost(), 0);
  return error.empty() ? ScriptMistake() : ScriptMistake(std::move(error));
}

bool RespPrograms::may_compile(std::string_view source) {
  return !budget_.is_turn_over() &&
         (budget_.has_credit(clock_.now()) || source.size() <= ScriptBudget::kAllowanceSourceBytes);
}

}  // namespace ringkv
