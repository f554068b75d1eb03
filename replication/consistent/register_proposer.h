// Queues the requests of consistent keys, and runs one round at a time for each key
// (docs/internals/registers.md).
//
// A round makes at most one write. Reads and writes that change nothing share the round, if they have arrived
// before it proposes. All are answered once a quorum has voted. It is a core, and does no I/O.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "base/environment/random.h"
#include "replication/consistent/register_acceptor.h"
#include "replication/consistent/register_round.h"
#include "replication/consistent/register_statistics.h"
#include "replication/consistent/register_write.h"
#include "replication/coordinator/request_environment.h"
#include "replication/coordinator/returned_put.h"

namespace ringkv {

class RegisterProposer {
 public:
  static constexpr size_t kRetirementsMax = 4096;  // No further one begins while so many keys are busy.

  using OnReturned = std::function<void(const ReturnedPut&, Moment, MessageOutbox&)>;

  // `on_returned` gets the writes of keys that this node has ceased to own, or leaves to a fitter owner.
  RegisterProposer(RequestEnvironment& environment, Promises& promises, const RegisterAcceptor& acceptor,
                   RegisterStatistics& statistics, OnReturned on_returned);

  // These three are as in RegisterService.
  Status check_may_propose(const Place& place, std::string_view key) const;
  void write(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
             MessageOutbox& outbox);
  bool add_requester(const Place& place, RequestNumber write, const Requester& requester);

  void on(NodeId from, RegisterRead read, Moment moment, MessageOutbox& outbox);
  void on(RegisterRetire retire, Moment moment, MessageOutbox& outbox);
  void on(const RegisterPromise& promise, Moment moment, MessageOutbox& outbox);
  void on(RegisterStamped stamped, Moment moment, MessageOutbox& outbox);
  void on(const RegisterVote& vote, Moment moment, MessageOutbox& outbox);
  // Another owner proposes a version. It may show later what has become of a write of this node.
  void on_rival(const RegisterAccept& accept);

  void on_ring(Moment moment, MessageOutbox& outbox);
  void on_view(Moment moment, MessageOutbox& outbox);
  void on_link_restored(NodeId node, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox);
  void fail_all(const Status& why, Time now, MessageOutbox& outbox);

  size_t under_way() const { return std::max(jobs_, queues_.size()); }

 private:
  // A version that this node may have stamped for a write. Its revision is the ballot, which no other write
  // has.
  struct Attempt {
    RegisterBallot ballot = 0;
    WriteVerdict verdict;
  };
  struct Job {
    RequestNumber number = 0;           // of a read: the reader's own number
    std::vector<Requester> requesters;  // of a read: only `forwarded_by` is set
    Time started;
    Time deadline;
    size_t bytes = 0;
    std::optional<RegisterWrite> write = {};   // It is empty for a read.
    std::vector<Attempt> attempts = {};        // Only the first job of a queue has any.
    std::optional<WriteVerdict> verdict = {};  // It is set if the present round answers the job.
    uint32_t undecided_rounds = 0;             // They could not tell what had become of the attempts.
  };
  using Jobs = std::list<Job>;
  struct Queue {
    RegisterName name;
    Jobs jobs = {};
    std::optional<Time> retires_until = {};  // It is set while the round is a retirement, which has no jobs.
    RequestNumber number = 0;                // of the round
    std::optional<RegisterRound> round = {};
    uint32_t lost_rounds = 0;  // in a row
    Time retry_at = Time::max();
    // For each write that a rival has proposed since the last round was won, the revision that it replaced.
    std::map<uint64_t, uint64_t> replaced_by_rivals = {};
  };

  void enqueue(RegisterName name, Job job, Moment moment, MessageOutbox& outbox);
  Queue* find(RequestNumber round);
  // Each of these may end the queue.
  void begin_round(Queue& queue, Moment moment, MessageOutbox& outbox);
  void advance(Queue& queue, Moment moment, MessageOutbox& outbox);
  void propose(Queue& queue, Moment moment, MessageOutbox& outbox);
  void on_chosen(Queue& queue, Moment moment, MessageOutbox& outbox);
  void on_stamp_refused(Queue& queue, const RegisterVote& refusal, Moment moment, MessageOutbox& outbox);
  void wake(Queue& queue, Moment moment, MessageOutbox& outbox);
  void fail(Queue& queue, const Status& why, Time now, MessageOutbox& outbox);
  void hand_back(Queue& queue, const Status& why, Moment moment, MessageOutbox& outbox);
  void end(Queue& queue);

  static bool settle_attempts(Queue& queue, const std::optional<Version>& found);
  void retry_later(Queue& queue, Time now);
  Jobs::iterator fail(Queue& queue, Jobs::iterator job, const Status& why, Time now, MessageOutbox& outbox);
  Jobs::iterator finish(Queue& queue, Jobs::iterator job, const WriteVerdict& verdict, Time now,
                        MessageOutbox& outbox);
  Jobs::iterator remove(Queue& queue, Jobs::iterator job);

  RequestEnvironment& environment_;
  Promises& promises_;
  const RegisterAcceptor& acceptor_;
  RegisterStatistics& statistics_;
  const OnReturned on_returned_;
  SeededRandom random_;
  RequestNumbers alarms_;  // Only its alarms are used.

  std::unordered_map<KeyIdentity, Queue> queues_;
  std::unordered_map<RequestNumber, Queue*> by_round_;
  size_t jobs_ = 0;
};

}  // namespace ringkv
