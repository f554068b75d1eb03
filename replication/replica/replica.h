// Serves one node's copies. Every change of a record passes through here, also one that a KeyStep makes.
//
// A key changes in two ways, a stamp and a merge, and both are serial per key: a latch covers read, decision
// and hand-over to the commit thread, so that each sees the record with all changes before it, committed or
// not. Reads see committed state only: one waits while its key is being written (the engine shows a write
// before it is synced). What may have to wait for the disk goes out as ReadRecord or ReadSlice and
// comes back.
//
// ReplicaRuns splits each run into such changes.
//
// A version that the floor covers and the store doesn't hold counts as deleted. Before the replica lets that
// overrule another owner's version, it checks the key's Merkle leaf against the records on disk. A mismatch
// refuses the request and makes the store reopen as damaged (docs/internals/storage.md).
//
// Of what comes from another node the place is computed here, by this node's ring.
//
// A core: no I/O, no clock of its own. Loop thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "replication/protocol/core.h"
#include "replication/protocol/messages.h"
#include "replication/replica/arrival_decision.h"
#include "replication/replica/bucket_limits.h"
#include "replication/replica/key_step.h"
#include "replication/replica/replica_change.h"
#include "replication/replica/replica_counts.h"
#include "replication/replica/replica_runs.h"
#include "replication/replica/stamp_rules.h"
#include "replication/replica/wholeness.h"
#include "replication/ring/ring.h"
#include "storage/hint_store.h"
#include "storage/record_store.h"

namespace ringkv {

class Replica final : public OwnReplica, private KeyChanges {
 public:
  struct Settings {
    NodeId self;
    Placement placement;
    size_t held_bytes_max = size_t{64}
                            << 20;  // of changes that wait, and of what the store holds; more: OVERLOADED
    size_t reads_max = 20'000;      // that wait for the disk at once; more: OVERLOADED
    std::string damage;             // why it isn't whole, where files were damaged: named where it refuses
    LeafLimits leaf_limits = {};
    size_t keys_before_run_max = 16'384;  // A run of imports gets OVERLOADED while so many wait for the disk.
    size_t step_bytes_max = SIZE_MAX;     // With a limit, the owner must call begin_step() and resume().
  };

  // All are borrowed and outlive the replica; the ring until the next set_ring.
  Replica(const Settings& settings, const Ring& ring, RecordStore& store, const HintStore& hints,
          const Wholeness& wholeness)
      : settings_(settings),
        ring_(&ring),
        store_(store),
        hints_(hints),
        wholeness_(wholeness),
        runs_({settings.self, settings.placement, settings.keys_before_run_max, store, wholeness, *this,
               statistics_.runs}) {}
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  // What has come by the ring before, and isn't staged yet, is refused with STALE_EPOCH: rounds that begin
  // now don't see it, and no coordinator may count on it by the lists of that ring.
  void set_ring(const Ring& ring, MessageOutbox& outbox);

  // While the disk is nearly full values from puts and read repairs are refused with this reason; deletes are
  // taken, and whatever else converges.
  void refuse_puts(std::string reason) { puts_refused_ = std::move(reason); }
  void take_puts() { puts_refused_.clear(); }

  // Stamps are checked against these sizes. A merge is never refused because its bucket is full.
  void set_bucket_sizes(BucketSizes sizes) { bucket_sizes_ = std::move(sizes); }
  const BucketSizes& bucket_sizes() const { return bucket_sizes_; }

