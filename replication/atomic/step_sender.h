// Sends the gets and register writes of atomic writes through the coordinator, and calls back with each
// answer. A callback never runs inside the call that registers it. This class is part of a core, and does no
// I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/environment/random.h"
#include "replication/coordinator/coordinator.h"

namespace ringkv {

// The event that is being handled.
struct StepEvent {
  Moment moment;
  MessageOutbox& outbox;

  Time now() const { return moment.now; }
};

class StepSender {
 public:
  using Answered = std::function<void(const ClientReply&, StepEvent)>;

  explicit StepSender(Coordinator& coordinator);

  // Buckets are stored names. Each request is answered by its deadline.
  void get(std::string_view bucket, std::string_view key, Time deadline, StepEvent event,
           std::function<void(Result<Record>, StepEvent)> done);
  void write(ClientPut put, const AtomicStep& step, Time deadline, StepEvent event, Answered done);
  // The result says whether the attempt is committed. After an error, that is unknown.
  void decide(const AtomicAttempt& attempt, bool commit, Time deadline, StepEvent event,
              std::function<void(Result<bool>, StepEvent)> done);

  struct Settlement {
    std::string bucket;
    std::string key;
    AtomicAttempt attempt;
    bool apply = false;
    Time repeat_until;
    uint32_t failures = 0;
    std::function<void(bool is_settled)> done = nullptr;
  };
  void settle(const Settlement& settlement, StepEvent event);

  // Calls back after a random pause, or at `latest` if that comes first. The longest possible pause doubles
  // with each failure, up to a limit.
  void pause(uint32_t failures, Time latest, StepEvent event, std::function<void(StepEvent)> then);
  // Returns the timeout of a step, which is one second plus four round trips. It doubles with each of the
  // first two failures.
  Duration patience(uint32_t failures) const;

  // Call this when the node is stopping. An intent that it leaves behind is settled by the next proposer that
  // finds it.
  void stop_repeating() { may_repeat_ = false; }
  bool may_repeat() const { return may_repeat_; }

  // Returns false if the answer is for another core.
  bool take(const ClientAnswer& answer, StepEvent event);
  void tick(StepEvent event);
  // Drops all callbacks.
  void clear();
  size_t pauses() const { return pauses_.size(); }

 private:
  Arrival arrival_for(Answered done, Time deadline, StepEvent event);

  Coordinator& coordinator_;
  SeededRandom random_;
  bool may_repeat_ = true;
  std::unordered_map<RequestNumber, Answered> awaited_;
  std::multimap<Time, std::function<void(StepEvent)>> pauses_;
};

}  // namespace ringkv
