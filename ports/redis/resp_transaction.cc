#include "ports/redis/resp_transaction.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <variant>

#include "base/text.h"
#include "ports/redis/atomic/atomic_job.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/key_batch.h"
#include "ports/redis/resp_counts.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

bool has_own_job(const RespCall& call) { return std::holds_alternative<RespMakeJob>(call.command->action); }

bool is_select(const RespCall& call) { return (call.command->flags & kRespSelects) != 0; }

class ErrorJob final : public RespJob {
 public:
  ErrorJob(std::string error, bool fails_select) : error_(std::move(error)), fails_select_(fails_select) {}

  Status start(RespRun& run) override {
    if (fails_select_) run.session().selection.on_select_failed();
    run.out().error(error_);
    return {};
  }
  Status on_reply(RespRun&, size_t, const ClientReply&) override { return {}; }

 private:
  const std::string error_;
  const bool fails_select_;
};

// All commands form one KeyBatch, unless some have a job of their own. Those run between the batches.
class ExecJob final : public RespJob {
 public:
  explicit ExecJob(std::vector<RespCall> calls) : calls_(std::move(calls)) {}

  Status start(RespRun& run) override {
    run.out().array(calls_.size());
    return advance(run);
  }

  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) override {
    if (Status status = part_->on_reply(run, tag, reply); !status.ok()) return status;
    return advance(run);
  }

  // A SELECT that never got its turn has failed too.
  void on_failed(RespSession& session) override {
    if (part_ != nullptr) part_->on_failed(session);
    if (std::any_of(calls_.begin() + static_cast<std::ptrdiff_t>(next_), calls_.end(), is_select))
      session.selection.on_select_failed();
  }

 private:
  Status advance(RespRun& run) {
    while (run.unanswered() == 0 && next_ < calls_.size()) {
      if (Status status = run.check_reply_bytes(); !status.ok()) return status;
      part_ = take_part(run.session().selection);
      if (Status status = part_->start(run); !status.ok()) return status;
    }
    return {};
  }

  std::unique_ptr<RespJob> take_part(const RespSelection& selection) {
    if (has_own_job(calls_[next_])) return resp_job_of(std::move(calls_[next_++]), selection);
    auto batch = std::make_unique<KeyBatch>();
    while (next_ < calls_.size() && !has_own_job(calls_[next_])) batch->add(std::move(calls_[next_++]));
    return batch;
  }

  std::vector<RespCall> calls_;
  size_t next_ = 0;
  std::unique_ptr<RespJob> part_;
};

Status beyond_watched_limits(std::string_view command) {
  return resp_unsupported(
      command, cat("after WATCH, a transaction must name its keys, and may use only one watched key, or ",
                   kRespAtomicLimits));
}

}  // namespace

RespTransaction::RespTransaction(const RespSession& session) : session_(session) {
  for (const RespWatchedKey& watched : session.watch.watched) scope_.add_key(watched.bucket, watched.key);
  if (session.watch.watched.size() > 1) refusal_ = beyond_watched_limits("exec");
}

Status RespTransaction::queue(RespCall call) {
  scope_.add(call, session_);
  if (Status status = check_key_by_key(call); !status.ok()) refusal_ = std::move(status);
  if (!scope_.is_possible() && !refusal_.ok()) return std::exchange(refusal_, {});
  has_select_ = has_select_ || is_select(call);
  if (is_aborted_) return {};
  arguments_ += call.arguments.size();
  for (const std::string& argument : call.arguments) argument_bytes_ += argument.size();
  if (arguments_ > kRespArgumentsMax || argument_bytes_ > kRespCommandBytesMax) {
    return too_large(cat("a transaction has at most ", kRespArgumentsMax, " arguments and ",
                         human_bytes(kRespCommandBytesMax)));
  }
  held_bytes_ += resp_memory_of(call.arguments);
  calls_.push_back(std::move(call));
  return {};
}

Status RespTransaction::check_key_by_key(const RespCall& call) {
  if (Status status = resp_check_key_by_key(call, session_); !status.ok()) return status;
  if (!session_.watch.watched.empty()) return check_watched_key(call);
  if (session_.port.settings.cross_key) return {};
  bool is_on_one_key = !has_own_job(call);
  call.for_each_key([&](size_t place) {
    if (!key_) key_ = call.arguments[place];
    is_on_one_key = is_on_one_key && *key_ == call.arguments[place];
  });
  if (is_on_one_key) return {};
  return resp_unsupported(call.command->name,
                          cat("a transaction is atomic only on one key, or on ", kRespAtomicLimits,
                              "; a node with --resp-cross-key carries out others key by key"));
}

// Even --resp-cross-key allows no other key, because only the write of the watched one can have the
// condition.
Status RespTransaction::check_watched_key(const RespCall& call) const {
  const RespWatchedKey& watched = session_.watch.watched.front();
  bool is_on_watched_key = !has_own_job(call);
  call.for_each_key([&](size_t place) {
    is_on_watched_key = is_on_watched_key && watched.is(session_.selection.bucket(), call.arguments[place]);
  });
  return is_on_watched_key ? Status() : beyond_watched_limits(call.command->name);
}

void RespTransaction::abort() {
  is_aborted_ = true;
  calls_ = std::vector<RespCall>();
  held_bytes_ = key_ ? key_->size() : 0;
}

std::unique_ptr<RespJob> RespTransaction::take_job() {
  const std::vector<RespWatchedKey>& watched = session_.watch.watched;
  const auto key_by_key = [](std::vector<RespCall> calls) {
    return std::make_unique<ExecJob>(std::move(calls));
  };
  if (scope_.is_atomic_write())
    return resp_atomic_job({std::move(calls_), watched, /*is_transaction=*/true, refusal_, key_by_key});
  if (watched.empty() && !scope_.is_possible()) resp_count_not_atomic(session_, "exec");
  if (watched.empty()) return key_by_key(std::move(calls_));
  auto batch = std::make_unique<KeyBatch>(watched.front());
  for (RespCall& call : calls_) batch->add(std::move(call));
  return batch;
}

std::unique_ptr<RespJob> resp_error_job(std::string error, bool fails_select) {
  return std::make_unique<ErrorJob>(std::move(error), fails_select);
}

// A KeyBatch checks the selection itself.
std::unique_ptr<RespJob> resp_job_of(RespCall call, const RespSelection& selection) {
  if (const auto* make = std::get_if<RespMakeJob>(&call.command->action)) {
    if ((call.command->flags & (kRespReads | kRespWrites)) != 0 && !selection.status().ok())
      return resp_error_job(resp_error(selection.status()), /*fails_select=*/false);
    const bool selects = is_select(call);
    Result<std::unique_ptr<RespJob>> job = (*make)(std::move(call.arguments));
    if (!job.ok()) return resp_error_job(resp_error(job.status()), selects);
    return *std::move(job);
  }
  auto batch = std::make_unique<KeyBatch>();
  batch->add(std::move(call));
  return batch;
}

size_t resp_memory_of(const RespArguments& arguments) {
  size_t bytes = 0;
  for (const std::string& argument : arguments) bytes += sizeof(std::string) + argument.size();
  return bytes;
}

RespCommands resp_transaction_commands() {
  return {
      {"multi", 1, kRespNoKey, kRespNoFlags, RespControl::kMulti, "Begin a transaction"},
      {"exec", 1, kRespNoKey, kRespNoFlags, RespControl::kExec, "Run the commands of the transaction"},
      {"discard", 1, kRespNoKey, kRespNoFlags, RespControl::kDiscard, "Drop the commands of the transaction"},
  };
}

}  // namespace ringkv
