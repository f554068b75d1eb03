#include "node/data_plane/local_reader.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/limits.h"
#include "base/plants.h"
#include "replication/consistent/register_reads.h"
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
  if (bucket == nullptr || !needs_only_one_copy(get, *bucket)) return std::nullopt;
  if (bucket->separator && !check_ordered_key(get.key).ok()) return std::nullopt;
  std::string stored_bucket = bucket->stored_name();
  Place place = place_of(snapshot_->placement, stored_bucket, get.key);
  if (!snapshot_->owned[place.partition] || was_forwarded(get.bucket, get.key)) return std::nullopt;
  std::optional<Record> record = committed_record(place);
  if (!record) return std::nullopt;
  if (bucket->conflict == BucketConflict::kLastWriterWins) keep_winner(*record);
  const auto has_type = [](const Version& version) { return is_typed(version.kind); };
  if (std::any_of(record->versions.begin(), record->versions.end(), has_type)) return std::nullopt;

  std::optional<ClientReply> reply =
      bucket->is_consistent()
          ? register_reply(get, std::move(stored_bucket), std::move(place), *std::move(record))
          : plain_reply(get, *bucket, place, *std::move(record));
  if (!reply) return reply;
  reply->epoch = snapshot_->epoch;
  (get.values ? stripe.gets : stripe.exists).fetch_add(1, std::memory_order_relaxed);
  if (bucket->is_consistent()) stripe.of_registers.fetch_add(1, std::memory_order_relaxed);
  return reply;
}

// A consistent bucket refuses every r and the local scope. The loop words those refusals.
bool LocalReader::needs_only_one_copy(const ClientGet& get, const BucketDescription& bucket) const {
  if (bucket.is_consistent()) return snapshot_->owners == 1 && get.r == 0 && get.scope.scope != Scope::kLocal;
  return snapshot_->owners == 1 || get.r == 1 || (bucket.read_quorum == 1 && !get.scope.scope);
}

// Returns 0 without reading the clock if no version expires.
uint64_t LocalReader::time_for_expiry(const Record& record) const {
  const auto expires = [](const Version& version) { return version.expires_at_ms != 0; };
  if (std::none_of(record.versions.begin(), record.versions.end(), expires)) return 0;
  const int64_t ahead = wall_ahead_micros_.load(std::memory_order_relaxed);
  return static_cast<uint64_t>(clock_.now().time_since_epoch().count() + ahead) / 1000;
}

ClientReply LocalReader::plain_reply(const ClientGet& get, const BucketDescription& bucket,
                                     const Place& place, Record record) const {
  const uint64_t now_ms = time_for_expiry(record);
  if (!get.values) return {.body = ExistsAnswer{record.has_live_value(now_ms)}};
  const Mark mark = snapshot_->floor_marks[place.partition];
  GetResult result{.context = Context(encode_client_context(record, mark, place.tag)),
                   .epoch = snapshot_->epoch,
                   .unconfirmed = snapshot_->owners > 1,
                   .expires_at_ms = first_expiry_of(record, now_ms),
                   .last_expires_at_ms = last_expiry_of(record, now_ms)};
  if (bucket.separator) result.group_token = place.token;
  result.values = live_values(std::move(record), now_ms);
  return {.body = std::move(result)};
}

std::optional<ClientReply> LocalReader::register_reply(const ClientGet& get, std::string stored_bucket,
                                                       Place place, Record record) const {
  const auto shows = get.values ? ForClient::Shows::kValues : ForClient::Shows::kExistence;
  const GetRequest::Question question{.purpose = ForClient{.shows = shows, .reads = reads_of(get)},
                                      .bucket = std::move(stored_bucket),
                                      .key = get.key,
                                      .place = std::move(place),
                                      .deadline = {},
                                      .is_consistent = true};
  const uint64_t now_ms = time_for_expiry(record);
  return sole_owner_reply(question, std::move(record),
                          {.owner_mark = snapshot_->sole_owner_mark, .epoch = snapshot_->epoch}, now_ms);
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
    counts.of_registers += take(stripe.of_registers);
  }
  return counts;
}

}  // namespace ringkv
