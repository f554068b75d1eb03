// Applies or removes the intents of one attempt for its coordinator, and repeats each step that fails. This
// class is part of a core, and does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "replication/atomic/slot_pool.h"
#include "replication/atomic/step_sender.h"

namespace ringkv {

class Settlement final : public StepMachine {
 public:
  // `step` is a kApply or a kRemove. With kApply, this object frees the attempt's slot when it is done.
  Settlement(StepSender& steps, SlotPool& slots, const AtomicStep& step, Time repeat_until)
      : steps_(steps), slots_(slots), step_(step), repeat_until_(repeat_until) {}

  // All keys must be added within one event.
  void add_key(std::string bucket, std::string key, StepEvent event);

  void on_reply(size_t index, const AtomicStep* step, const ClientReply& reply, StepEvent event) override;
  void on_pause_ended(size_t index, StepEvent event) override { send(index, event); }

 private:
  struct Key {
    std::string bucket;
    std::string key;
    uint32_t failures = 0;
  };

  void send(size_t index, StepEvent event);

  StepSender& steps_;
  SlotPool& slots_;
  const AtomicStep step_;
  const Time repeat_until_;
  std::vector<Key> keys_;
  size_t settled_ = 0;
  size_t given_up_ = 0;
};

}  // namespace ringkv
