// One node's records: read the newest or the committed state of a key, stage a new one, hand batches to the
// disk.
//
// Every change is staged into the open batch: the record, its leaf (as part of the batch's one journal entry)
// and this life's counter, so that after kill -9 leaves and floors are exact without reading data. While one
// batch is being committed elsewhere the next is gathered; groups form by themselves. What is staged or under
// way is pinned in memory, so that a stamp always sees every earlier one (newest), while gets see only what
// is committed.
//
// Loop thread. What must wait for the disk is read from the engine by a worker.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/outbox.h"
#include "base/ring/token.h"
#include "storage/buckets/bucket_map.h"
#include "storage/cache/engine_odds.h"
#include "storage/cache/large_record_cache.h"
#include "storage/cache/record_cache.h"
#include "storage/cache/version_cache.h"
#include "storage/change_marks.h"
#include "storage/engine/engine.h"
#include "storage/expired_values.h"
#include "storage/expiry/due_positions.h"
#include "storage/floor_table.h"
#include "storage/merkle/leaf_audit.h"
#include "storage/merkle/leaf_journal.h"
#include "storage/merkle/leaf_table.h"
#include "storage/merkle/marker_counts.h"
#include "storage/place.h"
#include "storage/record/record_codec.h"
#include "storage/record/record_hash.h"
#include "storage/recovery.h"

namespace ringkv {

// The new state of a record whose bucket has indexes.
struct ListedChange {
  std::shared_ptr<const std::string> bytes;  // nullptr: the batch erases the record
  bool was_absent = false;                   // The key had no version before this batch.
};
using ListedChanges = std::map<std::string, ListedChange>;  // by storage key

// A batch on its way to the disk.
struct Commit {
  BatchNumber number = 0;
  bool sync = false;
  std::unique_ptr<Batch> batch;
  std::vector<KeyIdentity> keys;
  size_t bytes = 0;
  std::vector<std::pair<Partition, Mark>> marks = {};  // those that this batch changes
  std::vector<Token> tokens = {};                      // one for each of `keys`
  std::vector<std::string> storage_keys = {};          // the same, unless some were not kept
  ListedChanges listed = {};
  std::vector<Partition> dropped = {};  // in order
  // If this is set, it runs on the commit thread, and adds to the batch before that is written.
  std::function<Status(Engine&, Batch&)> complete = {};
};

class RecordStore {
 public:
  struct Settings {
    std::string secret;               // of the ring description
    uint64_t cache_bytes = 0;         // for heads of records
    uint64_t record_cache_bytes = 0;  // The bucket map and the large records take their memory from these.
  };
  struct CacheStatistics {
    uint64_t head_hits = 0;
    uint64_t head_misses = 0;
    uint64_t record_hits = 0;
    uint64_t record_misses = 0;
  };

  RecordStore(Engine& engine, RecoveredStore recovered, const Settings& settings);

  // The newest head of a key, staged ones included; one of an absent key is empty. Nothing: only the disk
  // knows.
  Result<std::optional<RecordHead>> newest_head(const Place& place) { return newest_head(place, nullptr); }
  // For who can have a worker read it instead: also nothing where that is likely to be cheaper.
  Result<std::optional<RecordHead>> newest_head_at_hand(const Place& place) {
    return newest_head(place, &odds_of_changes_);
  }

  // A key's staged record, if this life has stamped it.
  std::optional<StoredRecord> staged_record(const Place& place) const;

  // The head of the committed record, where memory knows it. Nothing: it must be read.
  std::optional<RecordHead> committed_head(const Place& place);

  // A key's record as the engine shows it: committed, unless the key is being written.
  // What is wanted of it is kept for the next time: a head takes a fraction of a record's room.
  enum class Wanted : uint8_t { kRecord, kHead };
  Result<Lookup> read_cached(const Place& place, StoredRecord& record, Wanted wanted = Wanted::kRecord);

