// Keeps one member's index entries equal to its records (docs/internals/indexes.md). It has each batch carry
// the entries of its records, and runs the check that builds, cleans and verifies the indexes.
//
// This core does no I/O. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/statistics/metrics.h"
#include "replication/index/check_step.h"
#include "replication/protocol/core.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

struct IndexProgress;

class IndexCheck final : public ProtocolCore {
 public:
  // The references outlive the check.
  struct Parts {
    const RingView& view;
    RecordStore& store;
    const std::string& puts_refused;  // The check pauses while the disk is nearly full.
    Duration interval;                // between two checks that nobody asks for; zero: there are none
  };

  // `saved` is the record kIndexStateKey.
  IndexCheck(const Parts& parts, std::string_view saved);

  // Begins a whole check, after the one that is under way. Returns false if there is no index.
  bool run();
  bool is_done() const { return state_.walk == CheckWalk::kNone && awaited_ == 0; }
  bool can_step() const { return !is_stopped_ && parts_.puts_refused.empty(); }
  uint64_t corrections() const { return corrections_; }
  // No further step begins.
  void stop() { is_stopped_ = true; }

  void on_batch_closed(Commit& commit);
  void on_committed(BatchNumber batch);

  void tick(Moment moment, MessageOutbox& outbox) override;
  Time tick_due_at() const override;
  void set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) override;

  // Returns nullptr if the ring has no index with this id.
  const IndexDescription* find(uint64_t index) const;
  bool is_ready(uint64_t index) const { return ready_.contains(index); }
  std::vector<IndexProgress> progress() const;
  void add_to(Metrics& metrics) const;

 private:
  void adopt_indexes();
  void begin(CheckWalk walk);
  void ask_for(CheckWalk walk);
  void save();
  void note_ready();
  void reclaim_dropped(MessageOutbox& outbox);
  void begin_step(MessageOutbox& outbox);
  void on_step(CheckFindings findings, Moment moment);

  const Parts parts_;
  std::shared_ptr<const IndexedBuckets> buckets_;  // Workers and the commit thread share it.
  CheckState state_;                               // as staged
  std::set<uint64_t> ready_;                       // as committed
  std::vector<IndexSuspect> suspects_;             // They go into the open batch.
  std::set<uint64_t> dropped_;                     // These indexes have yet to give their disk space back.
  BatchNumber awaited_ = 0;                        // The next step waits for this batch.
  bool is_stepping_ = false;
  bool is_stopped_ = false;
  Time paused_until_;                               // after a failed read
  uint64_t restarts_ = 0;                           // A step is void if this has grown meanwhile.
  std::shared_ptr<uint64_t> corrections_of_batch_;  // The commit thread fills it.
  uint64_t corrections_ = 0;
};

}  // namespace ringkv
