#include "storage/record_store.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "storage/engine/lost_ranges.h"
#include "storage/expiry/due_queue.h"
#include "storage/record/storage_key.h"
#include "storage/retired_records.h"

namespace ringkv {
namespace {

// A key that is written in life after life would carry them all. A short context isn't worth stripping: what
// is stripped must be filled with the whole floor whenever it leaves the node.
constexpr size_t kContextEntriesKept = 8;

}  // namespace

RecordStore::RecordStore(Engine& engine, RecoveredStore recovered, const Settings& settings)
    : engine_(engine),
      record_cache_bytes_(settings.record_cache_bytes),
      hasher_(settings.secret),
      actor_(recovered.actor),
      past_boots_(std::move(recovered.past_boots)),
      retired_(std::move(recovered.retired)),
      highest_time_(std::max(past_boots_.highest_time, recovered.leaves.end.stamper.highest_time)),
      floors_(std::move(recovered.floors)),
      claimed_boots_(claimed_boots(past_boots_, floors_)),
      leaves_(std::move(recovered.leaves.leaves)),
      markers_(std::move(recovered.markers)),
      bucket_map_(leaves_, recovered.rows ? *std::move(recovered.rows) : RowTable(leaves_)),
      journal_(leaves_, recovered.leaves.end, recovered.leaves.waiting),
      audit_(leaves_, journal_.next_number() - 1),
      heads_(settings.cache_bytes),
      records_(settings.record_cache_bytes),
      open_batch_(engine.new_batch()) {
  for (Partition partition = 0; partition < leaves_.partitions(); ++partition)
    committed_marks_.push_back(floors_.floor(partition).highest_mark());
  share_out_cache_memory();
}

Result<std::optional<RecordHead>> RecordStore::newest_head(const Place& place, EngineOdds* odds) {
  const auto pinned = pinned_.find(place.identity);
  if (pinned != pinned_.end()) return std::optional<RecordHead>(pinned->second.record.head);
  // The commit thread reads the old record of a listed change, and all buckets would wait if it had to go to
  // the disk. So our caches don't count here, and a worker reads the record first unless the engine has it.
  const bool uses_caches = odds == nullptr || !lists_changes_at(place);
  if (std::optional<RecordHead> head = uses_caches ? cached_head(place) : std::nullopt) return head;
  StoredRecord record;
  if (!uses_caches || !find_cached(place, record)) {
    std::string bytes;
    const Result<Lookup> found = look_up(place, bytes, odds);
    if (!found.ok()) return found.status();
    if (*found == Lookup::kWouldBlock) return std::optional<RecordHead>();
    if (*found == Lookup::kAbsent) return std::optional<RecordHead>(RecordHead());
    record = StoredRecord(std::move(bytes));
  }
  Result<RecordHead> head = decode_record_head(record.bytes());
  if (!head.ok()) return head.status();
  return std::optional<RecordHead>(std::move(*head));
}

// Tombstones and bare contexts count as no key, so the hash decides.
bool RecordStore::is_leaf_empty(LeafId leaf) const {
  if (planted(Plant::kRunTrustsAnyLeaf)) return true;
  if (planted(Plant::kRunCountsKeys)) return leaves_.at(leaf).keys == 0;
  return leaves_.at(leaf) == Leaf();
}

std::optional<RecordHead> RecordStore::committed_head(const Place& place) {
  if (pinned_.contains(place.identity)) return std::nullopt;
  return cached_head(place);
}

std::optional<RecordHead> RecordStore::cached_head(const Place& place) {
  std::optional<RecordHead> head = heads_.find(place.identity);
  ++(head ? cache_statistics_.head_hits : cache_statistics_.head_misses);
  return head;
}

bool RecordStore::find_cached(const Place& place, StoredRecord& record) {
  if (const std::optional<std::string_view> bytes = records_.find(place.identity)) {
    record = StoredRecord(std::string(*bytes));
    return true;
  }
  SharedRecord large = large_records_.find(place.identity);
  if (large == nullptr) return false;
  record = StoredRecord(std::move(large));
  return true;
}

Result<Lookup> RecordStore::read_cached(const Place& place, StoredRecord& record, Wanted wanted) {
  if (find_cached(place, record)) {
    ++cache_statistics_.record_hits;
    return Lookup::kFound;
  }
  ++cache_statistics_.record_misses;
  std::string bytes;
  Result<Lookup> found = look_up(place, bytes, &odds_of_reads_);
  if (!found.ok() || *found != Lookup::kFound) return found;
  if (bytes.empty()) return empty_record();
  record = StoredRecord(std::move(bytes));
  if (pending(place) == 0) keep(place, record, wanted);
  return found;
}

Result<Lookup> RecordStore::look_up(const Place& place, std::string& bytes, EngineOdds* odds) {
  if (odds != nullptr && !odds->is_worth_a_look()) return Lookup::kWouldBlock;
  Result<Lookup> found = engine_.get_cached(Family::kData, place.storage_key, bytes);
  if (odds != nullptr && found.ok()) odds->on_look(*found != Lookup::kWouldBlock);
  return found;
}

void RecordStore::remember(const Place& place, StoredRecord& record, Wanted wanted,
                           BatchNumber last_committed_when_asked) {
  bool overtaken = changes_->changed_after(place.identity, last_committed_when_asked);
  if (planted(Plant::kKeepOvertakenRead)) overtaken = false;
  if (!record.bytes().empty() && !overtaken) keep(place, record, wanted);
}

void RecordStore::remember_head(const Place& place, const RecordHead& head,
                                BatchNumber last_committed_when_asked) {
  bool overtaken = changes_->changed_after(place.identity, last_committed_when_asked);
  if (planted(Plant::kKeepOvertakenHead)) overtaken = false;
  if (!overtaken) heads_.insert(place.identity, head);
}

void RecordStore::keep(const Place& place, StoredRecord& record, Wanted wanted) {
  if (wanted == Wanted::kHead) {
    const Result<RecordHead> head = decode_record_head(record.bytes());
    if (head.ok() && heads_.insert(place.identity, *head)) return;
  }
  if (!is_large_record(record.bytes())) return records_.insert(place.identity, record.bytes());
  if (record.share() == nullptr) return;
  large_records_.insert(place.identity, record.share());
  share_out_cache_memory();
}

std::optional<StoredRecord> RecordStore::staged_record(const Place& place) const {
  const auto pinned = pinned_.find(place.identity);
  if (pinned == pinned_.end() || pinned->second.record.bytes == nullptr) return std::nullopt;
  const Pinned& staged = pinned->second;
  return staged.large != nullptr ? StoredRecord(staged.large) : StoredRecord(*staged.record.bytes);
}

BatchNumber RecordStore::pending(const Place& place) const {
  const auto pinned = pinned_.find(place.identity);
  return pinned == pinned_.end() ? 0 : pinned->second.batch;
}

BatchNumber RecordStore::being_written(const Place& place) const {
  if (under_way_ == 0) return 0;
  const auto pinned = pinned_.find(place.identity);
  if (pinned == pinned_.end()) return 0;
  const bool written = pinned->second.batch == under_way_ || pinned->second.earlier_batch == under_way_;
  return written ? under_way_ : 0;
}

Floor RecordStore::own_lives() const {
  Floor floor = claimed_boots_;
  floor.vector.raise(actor_, counter_);
  floor.highest_time = highest_time_;
  return floor;
}

Floor RecordStore::floor(Partition partition) const {
  Floor floor = own_lives();
  if (floors_.is_limited(partition)) {
    floor.vector.erase_if([&](const auto& own) { return !floors_.claims_own(partition, own.actor); });
  }
  floor.vector.join(floors_.floor(partition));
  return floor;
}

bool RecordStore::floor_covers(Partition partition, const Dot& dot) const {
  if (dot.actor.node == actor_.node && floors_.claims_own(partition, dot.actor)) {
    if (dot.actor == actor_) return dot.counter <= counter_;
    if (claimed_boots_.covers(dot)) return true;
  }
  return floors_.covers(partition, dot);
}

// Nobody else can know more of this life than it does itself.
VersionVector RecordStore::unknown_of(const Floor& floor) const {
  VersionVector unknown = floor.vector;
  unknown.erase_if([this](const VersionVector::Entry& entry) {
    return entry.actor == actor_ || claimed_boots_.covers({entry.actor, entry.counter});
  });
  return unknown;
}

void RecordStore::raise_floor(Partition partition, const Floor& floor, const CausalContext& erased,
                              const std::vector<Actor>& closed) {
  highest_time_ = std::max({highest_time_, floor.highest_time, erased.highest_time});
  // What was erased there lay under its floor, by lives that are closed there perhaps, and not here.
  Floor all = floor;
  all.join(erased);
  for (const Actor& actor : closed) all.vector.raise(actor, UINT64_MAX);
  floors_.raise(partition, floors_.is_limited(partition) ? all.vector : unknown_of(all), erased);
}

void RecordStore::raise_floors(const std::vector<Partition>& partitions, const Floor& floor) {
  highest_time_ = std::max(highest_time_, floor.highest_time);
  floors_.raise(partitions, unknown_of(floor));
}

void RecordStore::extend_floor(Partition partition, const FloorTail& tail) {
  Floor reached;
  for (const VersionVector::Entry& entry : tail.up_to.entries()) {
    if (!floor_covers(partition, {entry.actor, tail.after.counter_of(entry.actor)})) continue;
    reached.vector.raise(entry.actor, entry.counter);
  }
  if (!reached.vector.empty()) raise_floor(partition, reached, {});
}

void RecordStore::close_lives(const std::vector<Actor>& ended) { floors_.close(ended); }

void RecordStore::learn(RetiredBatch batch) {
  if (retired_->add(std::move(batch))) stage(retired_record(*retired_, retired_->size() - 1));
}

void RecordStore::retire(Partition partition, const Mark& mark) {
  VersionVector marks;
  marks.add_mark(mark);
  floors_.raise(partition, marks, {});
}

void RecordStore::outgrow(const Mark& mark) {
  floors_.outgrow(mark);
  claimed_boots_ = claimed_boots(std::move(claimed_boots_), floors_);
}

void RecordStore::leave_out_of_closing(Partition partition) {
  if (floors_.is_limited(partition)) return;
  if (has_anything_of(partition)) return floors_.limit_as_it_is(partition);
  floors_.limit(partition, {});
}

bool RecordStore::has_anything_of(Partition partition) const {
  return leaves_.partition_total(partition) != Leaf() || !floors_.floor(partition).empty() ||
         !erased(partition).vector.empty();
}

void RecordStore::reset_floor(Partition partition) { floors_.reset(partition); }

BatchNumber RecordStore::last_staged() const { return has_staged() ? open_batch() : under_way_; }

void RecordStore::restore(CausalContext& context, const Mark& mark) const {
  context.vector.read_marks_by(retired_.get());
  if (!context.stripped) return;
  context.vector.raise(mark.entry().actor, mark.number);
  fill(context, context.vector.covers(floors_.outgrown()) ? claimed_boots_ : past_boots_);
  context.vector.shorten();
}

EncodedRecord RecordStore::encoded(const Place& place, std::string_view key, const Record& record) const {
  CHECK(!record.context.stripped);
  EncodedRecord encoded;
  encoded.head = head_of(record, hasher_.hash(place.digest, record), content_bytes(key, record));
  auto bytes = std::make_shared<std::string>();
  encode_record(record, encoded.head.hash, encoded.head.content_bytes, *bytes);
  encoded.bytes = std::move(bytes);
  if (!is_large_record(*encoded.bytes)) return encoded;
  for (const Version& version : record.versions) encoded.indexes.push_back(version.value.index());
  return encoded;
}

// A bare context stays whole: its hash is over it. Once boots are retired, marks keep contexts short instead.
void RecordStore::strip_for_disk(Partition partition, EncodedRecord& record) const {
  if (record.head.dots.empty() || floors_.is_limited(partition) || retired_->size() > 0) return;
  if (record.head.context.vector.entries().size() <= kContextEntriesKept) return;
  strip(record.head.context, past_boots_, actor_);
  if (!record.head.context.stripped) return;
  // The oldest lives are forgotten one day, and who reads a value must be able to replace it even then.
  for (const Dot& dot : record.head.dots) record.head.context.vector.raise(dot.actor, dot.counter);
  Result<Record> stripped = decode_record(*record.bytes);
  CHECK(stripped.ok());  // whoever stages has encoded or decoded it
  stripped->context = record.head.context;
  auto bytes = std::make_shared<std::string>();
  encode_record(*stripped, record.head.hash, record.head.content_bytes, *bytes);
  record.bytes = std::move(bytes);
}

void RecordStore::stage(const Place& place, EncodedRecord record, const RecordHead& before) {
  CHECK(!record.head.absent());
  highest_time_ = std::max(highest_time_, record.head.context.highest_time);
  strip_for_disk(place.partition, record);
  open_batch_->put(Family::kData, place.storage_key, *record.bytes);
  update_queue(place, before, record.head);
  update_leaf(place, before, record.head);
  if (lists_changes_at(place)) list_change(place, record.bytes, before);
  // Gets go first to the owner that puts go to; the others are asked for the head alone.
  const bool stamped_here =
      std::binary_search(record.head.dots.begin(), record.head.dots.end(), Dot{actor_, counter_});
  if (!stamped_here) record.bytes = nullptr;
  pin(place, std::move(record));
}

void RecordStore::erase(const Place& place, const RecordHead& before, const CausalContext& context) {
  CausalContext remembered = context;
  restore(remembered);
  for (const Dot& dot : before.dots) remembered.vector.raise(dot.actor, dot.counter);
  floors_.add_erased(place.partition, remembered);
  highest_time_ = std::max(highest_time_, remembered.highest_time);
  discard(place, before);
}

void RecordStore::discard(const Place& place, const RecordHead& before) {
  open_batch_->erase(Family::kData, place.storage_key);
  update_queue(place, before, {});
  update_leaf(place, before, {});
  bool is_listed = lists_changes_at(place);
  if (planted(Plant::kIndexSkipsErasure)) is_listed = false;
  if (is_listed) list_change(place, nullptr, before);
  pin(place, {});
}

// The new entry is written even if it equals the old one, which the sweeper may have moved to the waiting
// list. Only the sweeper erases entries there.
void RecordStore::update_queue(const Place& place, const RecordHead& before, const RecordHead& after) {
  const bool had_entry = before.transient && before.hash != Hash128();
  if (had_entry && !(after.transient && after.due == before.due))
    open_batch_->erase(Family::kDigests,
                       queue_key(queued_at(before.due, place.storage_key), place.storage_key));
  expired_.on_replaced(place, before);
  bool gets_entry = after.transient;
  if (planted(Plant::kRenewalAddsNoEntry) && had_entry && before.due.kind == after.due.kind)
    gets_entry = false;
  if (gets_entry) enqueue(queued_at(after.due, place.storage_key), place.storage_key);
}

void RecordStore::enqueue(const Due& due, std::string_view storage_key) {
  open_batch_->put(Family::kDigests, queue_key(due, storage_key), "");
  due_positions_.on_staged(due);
}

void RecordStore::pin(const Place& place, EncodedRecord record) {
  records_.erase(place.identity);
  large_records_.erase(place.identity);
  changes_->mark(place.identity, open_batch());
  const auto [pinned, is_new] = pinned_.try_emplace(place.identity);
  Pinned& pin = pinned->second;
  if (is_new || pin.batch != open_batch()) {
    open_keys_.push_back(place.identity);
    open_tokens_.push_back(place.token);
    if (keeps_storage_keys_) open_storage_keys_.push_back(place.storage_key);
    pin.earlier_batch = pin.batch;
    pin.batch = open_batch();
  }
  const bool is_large = record.bytes != nullptr && is_large_record(*record.bytes);
  pin.large = is_large ? share_record(record.bytes, record.indexes) : nullptr;
  pin.record = std::move(record);
}

// A change that stayed in the list would hide later ones, if its bucket came back before the batch closes.
void RecordStore::list_changes_of(std::set<std::string, std::less<>> buckets) {
  listed_buckets_ = std::move(buckets);
  std::erase_if(open_listed_,
                [this](const auto& change) { return !listed_buckets_.contains(bucket_in(change.first)); });
}

bool RecordStore::lists_changes_at(const Place& place) const {
  return !listed_buckets_.empty() && listed_buckets_.contains(bucket_in(place.storage_key));
}

void RecordStore::list_change(const Place& place, std::shared_ptr<const std::string> bytes,
                              const RecordHead& before) {
  open_listed_.try_emplace(place.storage_key, ListedChange{.was_absent = before.dots.empty()})
      .first->second.bytes = std::move(bytes);
}

void RecordStore::update_leaf(const Place& place, const RecordHead& before, const RecordHead& after) {
  Leaf leaf = leaves_.at(place.leaf);
  audit_.on_change(place.leaf, leaf, open_batch());
  leaf.hash ^= before.hash;
  leaf.hash ^= after.hash;
  leaf.keys += (after.content_bytes > 0 ? 1 : 0);
  leaf.keys -= (before.content_bytes > 0 ? 1 : 0);
  leaf.bytes += after.content_bytes - before.content_bytes;
  leaves_.set(place.leaf, leaf);
  markers_.on_change(place.leaf, place.storage_key, before, after);
  bucket_map_.on_change(place.token, place.storage_key, before, after);
  if (!planted(Plant::kForgetLeaf)) journal_.touch(place.leaf);
}

// Large records may take half of what the map leaves. The cache of small records shrinks by an eighth for
// each eighth of its size that those two have taken. It starts empty each time, and stays small until the
// next boot.
void RecordStore::share_out_cache_memory() {
  const uint64_t eighth = record_cache_bytes_ / 8;
  const uint64_t of_map = std::min(bucket_map_.table().memory_bytes(), record_cache_bytes_);
  large_records_.set_limit((record_cache_bytes_ - of_map) / 2);
  const uint64_t taken = of_map + large_records_.memory_bytes();
  if (eighth == 0 || taken < cache_bytes_given_up_ + eighth) return;
  cache_bytes_given_up_ = taken / eighth * eighth;
  records_ = RecordCache(record_cache_bytes_ - cache_bytes_given_up_);
}

void RecordStore::stage(const MetaRecord& record) {
  open_batch_->put(Family::kMeta, record.key, record.value);
  open_sync_ = true;
}

void RecordStore::stage(Family family, std::string_view key, std::string_view value) {
  open_batch_->put(family, key, value);
}

void RecordStore::stage_erasure(Family family, std::string_view key) { open_batch_->erase(family, key); }

void RecordStore::stage_erasure(Family family, std::string_view lower, std::string_view upper) {
  open_batch_->erase_range(family, lower, upper);
}

void RecordStore::drop(Partition partition, const VersionVector& own_lives) {
  const StorageKeyRange range = storage_key_range(partition, partition, leaves_.partitions());
  open_batch_->erase_range(Family::kData, range.lower, range.upper);
  open_batch_->erase_range(Family::kDigests, waiting_key(range.lower), waiting_key(range.upper));
  bucket_map_.on_drop(partition);
  if (leaves_.page(partition) != nullptr) {
    for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
      const LeafId id = partition * kLeavesPerPartition + leaf;
      if (leaves_.at(id) == Leaf()) continue;
      journal_.touch(id);
      audit_.on_change(id, leaves_.at(id), open_batch());
    }
    leaves_.set_page(partition, {});
    markers_.drop(partition);
  }
  if (!planted(Plant::kKeepFloorOfDropped)) floors_.limit(partition, own_lives);
  dropping_[partition] = open_batch();
  changes_->mark_all(open_batch());
}

