// A member's part in cuts (docs/internals/cuts.md). It pauses the commits, pins the engine, and serves scans
// from each pin until its lease ends.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/statistics/metrics.h"
#include "node/data_plane/committer.h"
#include "node/data_plane/life_reads.h"
#include "node/data_plane/pinned_replica.h"
#include "replication/protocol/request_numbers.h"

namespace ringkv {

class Pins {
 public:
  // These belong to the live store.
  struct Parts {
    const Clock& clock;
    Engine& engine;
    const RecordStore& store;
    const HintStore& hints;
    const Wholeness& wholeness;
    Committer& committer;
    EngineJobs& jobs;
    LifeReads& reads;
    const std::string& puts_refused;
    std::function<void(MessageOutbox&)> perform;  // for the results of workers
    std::function<void(const Status&)> damaged;   // It may end the store's boot.
  };

  Pins(PinnedReplica::Settings settings, Parts parts)
      : settings_(std::move(settings)), parts_(std::move(parts)) {}

  void on(NodeId from, const PinRequest& request, Moment moment, MessageOutbox& outbox);
  // Returns false if the scan's cut has no pin here.
  bool serve(NodeId from, const ReplicaScan& scan, Moment moment, MessageOutbox& outbox);
  void on_committed(MessageOutbox& outbox) {
    if (held_ != nullptr && !held_->engine) pin_engine(outbox);
  }
  void on_tick(Time now);

  // These two also end a hold. After close(), all holds are refused.
  void drop_all();
  void close();
  // Frees the pins of reads that were abandoned. No worker may be running.
  void clear() { pins_.clear(); }

  // The simulator inspects a pin through this function. It returns nullptr unless the pin is open.
  const PinnedReplica* opened(NodeId keeper, uint64_t cut) const;
  size_t size() const { return pins_.size(); }
  bool is_holding() const { return held_ != nullptr; }
  void add_to(Metrics& metrics) const;

 private:
  enum class State : uint8_t { kHeld, kOpening, kOpen, kDropped };
  struct Pin {
    NodeId keeper;
    PinReply reply;  // It is filled in step by step.
    Time held_at;
    Time renewed_at;
    State state = State::kHeld;
    size_t jobs = 0;                 // A dropped pin stays until no worker uses it.
    std::unique_ptr<Engine> engine;  // It is null until the batch under way is written.
    std::optional<RowTable> rows;    // of the bucket map at that moment, until `opened` takes them
    std::unique_ptr<PinnedReplica> opened;
  };

  Pin* find(NodeId keeper, uint64_t cut);
  Status check_may_hold(Time now) const;
  void hold(NodeId from, const PinRequest& request, Time now, MessageOutbox& outbox);
  void pin_engine(MessageOutbox& outbox);
  void end_hold();
  void release(NodeId from, const PinRequest& request, MessageOutbox& outbox);
  void on_opened(Pin& pin, Status status);
  void on_slice(Pin& pin, SliceRead read);
  void pass_on(Pin& pin, MessageOutbox& of_replica, MessageOutbox& outbox);
  void drop_lapsed_hold(Time now);
  void drop_expired_pins(Time now);
  void drop(Pin& pin);
  void free_dropped();

  const PinnedReplica::Settings settings_;
  const Parts parts_;
  RequestNumbers numbers_{settings_.actor.boot};
  std::list<Pin> pins_;
  Pin* held_ = nullptr;
  Time hold_lapses_at_;
  Time next_hold_at_ = Time::min();
  bool is_closed_ = false;
  uint64_t holds_ = 0;
  Duration held_for_{};
};

}  // namespace ringkv
