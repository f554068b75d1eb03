// Settles an intent for which this node's proposer has waited too long. If the slot gives no decision, it
// gets the key until that succeeds, so the proposer keeps trying and the health check knows of the lock. This
// class is part of a core, and does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_set>
#include <utility>

#include "replication/atomic/step_sender.h"

namespace ringkv {

class IntentRecovery final : public StepMachine {
 public:
  // All recoveries of a boot share this.
  struct Keys {
    std::unordered_set<KeyIdentity> probed;
    std::unordered_set<KeyIdentity> stuck;  // the probed keys whose last get has failed
  };

  IntentRecovery(StepSender& steps, Keys& keys, IntentOverdue overdue)
      : steps_(steps), keys_(keys), overdue_(std::move(overdue)) {}

  void begin(StepEvent event);
  void on_reply(size_t index, const AtomicStep* step, const ClientReply& reply, StepEvent event) override;
  void on_pause_ended(size_t, StepEvent event) override { probe(event); }

 private:
  enum class State : uint8_t { kAborting, kSettling, kProbing };

  void on_decided(const ClientReply& reply, StepEvent event);
  void probe(StepEvent event);
  void on_probed(const Status& status, StepEvent event);

  StepSender& steps_;
  Keys& keys_;
  const IntentOverdue overdue_;
  State state_ = State::kAborting;
};

}  // namespace ringkv
