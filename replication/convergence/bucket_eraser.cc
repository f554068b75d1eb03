#include "replication/convergence/bucket_eraser.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Duration kEraserRetryPause = std::chrono::seconds(1);
constexpr uint32_t kSavesPerWalk = 64;    // each costs a sync
constexpr size_t kEraserSeeksMax = 1024;  // A slice ends sooner.
constexpr size_t kErasuresForRoundsMax = 4096;

// Returns the first partition that is not known to be clear of the buckets dropped up to `drop_epoch`.
Partition saved_position(std::string_view saved, uint64_t drop_epoch) {
  const std::string epoch = cat(drop_epoch, " ");
  Partition first = 0;
  if (saved.starts_with(epoch))
    std::from_chars(saved.data() + epoch.size(), saved.data() + saved.size(), first);
  return first;
}

}  // namespace

BucketEraser::BucketEraser(ConvergenceEnvironment& environment, std::string_view saved)
    : environment_(environment), drop_epoch_(environment.view.ring().description().last_drop_epoch) {
  const Partition all = environment.view.ring().partitions();
  start_at(drop_epoch_ == 0 ? all : std::min(saved_position(saved, drop_epoch_), all));
}

void BucketEraser::on_ring() {
  const uint64_t drop_epoch = environment_.view.ring().description().last_drop_epoch;
  if (std::exchange(drop_epoch_, drop_epoch) != drop_epoch) start_at(0);
}

void BucketEraser::start_at(Partition first) {
  left_.clear();
  for (Partition partition = first; partition < environment_.view.ring().partitions(); ++partition)
    left_.insert(left_.end(), partition);
  saved_ = first;
  starts_after_ = environment_.store.last_staged();
  walk_.reset();
  rests_until_ = {};
  erased_ = 0;
}

Task::Urgency BucketEraser::urgency() const {
  return environment_.puts_refused.empty() ? Urgency::kCanWait : Urgency::kFreesDisk;
}

Time BucketEraser::step_due_at() const {
  const bool is_stepping = walk_ && (walk_->ticket != 0 || !walk_->erasures.empty());
  if (is_stepping || environment_.store.last_committed() < starts_after_) return Time::max();
  return left_.empty() && saved_ == environment_.view.ring().partitions() ? Time::max() : rests_until_;
}

void BucketEraser::step(Moment moment, MessageOutbox& outbox) {
  if (!walk_) begin_next_walk(moment.now, outbox);
  if (walk_) read_on(outbox);
}

bool BucketEraser::owns(Partition partition) const {
  return environment_.view.ring().is_owner(environment_.view.self(), partition);
}

std::vector<std::string> BucketEraser::dropped_buckets() const {
  const RingDescription& ring = environment_.view.ring().description();
  std::vector<std::string> buckets = environment_.store.bucket_map().table().buckets();
  std::erase_if(buckets, [&ring](const std::string& bucket) { return !ring.has_dropped(bucket); });
  return buckets;
}

TokenRanges BucketEraser::ranges_in(Partition partition, const std::vector<std::string>& buckets,
                                    std::string_view after) {
  return environment_.store.bucket_map().find({.buckets = buckets,
                                               .partitions = {&partition, 1},
                                               .from = token_at(after),
                                               .records_wanted = kEraserSeeksMax});
}

// A partition that this node no longer owns must not be written to. It stays on the list until it has been
// dropped as a whole, because the node may come to own it again before that.
void BucketEraser::begin_next_walk(Time now, MessageOutbox& outbox) {
  auto next = left_.begin();
  const std::vector<std::string> dropped = dropped_buckets();
  while (next != left_.end()) {
    const bool is_clear = ranges_in(*next, dropped, "").empty();
    if (!is_clear && owns(*next)) break;
    next = is_clear ? left_.erase(next) : std::next(next);
  }
  save_position(outbox);
  if (next == left_.end()) return retry_later(now);
  walk_ = Walk{.partition = *next};
}

void BucketEraser::read_on(MessageOutbox& outbox) {
  walk_->ticket = environment_.next_number();
  walk_->read_after = environment_.store.last_committed();
  RangeStep step;
  step.partition = walk_->partition;
  step.ring_partitions = environment_.view.ring().partitions();
  step.leaves.set();
  step.after = walk_->after;
  step.records = false;
  step.ranges = ranges_in(walk_->partition, dropped_buckets(), walk_->after);
  outbox.send(environment_.settings.self, ReadRange{walk_->ticket, std::move(step)});
}

