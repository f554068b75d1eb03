// Writes a store's batches, one at a time. It keeps the outbox's rule: a message that was queued behind a
// record leaves only when that record is on disk.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "base/time.h"
#include "gossip/messages.h"
#include "node/data_plane/disk_stall_watch.h"
#include "node/data_plane/engine_jobs.h"
#include "replication/protocol/messages.h"
#include "storage/record_store.h"

namespace ringkv {

class Committer {
 public:
  struct Outgoing {
    template <class AnyMessage>
    Outgoing(NodeId to, AnyMessage&& message) : to(to), message(std::forward<AnyMessage>(message)) {}

    NodeId to;
    std::variant<Message, GossipMessage> message;
  };

  class Observer {
   public:
    virtual ~Observer() = default;

    // The batch is closed, and will be written next. The observer may set Commit::complete.
    virtual void on_batch_closed(Commit& commit) = 0;
    // These three functions are called in this order for each batch. on_released() is called once for each
    // message that waited for the batch.
    virtual void on_batch_written(const Commit& commit, Duration took) = 0;
    virtual void on_released(Outgoing&& outgoing) = 0;
    virtual void on_committed(const Commit& commit) = 0;
    // The disk has refused a batch. Nothing is written or released afterwards.
    virtual void on_commit_failed(Status why) = 0;
  };

  Committer(const Clock& clock, RecordStore& store, EngineJobs& jobs, DiskStallWatch& stalls,
            Observer& observer)
      : clock_(clock), store_(store), jobs_(jobs), stalls_(stalls), observer_(observer) {}

  // These two functions delay a message or a call until the open batch is committed.
  template <class AnyMessage>
  void hold(NodeId to, AnyMessage&& message) {
    waiting_.emplace_back(std::in_place_type<Outgoing>, to, std::forward<AnyMessage>(message));
  }
  void after_commit(std::function<void()> then);

  // Asks for a sync if buffered writes have waited long enough, or if a stalled disk needs a probe.
  void on_tick(Time now);
  // Begins to write the open batch, unless another one is under way.
  void on_turn_end();
  // While paused, no further batch begins. The one under way is finished as usual.
  void set_paused(bool is_paused) { is_paused_ = is_paused; }
  // Drops all waiting messages and calls. No further batch is written.
  void abandon();

  bool is_idle() const { return !is_writing_ && !store_.has_staged(); }
  uint64_t commits() const { return commits_; }
  // Returns the last synced batch that has records or votes (gossip/sync_progress.h).
  BatchNumber synced_write_batch() const { return synced_write_batch_; }

 private:
  using Waiting = std::variant<Outgoing, std::function<void()>>;
  struct Write {
    Commit commit;
    std::optional<Status> status = {};  // It stays empty if a brief write would have stalled.
  };

  bool is_brief(const Commit& commit) const;
  void write_briefly(const std::shared_ptr<Write>& write);
  void write_on_commit_thread(const std::shared_ptr<Write>& write);
  void on_written(const Commit& commit, Status status);
  void note_progress(const Commit& commit);

  const Clock& clock_;
  RecordStore& store_;
  EngineJobs& jobs_;
  DiskStallWatch& stalls_;
  Observer& observer_;

  std::vector<Waiting> waiting_;     // These wait for the open batch, in order.
  std::vector<Waiting> committing_;  // These wait for the batch that is being written.
  bool is_writing_ = false;
  bool is_abandoned_ = false;
  bool is_paused_ = false;
  Time began_at_;
  Time sync_due_at_ = Time::max();  // when the buffered batches must be synced
  size_t unsynced_bytes_ = 0;       // of those batches
  BatchNumber last_write_batch_ = 0;
  BatchNumber synced_write_batch_ = 0;
  uint64_t commits_ = 0;
};

}  // namespace ringkv