Status RecordStore::finish_leaf_check(LeafCheck check, const LeafSums& sums) {
  const std::optional<LeafId> wrong = audit_.finish(check, sums);
  if (planted(Plant::kTrustAbsence)) return {};
  if (!wrong) return {};
  return unavailable(cat("has lost data: ", note_loss(*wrong / kLeavesPerPartition),
                         "; it will fetch the other owners' copies"));
}

std::string RecordStore::note_loss(Partition partition) {
  const OpenedEngine::LostRange range = misfit_range(partition, partition, leaves_.partitions());
  if (!has_noted_loss()) {
    stage(MetaRecord{std::string(kLostRangesKey), encode_lost_ranges({range})});
    loss_noted_in_ = open_batch();
    loss_ = range.why;
  }
  return range.why;
}

Status RecordStore::loss() const {
  return has_noted_loss() && loss_noted_in_ <= last_committed() ? corruption(loss_) : Status();
}

Commit RecordStore::take() {
  CHECK(under_way_ == 0);
  floors_.put_changes(*open_batch_);
  markers_.put_changes(leaves_, *open_batch_);
  Commit commit;
  commit.number = under_way_ = open_batch();
  commit.sync = std::exchange(open_sync_, false);
  journal_.finish(*open_batch_, {.boot = actor_.boot, .counter = counter_, .highest_time = highest_time_});
  commit.batch = std::exchange(open_batch_, engine_.new_batch());
  for (const Partition partition : floors_.take_changed_marks())
    commit.marks.emplace_back(partition, floors_.floor(partition).highest_mark());
  commit.keys = open_keys_;
  open_keys_.clear();
  commit.tokens = open_tokens_;
  open_tokens_.clear();
  commit.storage_keys.swap(open_storage_keys_);
  commit.listed.swap(open_listed_);
  due_positions_.on_batch_closed();
  bucket_map_.on_batch_closed();
  for (const auto& [partition, batch] : dropping_) commit.dropped.push_back(partition);
  commit.bytes = under_way_bytes_ = commit.batch->bytes();
  return commit;
}

