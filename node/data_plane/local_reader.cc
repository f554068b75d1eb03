#include "node/data_plane/local_reader.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/limits.h"
#include "base/plants.h"
#include "replication/coordinator/answers.h"
#include "storage/record/record_codec.h"
#include "storage/scan.h"

namespace ringkv {
namespace {

size_t number_of_this_thread() {
  static std::atomic<size_t> threads = 0;
  thread_local const size_t number = threads++;
  return number;
}

const BucketDescription* bucket_named(const std::vector<BucketDescription>& buckets, std::string_view name) {
  const auto found = std::find_if(buckets.begin(), buckets.end(),
                                  [name](const BucketDescription& bucket) { return bucket.name == name; });
  return found == buckets.end() ? nullptr : &*found;
}

size_t forwarded_hash_of(std::string_view bucket, std::string_view key) {
  const std::hash<std::string_view> hash;
  return hash(key) + 31 * hash(bucket);
}

}  // namespace

std::optional<ClientReply> LocalReader::get(const ClientGet& get) {
  if (get.r > 1 || get.joined || !get.entries.empty() || !check_key(get.key).ok()) return std::nullopt;
  Stripe& stripe = stripes_[number_of_this_thread() % kStripes];
  const std::lock_guard lock(stripe.mutex);
  if (snapshot_ == nullptr) return std::nullopt;
  const BucketDescription* bucket = bucket_named(snapshot_->buckets, get.bucket);
  if (bucket == nullptr || bucket->is_consistent() ||
      (get.r == 0 && (bucket->read_quorum != 1 || get.scope.scope) && snapshot_->owners > 1))
    return std::nullopt;
  if (bucket->separator && !check_ordered_key(get.key).ok()) return std::nullopt;
  const Place place = place_of(snapshot_->placement, bucket->stored_name(), get.key);
  if (!snapshot_->owned[place.partition] || was_forwarded(get.bucket, get.key)) return std::nullopt;
  std::optional<Record> record = committed_record(place);
  if (!record) return std::nullopt;
  if (bucket->conflict == BucketConflict::kLastWriterWins) keep_winner(*record);

  uint64_t now_ms = 0;
  for (const Version& version : record->versions) {
    if (is_typed(version.kind)) return std::nullopt;
    if (version.expires_at_ms != 0 && now_ms == 0) {
      const int64_t ahead = wall_ahead_micros_.load(std::memory_order_relaxed);
      now_ms = static_cast<uint64_t>(clock_.now().time_since_epoch().count() + ahead) / 1000;
    }
  }
  (get.values ? stripe.gets : stripe.exists).fetch_add(1, std::memory_order_relaxed);
  ClientReply reply{.epoch = snapshot_->epoch};
  if (!get.values) {
    reply.body = ExistsAnswer{record->has_live_value(now_ms)};
    return reply;
  }
  const Mark mark = snapshot_->floor_marks[place.partition];
  GetResult result{.context = Context(encode_client_context(*record, mark, place.tag)),
                   .epoch = snapshot_->epoch,
                   .unconfirmed = snapshot_->owners > 1,
                   .expires_at_ms = first_expiry_of(*record, now_ms),
                   .last_expires_at_ms = last_expiry_of(*record, now_ms)};
  if (bucket->separator) result.group_token = place.token;
  result.values = live_values(*std::move(record), now_ms);
  reply.body = std::move(result);
  return reply;
}

// The engine may show a write before it is committed. A key is marked before its write begins, so a mark that
// is looked at after the read tells whether that can have happened.
std::optional<Record> LocalReader::committed_record(const Place& place) const {
  const BatchNumber committed = snapshot_->marks->committed();
  std::string bytes;
  const Result<Lookup> found = snapshot_->engine->get_cached(Family::kData, place.storage_key, bytes);
  if (!found.ok() || *found == Lookup::kWouldBlock) return std::nullopt;
  bool may_be_uncommitted = snapshot_->marks->changed_after(place.identity, committed);
  if (planted(Plant::kReadLocalUncommitted)) may_be_uncommitted = false;
  if (may_be_uncommitted) return std::nullopt;
  if (*found == Lookup::kAbsent) return Record();
  Result<Record> record = decode_record(bytes);
  if (!record.ok()) return std::nullopt;
  record->context.vector.read_marks_by(snapshot_->retired);
  if (record->context.stripped) fill(record->context, snapshot_->past_boots);
  return *std::move(record);
}

bool LocalReader::was_forwarded(std::string_view bucket, std::string_view key) const {
  const size_t hash = forwarded_hash_of(bucket, key);
  return (forwarded_[hash / 64 % kForwardedWords].load(std::memory_order_acquire) >> hash % 64 & 1) != 0;
}

void LocalReader::note_forwarded(std::string_view bucket, std::string_view key) {
  const size_t hash = forwarded_hash_of(bucket, key);
  forwarded_[hash / 64 % kForwardedWords].fetch_or(uint64_t{1} << hash % 64);
}

void LocalReader::publish(Snapshot snapshot) {
  replace(std::make_unique<const Snapshot>(std::move(snapshot)));
}

void LocalReader::withdraw() {
  if (snapshot_ != nullptr) replace(nullptr);
}

void LocalReader::replace(std::unique_ptr<const Snapshot> snapshot) {
  for (Stripe& stripe : stripes_) stripe.mutex.lock();
  snapshot_.swap(snapshot);
  for (Stripe& stripe : stripes_) stripe.mutex.unlock();
}

void LocalReader::set_time(Moment moment) {
  wall_ahead_micros_.store(static_cast<int64_t>(moment.wall_now) - moment.now.time_since_epoch().count(),
                           std::memory_order_relaxed);
}

LocalReader::Counts LocalReader::take_counts() {
  const auto take = [](std::atomic<uint64_t>& count) {
    return count.load(std::memory_order_relaxed) == 0 ? 0 : count.exchange(0, std::memory_order_relaxed);
  };
  Counts counts;
  for (Stripe& stripe : stripes_) {
    counts.gets += take(stripe.gets);
    counts.exists += take(stripe.exists);
  }
  return counts;
}

}  // namespace ringkv