  // Keeps likewise what a worker has found, unless the key may have changed since it was asked.
  void remember(const Place& place, StoredRecord& record, Wanted wanted,
                BatchNumber last_committed_when_asked);
  // The same for the head of a record that a walk has found, and that is about to be changed.
  void remember_head(const Place& place, const RecordHead& head, BatchNumber last_committed_when_asked);
  BatchNumber last_committed() const { return (under_way_ != 0 ? under_way_ : open_batch()) - 1; }

  // The batch that must be committed before the key's committed state is its newest; 0: it is.
  BatchNumber pending(const Place& place) const;

  // The batch under way that holds the key, or 0. The engine may show what is being written before it is
  // synced.
  BatchNumber being_written(const Place& place) const;
  // The same for any key of the leaf.
  BatchNumber leaf_being_written(LeafId leaf) const {
    return under_way_ != 0 && audit_.is_changed_by(leaf, under_way_) ? under_way_ : 0;
  }

  // Whether memory alone proves that the leaf has no record, staged or committed.
  bool is_leaf_empty(LeafId leaf) const;

  // The next dot of this life. Each is used once.
  Dot next_dot() { return {actor_, ++counter_}; }
  const Actor& actor() const { return actor_; }
  uint64_t counter() const { return counter_; }  // of the last dot

  // All dots up to here in this partition have been merged here, staged ones included: of this life its
  // present counter, of its earlier ones their last, of others what rounds have raised. Closed lives aren't
  // listed.
  Floor floor(Partition partition) const;
  bool floor_covers(Partition partition, const Dot& dot) const;  // closed lives too
  // What floor() leaves out where the partition is limited.
  FloorTail floor_tail(Partition partition) const { return floors_.tail(partition, own_lives().vector); }
  // Those of which nothing is lacking there.
  const std::vector<Actor>& closed(Partition partition) const { return floors_.closed(partition); }
  // The part of an absent record's context that it must not forget (storage/floor_table.h).
  const CausalContext& erased(Partition partition) const { return floors_.erased(partition); }
  // This node's own lives alone: what is merged here, whatever the partition; but not in limited ones. Boots
  // that the floors have outgrown are left out.
  Floor own_lives() const;
  const FloorTable& floors() const { return floors_; }

  // Behind all that is staged, in the same order on disk. Raises highest_time() too. `closed`: of which
  // nothing is lacking there, where the floor comes from; its floor becomes everything.
  void raise_floor(Partition partition, const Floor& floor, const CausalContext& erased,
                   const std::vector<Actor>& closed = {});
  void raise_floors(const std::vector<Partition>& partitions, const Floor& floor);  // in order
  // By what another node claims of a limited partition, as far as the floor reaches to where that begins.
  void extend_floor(Partition partition, const FloorTail& tail);
  // Only tests call this function, to build the stores in which earlier releases have closed boots.
  void close_lives(const std::vector<Actor>& ended);
  // Of a partition that isn't owned: lives that are closed from now on don't count there.
  void leave_out_of_closing(Partition partition);

  const RetiredBoots& retired() const { return *retired_; }
  // Adds the batch to the list, and stages it. A batch that is known, or follows an unknown one, is ignored.
  void learn(RetiredBatch batch);
  // Every write of the boots under the mark has been merged in this partition.
  void retire(Partition partition, const Mark& mark);
  // See FloorTable::outgrow.
  void outgrow(const Mark& mark);
  // The highest mark of each partition's floor, as far as it is committed. It holds for a committed record
  // that is read after the mark. A later mark may cover a version that the reader has missed.
  const std::vector<Mark>& committed_marks() const { return committed_marks_; }
  // Grows whenever one of those changes.
  uint64_t mark_commits() const { return mark_commits_; }

  // Records, or a floor that stands for deleted ones.
  bool has_anything_of(Partition partition) const;
  void reset_floor(Partition partition);

  // All of the partition goes: records, digests and floor; it is limited from now on (storage/floor_table.h).
  // Nobody may be reading or writing there. `own_lives`: no later than the node has last stamped there.
  void drop(Partition partition, const VersionVector& own_lives);
  // Until that is committed what was there can still be read, and nothing may be written there.
  bool is_dropping(Partition partition) const { return dropping_.contains(partition); }

  // Everything staged so far is on disk (or in the log) once this batch is committed; 0: it is already.
  BatchNumber last_staged() const;

