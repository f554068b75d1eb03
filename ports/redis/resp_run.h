// One command of the Redis port, from its arrival until its reply is sent.
//
// A RespJob knows what the command must ask of the node. Its RespRun counts those requests, and turns a
// failure into one error reply that says whether anything may have been written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "base/time.h"
#include "ports/redis/resp_memory.h"
#include "ports/redis/resp_session.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// A command with many keys has at most this many requests in flight.
inline constexpr size_t kRespRequestsAtOnceMax = 128;

Status resp_reply_too_large();

class RespRun;

// A job has ended when one of its methods returns with no request unanswered. The job must have written its
// reply by then. If a method returns an error, the error replaces the reply, and on_reply() is not called
// again.
class RespJob {
 public:
  virtual ~RespJob() = default;

  virtual Status start(RespRun& run) = 0;
  virtual Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) = 0;
  // Called before a job is dropped because a call has returned an error, or a request has got no answer.
  virtual void on_failed(RespSession&) {}
  // If a request only reads, the connection may drop its reply and later have the job submit it again.
  virtual bool can_repeat(size_t /*tag*/) const { return false; }
  virtual void repeat(RespRun&, size_t /*tag*/) {}
};

// A request that the connection has yet to submit.
struct RespRequest {
  uint64_t number = 0;
  ClientRequest request;
  bool has_awaited_bucket = false;  // See missing_databases.h.
};

class RespRun {
 public:
  // The state that the runs of a connection share.
  struct Shared {
    RespSession& session;
    RespMemory memory;
    std::deque<RespRequest> outbox = {};
  };

  // Without a job, the run is done, and `reply` is its encoded reply.
  RespRun(Shared& shared, uint64_t number, std::unique_ptr<RespJob> job, std::string reply,
          size_t argument_bytes);
  RespRun(const RespRun&) = delete;
  RespRun& operator=(const RespRun&) = delete;
  ~RespRun() { shared_.memory.set(held_bytes_, 0); }

  // ---- For the connection
  // Returns the number of the run that has made a request.
  static uint64_t number_of_run(uint64_t request) { return request >> kRunShift; }
  // The timeouts of the command's writes count from its arrival.
  void set_arrival(Time arrived_at, Time now);
  // Called once the connection has accepted the command. Any later delay is caused by the node itself, and
  // does not count toward the timeouts of the command's writes.
  void on_accepted() { arrived_at_.reset(); }
  // When a command that may write has arrived. Unlike its timeout, this includes all later delays.
  void set_write_arrival(Time arrived_at) { write_arrival_ = arrived_at; }
  std::optional<Time> write_arrival() const { return write_arrival_; }
  // The command is one update of one key, and may be sent together with the like (joined_writes.h).
  void mark_as_joinable() { is_joinable_ = true; }
  bool is_joinable() const { return is_joinable_; }
  size_t held_bytes() const { return held_bytes_; }
  void start();
  void on_reply(uint64_t request, const ClientReply& reply);
  bool can_repeat(uint64_t request) const { return failure_.ok() && job_->can_repeat(tag_of(request)); }
  // Submits a request again, under the same number. Its first reply must not have reached on_reply().
  void repeat(uint64_t request);
  // Extends the deadline so that the timeout counts from `from`. A request of this run may wait for admission
  // until then.
  void restart_timeout(Time from);
  // Ends the run if the node has failed to answer a request by its deadline.
  void give_up_if_overdue(Time now);
  bool is_done() const { return job_ == nullptr; }
  bool may_have_written() const { return may_have_written_; }
  std::string_view reply() const { return reply_; }
  // Replaces the reply with an error.
  void fail(const Status& why);

  // ---- For the job. A tag is less than 2^20, and comes back with the reply to its request.
  RespSession& session() const { return shared_.session; }
  RespWriter out() { return {reply_, shared_.session.version}; }
  void submit(size_t tag, ClientRequest request);
  // The reply is an ExistsAnswer with the results of the reads.
  void read(size_t tag, std::string_view key, const std::vector<Operation>& reads);
  void update(size_t tag, std::string_view bucket, std::string_view key,
              const std::vector<Operation>& operations, bool keep_going,
              std::optional<uint64_t> if_revision = std::nullopt);
  size_t unanswered() const { return unanswered_; }
  // Counts bytes that the job keeps for its reply. Fails if the reply limit or the memory budget is exceeded.
  Status hold(size_t bytes);
  Status check_reply_bytes() const;

 private:
  // The number of a request consists of the run's number, the tag, and one bit that marks a write.
  static constexpr int kRunShift = 21;

  static size_t tag_of(uint64_t request) { return (request & ((uint64_t{1} << kRunShift) - 1)) >> 1; }

  void end_if_answered();

  Shared& shared_;
  const uint64_t number_;
  std::unique_ptr<RespJob> job_;
  std::string reply_;
  Status failure_;
  size_t unanswered_ = 0;
  size_t unanswered_writes_ = 0;
  Time deadline_;  // the latest deadline of the run's requests
  std::optional<Time> arrived_at_;
  std::optional<Time> write_arrival_;
  Duration socket_wait_{};
  bool may_have_written_ = false;
  bool is_joinable_ = false;
  size_t result_bytes_ = 0;
  size_t held_bytes_ = 0;  // as counted in the connection's memory
};

}  // namespace ringkv
