// Queues the requests of consistent keys, and runs one round at a time for each key
// (docs/internals/registers.md).
//
// A round serves the requests that have arrived before it proposes, and all are answered once a quorum has
// voted. The proposer runs a get instead of a round that would change nothing. While the key has an intent,
// the queue waits. This class is a core, and does no I/O.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/environment/random.h"
#include "replication/atomic/intent_wait.h"
#include "replication/consistent/register_acceptor.h"
#include "replication/consistent/register_reads.h"
#include "replication/consistent/register_round.h"
#include "replication/consistent/register_statistics.h"
#include "replication/consistent/register_write.h"
#include "replication/consistent/write_notes.h"
#include "replication/coordinator/request_environment.h"
#include "replication/coordinator/returned_put.h"

namespace ringkv {

class RegisterProposer {
 public:
  // No retirement begins while this many keys have a queue.
  static constexpr size_t kRetirementsMax = 4096;

  using OnReturned = std::function<void(const ReturnedPut&, Moment, MessageOutbox&)>;

  // `on_returned` receives the writes that must be routed again, because this node no longer owns their key
  // or another owner is fitter to propose.
  RegisterProposer(RequestEnvironment& environment, Promises& promises, const RegisterAcceptor& acceptor,
                   RegisterReads& reads, RegisterStatistics& statistics, OnReturned on_returned);

  // RegisterService describes the next three functions.
  Status check_may_propose(const Place& place, std::string_view key) const;
  void write(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
             MessageOutbox& outbox);
  bool add_requester(const Place& place, RequestNumber write, const Requester& requester);

  void on(NodeId from, RegisterRead read, Moment moment, MessageOutbox& outbox);
  void on(RegisterRetire retire, Moment moment, MessageOutbox& outbox);
  void on(const RegisterPromise& promise, Moment moment, MessageOutbox& outbox);
  void on(RegisterStamped stamped, Moment moment, MessageOutbox& outbox);
  void on(const RegisterVote& vote, Moment moment, MessageOutbox& outbox);
  // Records which revision another owner's proposal replaces. A later round may need that to tell whether one
  // of this node's writes took effect.
  void on_rival(const RegisterAccept& accept);

  void on_ring(Moment moment, MessageOutbox& outbox);
  void on_view(Moment moment, MessageOutbox& outbox);
  void on_link_restored(NodeId node, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox);
  void fail_all(const Status& why, Time now, MessageOutbox& outbox);

  size_t under_way() const { return std::max(jobs_, queues_.size()); }

 private:
  struct Job {
    RequestNumber number = 0;           // For a read, this is the reader's own number.
    std::vector<Requester> requesters;  // For a read, only `forwarded_by` is set.
    Time started;
    Time deadline;
    size_t bytes = 0;
    std::optional<RegisterWrite> write = {};  // empty for a read
    WriteNotes notes = {};                    // empty until the write is stamped
    Time stamped_at = {};                     // when the write was first stamped
    uint32_t undecided_rounds = 0;            // rounds that could not tell whether the write took effect
    bool goes_alone = false;                  // The write needs its own round, as a shared stamp was refused.
    // The queue is sorted by this time. It is 0 for a step that settles an intent.
    WallMicros began = 0;
    // The next three fields describe the current round, or the get that replaces it.
    std::optional<WriteVerdict> verdict = {};  // set if the round answers the job
    bool has_written = false;
    bool was_queued_before = false;
  };
  using Jobs = std::list<Job>;
  struct Queue {
    RegisterName name;
    Jobs jobs = {};
    std::optional<Time> retires_until = {};   // set while the round is a retirement, which has no jobs
    RequestNumber number = 0;                 // identifies the current round or get
    std::optional<RegisterRound> round = {};  // empty during a get, and while the queue waits
    size_t round_writes = 0;
    uint32_t lost_rounds = 0;  // consecutive rounds that were lost
    Time retry_at = Time::max();
    RevisionAncestry replaced_by_rivals = {};           // rivals' proposals since the last round was won
    std::optional<AtomicAttempt> proposed_intent = {};  // the holder of the proposed version's intent
    std::optional<IntentWait> wait = {};
  };
  // The state that the verdicts depend on, and the owners that have confirmed it.
  struct Chosen {
    std::shared_ptr<const std::string> record;
    std::vector<NodeId> owners;
  };

  void enqueue(RegisterName name, Job job, Moment moment, MessageOutbox& outbox);
  Queue* find(RequestNumber round);
  // Each of the following functions may destroy the queue.
  void serve(Queue& queue, Moment moment, MessageOutbox& outbox);
  void begin_get(Queue& queue, Moment moment, MessageOutbox& outbox);
  void wait_for(const AtomicAttempt& holder, Queue& queue, Moment moment, MessageOutbox& outbox);
  void on_proof(Queue& queue, std::optional<RegisterReads::Proof> proof, Moment moment,
                MessageOutbox& outbox);
  void begin_round(Queue& queue, Moment moment, MessageOutbox& outbox);
  void advance(Queue& queue, Moment moment, MessageOutbox& outbox);
  void propose(Queue& queue, Moment moment, MessageOutbox& outbox);
  void on_chosen(Queue& queue, Moment moment, MessageOutbox& outbox);
  void on_stamp_refused(Queue& queue, const RegisterVote& refusal, Moment moment, MessageOutbox& outbox);
  void wake(Queue& queue, Moment moment, MessageOutbox& outbox);
  void fail(Queue& queue, const Status& why, Time now, MessageOutbox& outbox);
  void hand_back(Queue& queue, const Status& why, Moment moment, MessageOutbox& outbox);
  void end(Queue& queue);

  void cancel_places(Queue& queue, const std::function<bool(const AtomicAttempt&)>& is_void, Time now,
                     MessageOutbox& outbox);
  void check_patience(Queue& queue, Time now, MessageOutbox& outbox);
  bool would_change_nothing(const Queue& queue, uint64_t now_ms) const;
  void renumber(Queue& queue, Time now);
  bool settle_doubts(Queue& queue, const std::optional<Version>& found, Time now, MessageOutbox& outbox);
  Time fail_overdue(Queue& queue, Time now, MessageOutbox& outbox);
  void retry_later(Queue& queue, Time now);
  Jobs::iterator fail(Queue& queue, Jobs::iterator job, const Status& why, Time now, MessageOutbox& outbox);
  Jobs::iterator finish(Queue& queue, Jobs::iterator job, const WriteVerdict& verdict, const Chosen& chosen,
                        Time now, MessageOutbox& outbox);
  Jobs::iterator remove(Queue& queue, Jobs::iterator job);

  RequestEnvironment& environment_;
  Promises& promises_;
  const RegisterAcceptor& acceptor_;
  RegisterReads& reads_;
  RegisterStatistics& statistics_;
  const OnReturned on_returned_;
  SeededRandom random_;
  RequestNumbers alarms_;  // Only its alarms are used.

  std::unordered_map<KeyIdentity, Queue> queues_;
  std::unordered_map<RequestNumber, Queue*> by_round_;
  size_t jobs_ = 0;
};

}  // namespace ringkv