  void on(StampPut&& put, Moment moment, MessageOutbox& outbox) override;
  void on(StampRun&& run, Moment moment, MessageOutbox& outbox) override {
    runs_.on(std::move(run), moment, outbox);
  }
  std::optional<OwnCopy> read_at_once(const Place& place, bool is_part_of_step) override;
  void prefetch_for_write(const Place& place) const override { store_.prefetch(place); }
  void prefetch_for_reads(std::span<const Place> places) const override { store_.prefetch_records(places); }
  bool is_complete(Partition partition) const override { return wholeness_.is_whole(partition); }
  Status check_stamps_runs(Partition partition) const override { return runs_.check_stamps(partition); }
  void on(NodeId from, ReplicaPut&& put, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const RunPut& put, Moment moment, MessageOutbox& outbox) {
    runs_.on(from, put, moment, outbox);
  }
  void on(TransferPut slice, Moment moment, MessageOutbox& outbox) {
    runs_.on(std::move(slice), moment, outbox);
  }
  void on(NodeId from, ReplicaGet&& get, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, ReplicaScan scan, Moment moment, MessageOutbox& outbox);
  void on(EraseRecord erase, Moment moment, MessageOutbox& outbox);
  void on(KeyStep step, Moment moment, MessageOutbox& outbox);
  void on(RecordRead read, Moment moment, MessageOutbox& outbox);
  void on(SliceRead read, MessageOutbox& outbox);

  // The batch and all before it are on disk.
  void on_committed(BatchNumber batch, Time now, WallMicros wall_now, MessageOutbox& outbox);

  // A step ends once its gets and updates have handled Settings::step_bytes_max of records. Further gets, and
  // what has waited for a commit or a key, then form a backlog. The owner begins a step when it has delivered
  // the messages of the one before, so that it can measure their time.
  void begin_step() { step_bytes_ = 0; }
  bool has_backlog() const;
  void resume(Moment moment, MessageOutbox& outbox);

  size_t waiting() const {
    return latches_.size() + reads_.size() + gets_waiting_.size() + scans_waiting_.size() +
           answers_waiting_.size();
  }
  struct Statistics {
    uint64_t arrivals_under_floor = 0;  // records with a version that isn't held, since the floor covers it
    uint64_t refused_by_ring = 0;       // changes that waited for their key when another ring came
    uint64_t leaf_reads = 0;            // leaves read from disk to check a get, a stamp or a merge
    RunStatistics runs = {};
  };
  const Statistics& statistics() const { return statistics_; }
  size_t latched_bytes() const { return latched_bytes_; }  // of changes that wait, expired ones too

 private:
  using Merge = ReplicaMerge;
  using Change = ReplicaChange;
  // Changes that wait for the first of them, which waits for the disk or for a commit.
  struct Latch {
    std::deque<Change> changes;
  };
  // What a ReadRecord is for: the first change of a latch, or a get.
  struct LatchRead {
    KeyIdentity key;
    std::optional<LeafId> checked_leaf = {};
    BatchNumber last_committed = 0;  // when a worker was asked for its record
  };
  struct Get {
    NodeId from;
    ReplicaGet get;
    // Noted before the record is read, which waits for all that was staged by then: the floor claims that
    // too.
    VersionVector floor;
    std::vector<Actor> closed;
    bool floor_noted = false;
    BatchNumber last_committed = 0;  // when a worker was asked for its record
    // Of an inspection: hints that only the disk knows, the last of them being read first.
    std::vector<NodeId> hints_unread;
    std::vector<ReplicaGetReply::HeldHint> hints;
    Mark mark = {};  // noted before the record is read
    bool unaudited = false;
  };
  struct Read {
    std::variant<LatchRead, Get> purpose;
    std::optional<LeafCheck> leaf_check;
  };
  struct Scan {
    NodeId from;
    RequestNumber request = 0;
    std::vector<Partition> partitions;  // in order
    std::string after;
    bool with_floors = false;
    std::vector<ReplicaScanReply::PartitionFloor> floors;   // noted before the walk
    std::vector<Actor> closed;                              // then
    std::map<std::string, CausalContext> erased_meanwhile;  // by storage key: what was remembered of it
    LeafCheck leaf_check;                                   // only with floors that are audited
    std::vector<Mark> marks = {};                           // of each partition, noted before the walk
    ScanBounds bounds = {};
    bool may_skip_audit = false;
    bool unaudited = false;
  };
  // Gets of one key whose floors were noted.
  struct NotedGets {
    size_t count = 0;
    CausalContext erased_meanwhile;
  };
  // A get that waits for a commit; with the record that it will answer where that was read already.
  struct WaitingGet {
    Get get;
    std::optional<StoredRecord> record;
  };
  struct WaitingAnswer {
    NodeId to;
    Message message;
    size_t bytes = 0;  // of its records
  };