void BucketEraser::on(const RangeRead& read, Moment moment, MessageOutbox& outbox) {
  CHECK(is_reading(read.ticket));
  if (!read.status.ok()) return retry_later(moment.now);
  walk_->ticket = 0;
  for (const RangeEntry& entry : read.slice.entries) {
    count_work({.records = 1, .bytes = entry.storage_key.size() + entry.head.content_bytes});
    std::optional<Place> place = place_if_dropped(entry.storage_key);
    if (!place) continue;
    // The replica would otherwise read the record again, and with it its whole block.
    environment_.store.remember_head(*place, entry.head, walk_->read_after);
    erase(*std::move(place), entry.storage_key, walk_->erasures, outbox);
  }
  walk_->after = read.slice.last;
  walk_->at_end = read.slice.at_end;
  count_work({.seeks = 1, .writes = walk_->erasures.size()});
  end_walk_if_done();
}

// The pace of the rounds limits these erasures. A record that finds no room is left to the next round.
void BucketEraser::erase_dropped_in(const RangeSlice& slice, MessageOutbox& outbox) {
  if (left_.empty() || planted(Plant::kRoundsKeepDropped)) return;
  for (const RangeEntry& entry : slice.entries) {
    if (erasures_for_rounds_.size() >= kErasuresForRoundsMax) return;
    if (std::optional<Place> place = place_if_dropped(entry.storage_key))
      erase(*std::move(place), entry.storage_key, erasures_for_rounds_, outbox);
  }
}

std::optional<Place> BucketEraser::place_if_dropped(std::string_view storage_key) const {
  const RingView& view = environment_.view;
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts || !view.ring().description().has_dropped(parts->bucket)) return std::nullopt;
  return view.place(parts->bucket, parts->key);
}

void BucketEraser::erase(Place place, const std::string& storage_key, std::set<RequestNumber>& erasures,
                         MessageOutbox& outbox) {
  const RequestNumber request = environment_.next_number();
  erasures.insert(request);
  outbox.send(environment_.view.self(), EraseRecord{std::move(place), storage_key, request});
}

bool BucketEraser::on(const ReplicaPutAck& ack, Time now) {
  const bool is_of_walk = walk_ && walk_->erasures.erase(ack.request) > 0;
  if (!is_of_walk && erasures_for_rounds_.erase(ack.request) == 0) return false;
  if (ack.status.ok()) ++erased_;
  if (!is_of_walk) return true;
  if (ack.status.ok() || ack.status.code() == StatusCode::kNotFound) {
    end_walk_if_done();
  } else {
    retry_later(now);
  }
  return true;
}

void BucketEraser::end_walk_if_done() {
  if (!walk_->erasures.empty() || !walk_->at_end) return;
  left_.erase(walk_->partition);
  walk_.reset();
}

void BucketEraser::retry_later(Time now) {
  walk_.reset();
  rests_until_ = now + kEraserRetryPause;
}

void BucketEraser::save_position(MessageOutbox& outbox) {
  const Partition all = environment_.view.ring().partitions();
  const Partition first = left_.empty() ? all : *left_.begin();
  if (first < std::min(all, saved_ + std::max(all / kSavesPerWalk, 1U))) return;
  saved_ = first;
  outbox.record({std::string(kBucketsErasedKey), cat(drop_epoch_, " ", first)});
}

uint64_t BucketEraser::owned_left() const {
  return static_cast<uint64_t>(
      std::count_if(left_.begin(), left_.end(), [this](Partition partition) { return owns(partition); }));
}

std::vector<TaskProgress> BucketEraser::describe() const {
  if (owned_left() == 0) return {};
  const double share_left = static_cast<double>(left_.size()) / environment_.view.ring().partitions();
  return {{.kind = "erasure",
           .subject = "dropped buckets",
           .share_done = 1 - share_left,
           .bytes_read = bytes_read()}};
}

// Admin::drop_progress reads these.
void BucketEraser::add_to(Metrics& metrics) const {
  metrics.gauge("bucket_drop.epoch", drop_epoch_, "The latest epoch that dropped a bucket.");
  metrics.gauge("bucket_drop.erased", erased_, "Records erased since the latest drop of a bucket.");
  metrics.gauge("bucket_drop.partitions_left", owned_left(),
                "Owned partitions that may still hold records of dropped buckets.");
}

}  // namespace ringkv
