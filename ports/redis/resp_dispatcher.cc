#include "ports/redis/resp_dispatcher.h"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>
#include <variant>

#include "base/environment/listeners.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "ports/redis/atomic/atomic_job.h"
#include "ports/redis/atomic/atomic_scope.h"
#include "ports/redis/command_table.h"
#include "ports/redis/missing_databases.h"
#include "ports/redis/read_at_once.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_refusals.h"
#include "ports/redis/scripts/script_commands.h"

namespace ringkv {
namespace {

// A web page can make a browser send an HTTP request whose body holds commands.
bool is_from_browser(std::string_view name) {
  const std::string word = lower_case(resp_shown(name));
  return word == "post" || word == "host:";
}

bool sets_name_of_bucket(const RespCommand& command, const RespArguments& arguments) {
  if (command.name != "hello" && command.name != "client|setname") return false;
  return std::adjacent_find(arguments.begin(), arguments.end(),
                            [](const std::string& word, const std::string& next) {
                              return bucket_of_client_name(next) && lower_case(word) == "setname";
                            }) != arguments.end();
}

std::unique_ptr<RespJob> atomic_job_of(RespCall call, const RespSession& session) {
  AtomicCalls work{.refusal = resp_check_key_by_key(call, session)};
  work.calls.push_back(std::move(call));
  work.key_by_key = [&session](std::vector<RespCall> calls) {
    return resp_job_of(std::move(calls.front()), session.selection);
  };
  return resp_atomic_job(std::move(work));
}

RespTask task_of(RespCall call, const RespSession& session, bool is_atomic) {
  RespTask task{.argument_bytes = resp_memory_of(call.arguments),
                .may_write = (call.command->flags & kRespWrites) != 0};
  // A task without keys holds back the later commands.
  if ((call.command->flags & kRespChangesWatch) == 0) {
    call.for_each_key(
        [&](size_t place) { task.keys.push_back(std::hash<std::string>()(call.arguments[place])); });
  }
  if (task.may_write && !is_atomic &&
      std::adjacent_find(task.keys.begin(), task.keys.end(), std::not_equal_to()) != task.keys.end())
    resp_count_not_atomic(session, call.command->name);
  // GETEX may only read, and a read can be postponed behind the next command.
  task.is_joinable = task.may_write && !is_atomic && task.keys.size() == 1 && call.command->name != "getex" &&
                     std::holds_alternative<RespOnKeys>(call.command->action);
  task.job =
      is_atomic ? atomic_job_of(std::move(call), session) : resp_job_of(std::move(call), session.selection);
  return task;
}

}  // namespace

RespTask RespDispatcher::dispatch(RespArguments arguments, bool is_first) {
  const Result<const RespCommand*> found = resp_command_of(arguments);
  if (!found.ok()) {
    if (is_from_browser(arguments[0])) return {.then = RespTask::Then::kIsBrowser};
    if (!transaction_ && resp_is_probe(arguments)) return error_task(resp_error(found.status()));
    std::string name(resp_shown(arguments[0]));
    if (arguments.size() > 1 && find_resp_command(name) != nullptr)
      name += cat(" ", resp_shown(arguments[1]));
    resp_count_refused(session_, kRespUnknownCommand, without_tokens(name));
    return refuse(nullptr, resp_error(found.status()));
  }
  const RespCommand& command = **found;
  if (!command.takes(arguments)) return refuse(&command, resp_error(resp_wrong_arity(command.name)));
  std::optional<RespTask> refusal = refuse_in_this_state(command, arguments);
  if (!refusal && (command.flags & kRespChangesWatch) != 0) refusal = refuse_watch(command);
  if (refusal) {
    // A client that pipelines has sent its EXEC before it sees this error.
    if (command.name == "watch" && !transaction_) session_.watch.on_failed(std::span(arguments).subspan(1));
    return *std::move(refusal);
  }
  if (command.is_refused()) {
    const std::string error =
        resp_error(resp_unsupported(command.name, std::get<RespRefusal>(command.action).reason));
    return !transaction_ && resp_is_probe(arguments) ? error_task(error) : refuse(&command, error);
  }
  if ((command.flags & kRespNeedsConsistent) != 0 &&
      (is_in_other_than_consistent_bucket() || would_create_database()))
    return refuse(&command, resp_error(resp_needs_consistent_bucket(command.name)));
  if (const auto* action = std::get_if<RespControl>(&command.action)) return control(*action);
  if (transaction_ && command.name == "reset") transaction_.reset();
  RespCall call{&command, std::move(arguments)};
  if (transaction_) return queue(std::move(call));
  if (RespTask task; is_first && resp_read_at_once(call, session_, task.reply)) return task;
  const bool is_atomic = resp_is_atomic_write(call, session_);
  if (!is_atomic) {
    if (const Status status = resp_check_key_by_key(call, session_); !status.ok())
      return refuse(&command,
                    resp_error(session_.selection.status().ok() ? status : session_.selection.status()));
  }
  // The command may have to wait for its key, while a later EVALSHA on another key starts.
  if (std::holds_alternative<RespScript>(command.action)) resp_cache_script_of(call, session_);
  return task_of(std::move(call), session_, is_atomic);
}

size_t RespDispatcher::held_bytes() const {
  size_t bytes = transaction_ ? transaction_->held_bytes() : 0;
  for (const RespWatchedKey& watched : session_.watch.watched) bytes += watched.key.size();
  return bytes;
}

std::optional<RespTask> RespDispatcher::refuse_in_this_state(const RespCommand& command,
                                                             const RespArguments& arguments) {
  const bool names_bucket = sets_name_of_bucket(command, arguments);
  if ((command.flags & kRespBeforeLogin) == 0) {
    if (std::optional<RespTask> refusal = refuse_without_login(command)) {
      // Clients ignore this error, and must not go on in another bucket.
      if (names_bucket && !session_.caller) session_.selection.on_client_name(arguments[2]);
      return refusal;
    }
  }
  const bool subscribes = (command.flags & kRespSubscribes) != 0;
  if (transaction_ && (subscribes || names_bucket)) {
    transaction_->abort();
    return error_task("ERR Command not allowed inside a transaction", names_bucket);
  }
  if (!session_.only_listens() || subscribes || command.name == "ping" || command.name == "quit" ||
      command.name == "reset")
    return std::nullopt;
  return error_task(
      cat("ERR Can't execute '", command.name,
          "': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"),
      names_bucket || (command.flags & kRespSelects) != 0);
}

// A connection that sends no AUTH logs in without a token at its first command, if the cluster allows that.
std::optional<RespTask> RespDispatcher::refuse_without_login(const RespCommand& command) {
  const Gatekeeper& gatekeeper = session_.port.node.gatekeeper;
  if (session_.caller) {
    const Status login = gatekeeper.check(*session_.caller);
    if (login.ok()) return std::nullopt;
    RespTask task = error_task(cat("NOAUTH the login has ended: ", login.message()));
    task.then = RespTask::Then::kLoggedOut;
    return task;
  }
  Result<Caller> caller = gatekeeper.log_in(session_.remote, kRespListener.id, "");
  if (caller.ok()) {
    session_.caller = *std::move(caller);
    return std::nullopt;
  }
  if (caller.status().code() != StatusCode::kForbidden) return refuse(&command, resp_error(caller.status()));
  if (session_.remote.identity.encrypted) return refuse(&command, "NOAUTH Authentication required.");
  return refuse(&command, cat("NOAUTH ", caller.status().message()));
}

// A connection that has brought a watch into another bucket can still end it. As in Redis, a WATCH inside a
// transaction doesn't abort it.
std::optional<RespTask> RespDispatcher::refuse_watch(const RespCommand& command) {
  const bool is_watch = command.name == "watch";
  const bool has_watch = is_watch ? !session_.watch.watched.empty() : !session_.watch.is_empty();
  if (!has_watch && is_in_other_than_consistent_bucket())
    return refuse(&command, resp_error(resp_needs_consistent_bucket(command.name)));
  if (!is_watch) return std::nullopt;
  if (transaction_) return error_task("ERR WATCH inside MULTI is not allowed");
  if (!session_.selection.status().ok()) return error_task(resp_error(session_.selection.status()));
  return std::nullopt;
}

// Returns false if the bucket of the next command isn't known yet.
bool RespDispatcher::is_in_other_than_consistent_bucket() const {
  return session_.selection.status().ok() && !(transaction_ && transaction_->has_select()) &&
         is_known_to_refuse_conditions(session_.port.settings.ring, session_.selection.bucket());
}

// The bucket that a write creates is never consistent.
bool RespDispatcher::would_create_database() const {
  return session_.selection.status().ok() && !(transaction_ && transaction_->has_select()) &&
         resp_may_create_database(session_, session_.selection.bucket());
}

RespTask RespDispatcher::control(RespControl control) {
  switch (control) {
    case RespControl::kMulti:
      if (transaction_) return error_task("ERR MULTI calls can not be nested");
      transaction_.emplace(session_);
      break;
    case RespControl::kDiscard:
      if (!transaction_) return error_task("ERR DISCARD without MULTI");
      end_transaction();
      break;
    case RespControl::kExec:
      return exec();
    case RespControl::kQuit:
      return {.reply = "+OK\r\n", .then = RespTask::Then::kClose};
  }
  return {.reply = "+OK\r\n"};
}

RespTask RespDispatcher::exec() {
  if (!transaction_) return error_task("ERR EXEC without MULTI");
  if (transaction_->is_aborted())
    return fail_exec("EXECABORT Transaction discarded because of previous errors.");
  if (session_.watch.has_failed) {
    constexpr std::string_view kRemedy = " Use a consistent bucket, or send the transaction without WATCH.";
    return fail_exec(cat("EXECABORT Transaction discarded because a WATCH has failed.",
                         is_in_other_than_consistent_bucket() ? kRemedy : ""));
  }
  RespTask task;
  task.job = transaction_->take_job();
  task.argument_bytes = held_bytes();
  task.may_write = true;
  end_transaction();
  return task;
}

void RespDispatcher::end_transaction() {
  transaction_.reset();
  session_.watch = {};
}

RespTask RespDispatcher::queue(RespCall call) {
  const RespCommand* command = call.command;
  if ((command->flags & kRespBeforeLogin) != 0)
    return refuse(command, "ERR Command not allowed inside a transaction");
  const Status status = transaction_->queue(std::move(call));
  if (!status.ok()) return refuse(command, resp_error(status));
  return {.reply = "+QUEUED\r\n"};
}

// A refused command aborts the open transaction. A refused EXEC also ends it.
RespTask RespDispatcher::refuse(const RespCommand* command, std::string_view error) {
  if (command != nullptr) resp_count_refused(session_, command->name, {}, without_tokens(std::string(error)));
  resp_warn_if_refusal(session_, error, command == nullptr ? "" : command->name);
  if (command == nullptr || command->name != "exec") {
    if (transaction_) transaction_->abort();
    return error_task(error, command != nullptr && (command->flags & kRespSelects) != 0);
  }
  constexpr std::string_view kGeneralCode = "ERR ";
  if (error.starts_with(kGeneralCode)) error.remove_prefix(kGeneralCode.size());
  return fail_exec(cat("EXECABORT Transaction discarded because of: ", error));
}

RespTask RespDispatcher::fail_exec(std::string_view error) {
  const bool fails_select = transaction_ && transaction_->has_select();
  end_transaction();
  return error_task(error, fails_select);
}

RespTask RespDispatcher::error_task(std::string_view error, bool fails_select) const {
  RespTask task;
  if (fails_select) {
    task.job = resp_error_job(std::string(error), /*fails_select=*/true);
  } else {
    RespWriter(task.reply, session_.version).error(error);
  }
  return task;
}

}  // namespace ringkv