  // Each get or change that has waited counts as so many bytes of a step, besides its record.
  static constexpr size_t kStepBytesOfWaiter = 256;

  // A get sees committed state, so it waits while its key is being written. Returns that batch, or 0.
  BatchNumber batch_before_get(const Place& place) const;
  bool is_step_full() const { return step_bytes_ >= settings_.step_bytes_max; }
  static Time deadline_of(const Change& change);
  static size_t bytes_of(const Change& change);
  static bool needs_values(const StampPut& put, const RecordHead& newest);
  static bool needs_values(const Merge& merge, const RecordHead& newest);

  // These are as in KeyChanges.
  Status check_owned(const Place& place, std::string_view key) const override;
  Status check_room_for(size_t record_bytes) const override;
  Status check_arriving(Merge& merge) const override;
  Status not_whole() const override;
  size_t latched_keys() const override { return latches_.size(); }
  bool is_latched(const KeyIdentity& key) const override { return latches_.contains(key); }
  void take(Change&& change, Time now, WallMicros wall_now, MessageOutbox& outbox) override;
  void take_first(Change&& change, Moment moment, MessageOutbox& outbox) override;
  void latch(Change&& change) override;
  void run_latch(const KeyIdentity& key, const StoredRecord* stored, Time now, WallMicros wall_now,
                 MessageOutbox& outbox) override;
  void refuse_change(const Change& change, const Status& status, MessageOutbox& outbox) override;
  void answer_after_staged(NodeId to, Message message, MessageOutbox& outbox) override {
    answer(to, store_.last_staged(), std::move(message), outbox);
  }

  enum class Step : uint8_t { kDone, kWaits };
  // What is known of the key beyond the store's memory: a record just read from disk, or nothing.
  Step try_change(Change& change, const StoredRecord* stored, Time now, WallMicros wall_now,
                  MessageOutbox& outbox);
  // The arguments of one call of try_change().
  struct Attempt {
    const Place& place;
    Time deadline;
    const StoredRecord* stored;
    Moment moment;
    MessageOutbox& outbox;
  };
  // If one of these returns an error, the change is refused with it.
  Result<Step> try_to_apply(StampPut& put, const Attempt& attempt);
  Result<Step> try_to_apply(Merge& merge, const Attempt& attempt);
  Result<Step> try_to_apply(const EraseRecord& erase, const Attempt& attempt);
  Result<Step> try_to_apply(const KeyStep& step, const Attempt& attempt);
  // These two return nothing if the change has to wait. They have then arranged its next attempt.
  Result<std::optional<RecordHead>> find_head(const Attempt& attempt);
  Result<std::optional<Record>> find_values(const Attempt& attempt, const RecordHead& newest,
                                            bool takes_staged);
  template <class Found>
  static Result<Step> waits_or_fails(const Result<Found>& found) {
    return found.ok() ? Result<Step>(Step::kWaits) : found.status();
  }
  // Completes the context of the head. Returns whether the key has a record.
  bool fill_context(const Place& place, RecordHead& newest) const;
  bool is_absence_unchecked(const Place& place, const RecordHead& newest) const;
  void wait_for_read(const Attempt& attempt);
  Step wait_for_leaf_check(const Attempt& attempt);
  void on_latch_read(const LatchRead& latch, RecordRead&& read, Moment moment, MessageOutbox& outbox);
  void read(ReadRecord what, std::variant<LatchRead, Get> purpose, MessageOutbox& outbox);

