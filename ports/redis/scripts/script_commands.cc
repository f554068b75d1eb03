#include "ports/redis/scripts/script_commands.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "base/check.h"
#include "base/limits.h"
#include "base/requests/partial_read.h"
#include "base/security/missing_role.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/scripts/key_calls.h"
#include "ports/redis/scripts/resp_programs.h"
#include "storage/typed/state_reads.h"

namespace ringkv {
namespace {

constexpr std::string_view kNoSuchScript = "NOSCRIPT No matching script. Please use EVAL.";

// The key as one get has found it. KeyCalls refuses all writes before they come here.
class ScriptSnapshot final : public ProgramKey {
 public:
  explicit ScriptSnapshot(const RespAnswer& answer) : answer_(answer) {}

  OperationResult apply(const Operation& operation) override {
    CHECK(is_read(operation));
    const OperationResult& whole = *answer_.results[0];
    if (!is_partial_read(operation)) return whole;
    if (!state_) state_ = state_to_read(whole.value);
    return read_state(state_, operation);
  }
  uint64_t now_ms() const override { return answer_.now_ms; }
  bool is_in_consistent_bucket() const override { return false; }  // Only writes ask.

 private:
  const RespAnswer& answer_;
  std::optional<TypedState> state_;
};

// Audits the refusal, and returns the text of its error reply.
std::string refuse_script_role(const RespSession& session, Role role, bool is_for_bucket) {
  const std::string& bucket = session.selection.bucket();
  const Status why = missing_role("script", session.caller->principal, role,
                                  is_for_bucket ? std::optional<std::string_view>(bucket) : std::nullopt);
  session.port.node.gatekeeper.report_refusal(*session.caller, "script", is_for_bucket ? bucket : "", why);
  return resp_error(why);
}

// Returns the text of an error reply, or an empty text.
std::string script_role_error(const RespSession& session, Role role, bool is_for_bucket) {
  const Principal& principal = session.caller->principal;
  if (is_for_bucket ? principal.has(role, session.selection.bucket()) : principal.has(role)) return {};
  return refuse_script_role(session, role, is_for_bucket);
}

Result<ScriptMistake> cache_script(const std::string& source, RespPort& port) {
  if (const Status status = check_script_size(source); !status.ok()) return ScriptMistake(resp_error(status));
  std::string digest = ScriptCache::digest_of(source);
  if (port.scripts.find(digest) != nullptr) return ScriptMistake();
  Result<ScriptMistake> mistake = port.settings.programs->compile_error(source);
  if (mistake.ok() && !mistake->has_value()) port.scripts.add(std::move(digest), source);
  return mistake;
}

Result<int64_t> script_key_count(const RespArguments& arguments) {
  Result<int64_t> count = resp_integer_argument(arguments[RespScript::kKeyCountPlace]);
  if (!count.ok()) return count;
  if (*count > static_cast<int64_t>(arguments.size() - RespScript::kKeyPlace))
    return invalid_argument("Number of keys can't be greater than number of args");
  if (*count < 0) return invalid_argument("Number of keys can't be negative");
  return count;
}

void on_script_load(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::string error = script_role_error(session, Role::kRead, /*is_for_bucket=*/false);
  if (!error.empty()) return out.error(error);
  const Result<ScriptMistake> mistake = cache_script(arguments[2], session.port);
  if (!mistake.ok()) return out.error(resp_error(mistake.status()));
  if (const ScriptMistake& text = *mistake) return out.error(*text);
  out.bulk(ScriptCache::digest_of(arguments[2]));
}

void on_script_exists(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::string error = script_role_error(session, Role::kRead, /*is_for_bucket=*/false);
  if (!error.empty()) return out.error(error);
  out.array(arguments.size() - 2);
  for (size_t i = 2; i < arguments.size(); ++i)
    out.integer(session.port.scripts.find(arguments[i]) == nullptr ? 0 : 1);
}

void on_script_flush(const RespArguments& arguments, RespSession& session, RespWriter& out) {
  const std::string error = script_role_error(session, Role::kWrite, /*is_for_bucket=*/false);
  if (!error.empty()) return out.error(error);
  const std::string mode = arguments.size() == 2 ? "sync" : lower_case(resp_shown(arguments[2]));
  if (arguments.size() > 3 || (mode != "sync" && mode != "async"))
    return out.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  session.port.scripts.clear();
  out.ok();
}

// A node reads no command while it runs a script.
void on_script_kill(const RespArguments&, RespSession&, RespWriter& out) {
  out.error("NOTBUSY No scripts in execution right now.");
}

}  // namespace

void resp_cache_script_of(const RespCall& call, RespSession& session) {
  if (std::get<RespScript>(call.command->action).is_by_digest) return;
  if (script_key_count(call.arguments).ok() && session.caller->principal.has(Role::kRead))
    (void)cache_script(call.arguments[RespScript::kSourcePlace], session.port);
}

Result<ScriptMistake> resp_prepare_script(RespCall& call, RespSession& session) {
  const bool is_by_digest = std::get<RespScript>(call.command->action).is_by_digest;
  std::string& source = call.arguments[RespScript::kSourcePlace];
  if (is_by_digest && source.size() != ScriptCache::kDigestBytes) return ScriptMistake(kNoSuchScript);
  if (const Result<int64_t> count = script_key_count(call.arguments); !count.ok())
    return ScriptMistake(resp_error(count.status()));
  const bool has_key = resp_script_has_key(call);
  if (has_key) {
    const Status& selected = session.selection.status();
    const Status status = selected.ok() ? check_key(call.arguments[RespScript::kKeyPlace]) : selected;
    if (!status.ok()) return ScriptMistake(resp_error(status));
  }
  if (std::string error = script_role_error(session, Role::kRead, has_key); !error.empty())
    return ScriptMistake(std::move(error));
  call.arguments[0] = "eval";
  if (!is_by_digest) return cache_script(source, session.port);
  const std::string* cached = session.port.scripts.find(source);
  if (cached == nullptr) return ScriptMistake(kNoSuchScript);
  source = *cached;
  return ScriptMistake();
}

bool resp_script_has_key(const RespCall& call) { return RespScript::key_count(call.arguments) > 0; }

bool resp_script_may_write(const RespCall& call, const RespSession& session) {
  return !std::get<RespScript>(call.command->action).only_reads &&
         session.caller->principal.has(Role::kWrite, session.selection.bucket());
}

Result<ProgramEnd> resp_run_script_on(const NamedKeys& keys, const RespCommand& command,
                                      const RespArguments& arguments, RespSession& session) {
  std::string refusal;  // A script that tries again and again is audited once.
  RefuseWrite refuse_write;
  if (std::get<RespScript>(command.action).only_reads) {
    refuse_write = [] { return "ERR Write commands are not allowed from read-only scripts."; };
  } else if (!keys.by_name.empty() &&
             !session.caller->principal.has(Role::kWrite, session.selection.bucket())) {
    refuse_write = [&] {
      if (refusal.empty()) refusal = refuse_script_role(session, Role::kWrite, /*is_for_bucket=*/true);
      return refusal;
    };
  }
  ProgramEnd end = session.port.settings.programs->run_script(arguments, session.version, keys, refuse_write);
  if (end.reply.empty()) return scripts_are_over_budget();
  return end;
}

void resp_run_script_at_port(const RespCommand& command, const RespAnswer& answer, RespSession& session,
                             RespWriter& out) {
  ScriptSnapshot key(answer);
  NamedKeys keys{.now_ms = answer.now_ms};
  if (!answer.results.empty()) keys.by_name[answer.arguments[RespScript::kKeyPlace]] = &key;
  const Result<ProgramEnd> end = resp_run_script_on(keys, command, answer.arguments, session);
  if (!end.ok()) return out.error(resp_error(end.status()));
  out.encoded(end->reply);
}

RespCommands resp_script_commands() {
  constexpr RespKeyPlaces kNone = kRespNoKey;
  return {
      {"eval", -3, kNone, kRespWrites, RespScript{}, "Run a Lua script"},
      {"evalsha", -3, kNone, kRespWrites, RespScript{.is_by_digest = true},
       "Run a script that this node has cached"},
      {"eval_ro", -3, kNone, kRespReads, RespScript{.only_reads = true}, "Run a Lua script that only reads"},
      {"evalsha_ro", -3, kNone, kRespReads, RespScript{.is_by_digest = true, .only_reads = true},
       "Run a cached script that only reads"},
      {"script", -2, kNone, kRespHasSubcommands, resp_help, "Commands about this node's cache of scripts"},
      {"script|load", 3, kNone, kRespRunsFirst, on_script_load,
       "Cache a script at this node, and get its digest"},
      {"script|exists", -3, kNone, kRespRunsFirst, on_script_exists,
       "Tell which scripts this node has cached"},
      {"script|flush", -2, kNone, kRespRunsFirst, on_script_flush, "Empty this node's cache of scripts"},
      {"script|kill", 2, kNone, kRespNoFlags, on_script_kill, "Do nothing, as every script ends by itself"},
      {"script|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
  };
}

}  // namespace ringkv
