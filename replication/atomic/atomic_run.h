// Runs one atomic write at its coordinator, through all its attempts. The callbacks of its steps keep it
// alive. It is part of a core, and does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "replication/atomic/slot_pool.h"
#include "replication/atomic/step_sender.h"

namespace ringkv {

class AtomicRun : public std::enable_shared_from_this<AtomicRun> {
 public:
  // All runs of a boot share this.
  struct Shared {
    RequestEnvironment& environment;
    SlotPool slots;
    StepSender steps;
    std::map<RequestNumber, std::shared_ptr<AtomicRun>> unanswered = {};
    uint64_t attempts = 0;
    uint64_t commits = 0;
  };

  // The coordinator must have checked the put against the current ring.
  AtomicRun(Shared& shared, const Arrival& arrival, ClientPut put);
  ~AtomicRun();
  AtomicRun(const AtomicRun&) = delete;
  AtomicRun& operator=(const AtomicRun&) = delete;

  // Call exactly one of these two functions, once. AtomicService describes them.
  void write(StepEvent event);
  void look_for(StepEvent event);

  void add_requester(const Requester& requester) { requesters_.push_back(requester); }
  // Answers with an error. The error is UNKNOWN_OUTCOME if the request writes and may have been committed.
  void fail(const Status& why, StepEvent event);

 private:
  struct Attempt {
    AtomicAttempt name;
    std::vector<std::optional<Status>> placed;  // the answer for each entry
    size_t locked = 0;                          // The first `locked` entries have their intents.
    bool is_refused = false;
    bool is_abandoned = false;
    bool has_unknown_decision = false;
  };
  using AttemptPtr = std::shared_ptr<Attempt>;
  using OnRecord = std::function<void(size_t index, const Result<Record>&)>;

  void get_all(const OnRecord& each, const std::function<void(StepEvent)>& then, StepEvent event);
  void read_without_intents(bool is_second, StepEvent event);
  bool keep_outcome(size_t index, uint64_t revision, std::string outcome);

  void begin_attempt(StepEvent event);
  void place(const AttemptPtr& attempt, size_t index, StepEvent event);
  void on_placed(const AttemptPtr& attempt, size_t index, const ClientReply& reply, StepEvent event);
  void on_refused(const AttemptPtr& attempt, const Status& why, StepEvent event);
  void decide(const AttemptPtr& attempt, uint32_t failures, StepEvent event);
  void apply(const AtomicAttempt& attempt, StepEvent event);
  void abandon(Attempt& attempt, const Status& why, StepEvent event);
  void unlock_and_retry(Attempt& attempt, const Status& why, StepEvent event);
  void remove(const Attempt& attempt, size_t index, StepEvent event);
  void answer(const Status& status, std::string outcome, StepEvent event);

  Shared& shared_;
  RequestEnvironment& environment_;
  const RequestNumber number_;
  const Arrival arrival_;
  const ClientPut put_;
  const std::vector<EncodedEntry> entries_;
  std::vector<std::string> buckets_;   // the stored name for each entry
  std::vector<Requester> requesters_;  // empty once the requesters have been answered
  std::vector<EntryOutcome> outcomes_;
  size_t outcome_bytes_ = 0;
  uint32_t failed_attempts_ = 0;
  uint32_t unconfirmed_attempts_ = 0;
  std::optional<Time> in_doubt_since_;  // set while the write may be committed
};

}  // namespace ringkv