  // `held` is given where needs_values() said so.
  void apply(StampPut& put, const RecordHead& newest, const Record* held, WallMicros wall_now,
             MessageOutbox& outbox);
  void report_unchanged(const StampPut& put, Record current, PutStamped stamped, MessageOutbox& outbox);
  void apply(Merge& merge, const RecordHead& newest, const Record* held, MessageOutbox& outbox);
  void apply(const EraseRecord& erase, const RecordHead& newest, const Record* held, WallMicros wall_now,
             MessageOutbox& outbox);
  bool is_of_dropped_bucket(const Place& place) const;
  void discard(const EraseRecord& erase, const RecordHead& newest, MessageOutbox& outbox);
  void stage(const Merge& merge, EncodedRecord record, const RecordHead& newest, MessageOutbox& outbox);
  void erase(const Place& place, const RecordHead& newest, const CausalContext& context);
  // A floor on either side speaks of this key too: contexts are raised by what it changes here.
  void apply_floors(Merge& merge, RecordHead& newest);
  bool tells_nothing(Merge& merge, const RecordHead& newest) const;
  bool is_under_floor(Partition partition, const RecordHead& head) const;
  void acknowledge_unchanged(const Merge& merge, MessageOutbox& outbox);
  void refuse(const StampPut& put, Status status, MessageOutbox& outbox);
  void refuse(const Merge& merge, Status status, MessageOutbox& outbox);
  void refuse(const EraseRecord& erase, Status status, MessageOutbox& outbox);
  static void refuse(const KeyStep& step, Status status, MessageOutbox& outbox);
  Status check_space(const Merge& merge, const RecordHead& newest) const;

  void find_hints(Get& waiting) const;
  void begin(Get&& waiting, MessageOutbox& outbox);
  void on_hint_read(Get waiting, const RecordRead& read, MessageOutbox& outbox);
  SumLeaf leaf_check_for(const Get& get) const;
  bool skips_audit(const ReplicaGet& get) const;
  bool skips_audit(const ScanStep& step) const;
  TokenRanges ranges_of(const ScanStep& step);
  TokenRanges positions_of(const ScanStep& step, size_t wanted);
  void begin_read(ReadSlice read, MessageOutbox& outbox);
  void answer_or_read(Get&& waiting, MessageOutbox& outbox);
  void on_record_read(Get&& waiting, RecordRead&& read, MessageOutbox& outbox);
  bool answered_from_memory(const Get& get, MessageOutbox& outbox);
  void answer(const Get& get, const Status& status, const StoredRecord& stored, MessageOutbox& outbox);
  void answer(NodeId to, BatchNumber after, Message message, MessageOutbox& outbox, size_t bytes = 0);
  bool may_wait(size_t bytes) const;
  static Status too_much_waits();
  void let_readers_go(BatchNumber batch, MessageOutbox& outbox);

  Status check_still_routed(const Change& change) const;
  void inspect(const Get& get, ReplicaGetReply& reply) const;
  void note_floors(Scan& scan) const;
  BatchNumber batch_to_await(const Scan& scan) const;
  Mark mark_for(const Scan& scan, std::string_view storage_key) const;
  void add_floor(const Get& get, ReplicaGetReply& reply);

  const Settings settings_;
  const Ring* ring_;
  RecordStore& store_;
  const HintStore& hints_;
  const Wholeness& wholeness_;
  std::string puts_refused_;
  BucketSizes bucket_sizes_;

  std::unordered_map<KeyIdentity, Latch> latches_;
  size_t latched_bytes_ = 0;
  Statistics statistics_;
  ReplicaRuns runs_;
  ReplicaCounts counts_{settings_.self, store_, wholeness_};
  std::unordered_map<uint64_t, Read> reads_;  // by ticket
  std::unordered_map<uint64_t, Scan> scans_;  // by ticket
  std::unordered_map<KeyIdentity, NotedGets> noted_;
  // The leaves that are being checked for a change, each with the other latches that wait for that check.
  std::unordered_map<LeafId, std::vector<KeyIdentity>> leaf_waiters_;
  uint64_t last_ticket_ = 0;
  std::multimap<BatchNumber, WaitingGet> gets_waiting_;
  std::multimap<BatchNumber, ReadSlice> scans_waiting_;
  std::multimap<BatchNumber, WaitingAnswer> answers_waiting_;
  std::multimap<BatchNumber, KeyIdentity> latches_waiting_;
  size_t waiting_bytes_ = 0;   // of records that those gets and answers hold
  BatchNumber committed_ = 0;  // What waits for this batch or an earlier one is the backlog.
  size_t step_bytes_ = 0;
};

}  // namespace ringkv