  // No earlier than the hybrid time of all that was ever stamped or merged here.
  HybridTime highest_time() const { return highest_time_; }
  void raise_time(HybridTime time) { highest_time_ = std::max(highest_time_, time); }

  // Puts back what stage() left out of a context. Not the whole floor: that covers what is staged and not
  // committed yet, and who got it with a committed record would replace siblings that nobody has seen.
  // The context reads its marks by this store's list afterwards. `mark` must hold for the record. It then
  // stands for the retired ones of the boots that were left out.
  void restore(CausalContext& context, const Mark& mark = {}) const;

  // Its context is filled.
  EncodedRecord encoded(const Place& place, std::string_view key, const Record& record) const;

  // The record takes the place of the one whose head is `before` (the newest). On disk its context may be
  // stripped of what the floor covers.
  void stage(const Place& place, EncodedRecord record, const RecordHead& before);
  // A record without versions, only a context, is one like others. Its leaf counts it only in the hash.
  void stage(const MetaRecord& record);
  // The record goes: nothing of it is live and its whole context lies under the floor, or there is nothing
  // left of it. `context` is what is remembered of it in erased(), with the dots of `before`.
  void erase(const Place& place, const RecordHead& before, const CausalContext& context);
  // Erases a record of a dropped bucket. Its context is not remembered, because the floor may not cover it.
  void discard(const Place& place, const RecordHead& before);
  // Adds an entry to one of the sweeper's queues. The functions above keep their records' entries themselves.
  void enqueue(const Due& due, std::string_view storage_key);
  // Says whether the next changes should fill Commit::storage_keys.
  void keep_storage_keys(bool keeps) { keeps_storage_keys_ = keeps; }
  // From now on, the changes of these buckets fill Commit::listed. They are given by their stored names.
  void list_changes_of(std::set<std::string, std::less<>> buckets);

  // Hints and indexes share the batches through these.
  void stage(Family family, std::string_view key, std::string_view value);
  void stage_erasure(Family family, std::string_view key);
  void stage_erasure(Family family, std::string_view lower, std::string_view upper);

  // The open batch will be synced, and with it all that was written before; also an empty one.
  void require_sync() { open_sync_ = true; }

  // Everything committed is on disk: no buffered batch since the last synced one.
  bool is_synced() const { return synced_; }

  // The batch that is being committed; 0: none.
  BatchNumber under_way() const { return under_way_; }

  BatchNumber open_batch() const { return journal_.next_number(); }
  bool has_staged() const { return !open_batch_->empty() || open_sync_ || floors_.has_changes(); }
  size_t staged_keys() const { return pinned_.size(); }
  size_t staged_bytes() const { return open_batch_->bytes() + under_way_bytes_; }

  // Closes the open batch for writing elsewhere. One at a time, until committed().
  Commit take();
  void committed(const Commit& commit);

  // A read whose result may overrule another owner's version adds up the leaves that it touches, and they are
  // checked (storage/merkle/leaf_audit.h). A mismatch notes the partition as lost and returns UNAVAILABLE.
  LeafCheck begin_leaf_check() { return audit_.begin(); }
  Status finish_leaf_check(LeafCheck check, const LeafSums& sums);
  bool is_leaf_verified(LeafId leaf) const { return audit_.is_verified(leaf); }

  // Stages a note that the partition has lost records. The next boot treats that like a damaged file, and
  // checks all other partitions too, so only the first note is written. Returns a description of the loss.
  std::string note_loss(Partition partition);
  bool has_noted_loss() const { return loss_noted_in_ != 0; }
  // CORRUPTION once that note is on disk. The store must then be closed and opened again.
  Status loss() const;

  // These two are for readers on other threads.
  const ChangeMarks& changes() const { return *changes_; }
  const Floor& past_boots() const { return past_boots_; }

