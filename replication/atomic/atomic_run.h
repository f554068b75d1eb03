// Runs one atomic write at its coordinator, through all its attempts. This class is part of a core, and does
// no I/O. docs/internals/atomic.md has a table of its states.
//
//   Reading ---> Locking ---> Deciding ---> HandingOver        Searching
//                 ^ |  '-> Confirming  |
//                 | v          |       |
//                Pausing <-----'-------'                       Each state can also lead to Finished.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "base/requests/atomic_turn.h"
#include "replication/atomic/slot_pool.h"
#include "replication/atomic/step_sender.h"

namespace ringkv {

class AtomicRun final : public StepMachine {
 public:
  // All runs of a boot share this.
  struct Shared {
    RequestEnvironment& environment;
    SlotPool slots;
    std::map<RequestNumber, AtomicRun*> unanswered;
    StepSender steps;  // It owns the runs.
    uint64_t attempts = 0;
    uint64_t commits = 0;
  };

  // The coordinator must have checked the put against the current ring.
  AtomicRun(Shared& shared, const Arrival& arrival, ClientPut put);
  ~AtomicRun() override;
  AtomicRun(const AtomicRun&) = delete;
  AtomicRun& operator=(const AtomicRun&) = delete;

  // Call exactly one of these two functions, once. AtomicService describes them.
  void write(StepEvent event);
  void look_for(StepEvent event);

  void on_reply(size_t index, const AtomicStep* step, const ClientReply& reply, StepEvent event) override;
  void on_pause_ended(size_t index, StepEvent event) override;

  void add_requester(const Requester& requester) { requesters_.push_back(requester); }
  // Answers with UNKNOWN_OUTCOME if the request writes and may have been committed, or else with UNAVAILABLE.
  void fail(const std::string& cause, StepEvent event);

 private:
  struct Attempt {
    AtomicAttempt name;
    std::vector<std::optional<Status>> placed;  // for each entry, empty while its place is under way
  };

  struct Finished {};
  struct Searching {
    size_t replies = 0;
    bool is_found = false;
    bool has_failed_read = false;
  };
  struct Reading {
    bool is_second_pass = false;
    size_t replies = 0;
    bool needs_locks = false;
    Status failure = {};
  };
  struct Locking {
    Attempt attempt;
    size_t locked = 0;         // The first `locked` entries have their intents.
    size_t sent_in_order = 0;  // This entry's place was sent after all earlier entries were locked.
  };
  struct Confirming {
    Attempt attempt;
    Status refusal;
  };
  struct Deciding {
    Attempt attempt;
    uint32_t failures = 0;
    Status doubt = {};  // the last unknown outcome, if a try had one
  };
  struct HandingOver {
    AtomicAttempt attempt;
  };
  struct Pausing {
    Status failure;
  };

  // These functions may replace the state, so a caller must not use its reference to that afterwards.
  void get_all(StepEvent event);
  void on_searched(Searching& state, const Result<Record>& record, StepEvent event);
  void on_read(Reading& state, size_t index, const Result<Record>& record, StepEvent event);
  bool take_read(Reading& state, size_t index, const Record& record);
  Status keep_outcome(size_t index, uint64_t revision, std::string outcome);

  void begin_attempt(StepEvent event);
  void place(Attempt& attempt, size_t index, StepEvent event);
  void on_placed(const AtomicAttempt& attempt, size_t index, const ClientReply& reply, StepEvent event);
  void advance(Locking& state, StepEvent event);
  void on_refused(Locking& state, const Status& refusal, StepEvent event);
  void on_slot_read(const Confirming& state, const Result<Record>& slot, StepEvent event);
  Time decides_until() const;
  void decide(const Deciding& state, StepEvent event);
  void on_decided(Deciding& state, const ClientReply& reply, StepEvent event);
  void on_committed(AtomicAttempt attempt, StepEvent event);
  void apply(const AtomicAttempt& attempt, StepEvent event);
  void abandon(const Attempt& attempt, Status why, StepEvent event);
  void unlock_and_retry(const Attempt& attempt, Status why, StepEvent event);
  void remove(const AtomicAttempt& attempt, size_t index, const std::optional<Status>& placed,
              StepEvent event);
  void finish(const Status& status, std::string outcome, StepEvent event);
  void answer(const Status& status, std::string outcome, StepEvent event);

  Shared& shared_;
  RequestEnvironment& environment_;
  const RequestNumber number_;
  const Arrival arrival_;
  const ClientPut put_;
  const std::vector<EncodedEntry> entries_;
  AtomicTurn* const turn_;  // null for most requests
  const WallMicros began_;
  std::vector<std::string> buckets_;  // the stored name for each entry

  std::variant<Finished, Searching, Reading, Locking, Confirming, Deciding, HandingOver, Pausing> state_;
  std::vector<Requester> requesters_;  // empty once the requesters have been answered
  std::vector<EntryOutcome> outcomes_;
  size_t outcome_bytes_ = 0;
  uint32_t failed_attempts_ = 0;
  uint32_t unconfirmed_attempts_ = 0;
  std::optional<Time> locked_at_;  // only for the reply's timing
};

}  // namespace ringkv
