// The commands that a connection has queued since MULTI, and the job that runs them.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ports/redis/atomic/atomic_scope.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_selection.h"
#include "ports/redis/resp_session.h"
#include "ringkv/status.h"

namespace ringkv {

class RespTransaction {
 public:
  // Neither the session's bucket nor its watch can change while a transaction is open.
  explicit RespTransaction(const RespSession& session);

  // If this fails, the caller must abort the transaction.
  Status queue(RespCall call);
  // Makes EXEC fail. Later commands are still checked, but not kept.
  void abort();
  bool is_aborted() const { return is_aborted_; }
  // Whether a SELECT was queued, even if the transaction has been aborted since.
  bool has_select() const { return has_select_; }
  size_t held_bytes() const { return held_bytes_ + scope_.held_bytes(); }

  std::unique_ptr<RespJob> take_job();

 private:
  Status check_key_by_key(const RespCall& call);
  Status check_watched_key(const RespCall& call) const;

  const RespSession& session_;
  std::vector<RespCall> calls_;
  AtomicScope scope_;
  Status refusal_;  // This error applies if the transaction does not become an atomic write.
  std::optional<std::string> key_;
  size_t arguments_ = 0;
  size_t argument_bytes_ = 0;
  size_t held_bytes_ = 0;
  bool is_aborted_ = false;
  bool has_select_ = false;
};

// Returns the job of a command that runs by itself. Every earlier SELECT must have ended.
std::unique_ptr<RespJob> resp_job_of(RespCall call, const RespSelection& selection);
// Returns a job that only answers with the error. If `fails_select` is true, the job also leaves the
// connection without a bucket. It must then run after the earlier commands, which still need the bucket.
std::unique_ptr<RespJob> resp_error_job(std::string error, bool fails_select);

// The memory that the arguments take.
size_t resp_memory_of(const RespArguments& arguments);

}  // namespace ringkv