void RecordStore::committed(const Commit& commit) {
  under_way_ = 0;
  under_way_bytes_ = 0;
  synced_ = commit.sync;
  changes_->set_committed(commit.number);
  audit_.on_committed(commit.number);
  bucket_map_.on_committed();
  share_out_cache_memory();
  due_positions_.on_committed();
  for (const auto& [partition, mark] : commit.marks) committed_marks_[partition] = mark;
  mark_commits_ += commit.marks.empty() ? 0 : 1;
  for (const KeyIdentity& key : commit.keys) {
    heads_.prefetch(key);
    records_.prefetch(key);
  }
  for (const KeyIdentity& key : commit.keys) {
    const auto pinned = pinned_.find(key);
    if (pinned == pinned_.end() || pinned->second.batch != commit.number) continue;  // staged again since
    const EncodedRecord& record = pinned->second.record;
    heads_.insert(key, record.head);
    if (pinned->second.large != nullptr) {
      large_records_.insert(key, std::move(pinned->second.large));
    } else if (record.bytes != nullptr) {
      records_.insert(key, *record.bytes);
    }
    pinned_.erase(pinned);
  }
  // What is remembered may be of a partition that is gone now.
  if (std::erase_if(dropping_, [&](const auto& drop) { return drop.second <= commit.number; }) > 0) {
    heads_.clear();
    records_.clear();
    large_records_.clear();
  }
}

}  // namespace ringkv