  const CacheStatistics& cache_statistics() const { return cache_statistics_; }
  const LeafTable& leaves() const { return leaves_; }
  const MarkerCounts& markers() const { return markers_; }
  BucketMap& bucket_map() { return bucket_map_; }
  const BucketMap& bucket_map() const { return bucket_map_; }
  DuePositions& due_positions() { return due_positions_; }
  const DuePositions& due_positions() const { return due_positions_; }
  ExpiredValues& expired() { return expired_; }
  const ExpiredValues& expired() const { return expired_; }
  // The place is about to be read, or written to. Tables of many MiB miss the processor's cache at each key.
  void prefetch(const Place& place) const {
    heads_.prefetch(place.identity);
    records_.prefetch(place.identity);
    leaves_.prefetch(place.leaf);
  }
  // The records are about to be read. The batch waits for memory twice, instead of twice for each key.
  void prefetch_records(std::span<const Place> places) const {
    for (const Place& place : places) records_.prefetch(place.identity);
    for (const Place& place : places) records_.prefetch_bytes(place.identity);
  }

 private:
  struct Pinned {
    EncodedRecord record;           // its bytes only where they will be cached
    SharedRecord large;             // the same bytes, if they are large
    BatchNumber batch = 0;          // of the newest state
    BatchNumber earlier_batch = 0;  // of the one before, if that was under way when it was staged again
  };

  Result<std::optional<RecordHead>> newest_head(const Place& place, EngineOdds* odds);
  std::optional<RecordHead> cached_head(const Place& place);
  Result<Lookup> look_up(const Place& place, std::string& bytes, EngineOdds* odds);  // none: always
  void keep(const Place& place, StoredRecord& record, Wanted wanted);
  VersionVector unknown_of(const Floor& floor) const;
  void strip_for_disk(Partition partition, EncodedRecord& record) const;
  void pin(const Place& place, EncodedRecord record);
  bool lists_changes_at(const Place& place) const;
  void list_change(const Place& place, std::shared_ptr<const std::string> bytes, const RecordHead& before);
  void update_queue(const Place& place, const RecordHead& before, const RecordHead& after);
  void update_leaf(const Place& place, const RecordHead& before, const RecordHead& after);
  bool find_cached(const Place& place, StoredRecord& record);
  void share_out_cache_memory();

  Engine& engine_;
  const uint64_t record_cache_bytes_;
  const RecordHasher hasher_;
  const Actor actor_;
  const Floor past_boots_;
  const std::unique_ptr<RetiredBoots> retired_;

  uint64_t counter_ = 0;  // of this life; the highest dot stamped
  HybridTime highest_time_ = 0;
  FloorTable floors_;
  Floor claimed_boots_;  // the past boots that the floors have not outgrown
  std::vector<Mark> committed_marks_;
  uint64_t mark_commits_ = 0;
  LeafTable leaves_;
  MarkerCounts markers_;
  BucketMap bucket_map_;
  DuePositions due_positions_;
  ExpiredValues expired_;
  LeafJournal journal_;
  LeafAudit audit_;
  VersionCache heads_;
  RecordCache records_;                // of no key that is pinned
  LargeRecordCache large_records_;     // the same
  uint64_t cache_bytes_given_up_ = 0;  // by `records_`
  CacheStatistics cache_statistics_;
  // Apart: new keys are soon known to be absent, however much must be read of old ones.
  EngineOdds odds_of_changes_;
  EngineOdds odds_of_reads_;
  std::unordered_map<KeyIdentity, Pinned> pinned_;
  const std::unique_ptr<ChangeMarks> changes_ = std::make_unique<ChangeMarks>();

  std::unique_ptr<Batch> open_batch_;
  std::vector<KeyIdentity> open_keys_;
  std::vector<Token> open_tokens_;
  std::vector<std::string> open_storage_keys_;
  bool keeps_storage_keys_ = false;
  std::set<std::string, std::less<>> listed_buckets_;
  ListedChanges open_listed_;
  bool open_sync_ = false;
  bool synced_ = true;         // what a life finds was synced before its boot was
  BatchNumber under_way_ = 0;  // 0: none
  size_t under_way_bytes_ = 0;
  std::map<Partition, BatchNumber> dropping_;  // the batch with which it goes
  BatchNumber loss_noted_in_ = 0;
  std::string loss_;
};

}  // namespace ringkv
