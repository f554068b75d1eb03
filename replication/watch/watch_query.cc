#include "replication/watch/watch_query.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/text.h"

namespace ringkv {
namespace {

// A reply, a key and a field each cost something even if they are empty.
constexpr size_t kCostOfReply = 1024;
constexpr size_t kCostOfKey = 256;
constexpr size_t kCostOfField = 32;
// A later expiry is found by a later read.
constexpr uint64_t kExpiryHorizonMs = 60'000;
// A node serves its other requests between the pages of a listing.
constexpr uint32_t kListedKeysOfPage = 1000;

size_t cost_of_key(const std::vector<std::string>& values, const std::vector<ValueEntry>& entries) {
  size_t bytes = kCostOfKey;
  for (const std::string& value : values) bytes += kCostOfField + value.size();
  for (const ValueEntry& entry : entries) bytes += kCostOfField + entry.name.size() + entry.value.size();
  return bytes;
}

}  // namespace

WatchQuery::WatchQuery(const ClientRequest& wait) {
  if (const auto* watch = std::get_if<ClientWatch>(&wait.body)) {
    scan_.bucket = watch->bucket;
    scan_.scope.site = watch->site;
    key_ = watch->key;
  } else {
    scan_ = std::get<ClientWaitingScan>(wait.body).scan;
    watches_group_ = std::get<ClientWaitingScan>(wait.body).watches_group;
  }
}

KeyIdentity WatchQuery::identity() const {
  std::string fields;
  ByteWriter writer(fields);
  for (const std::string* text :
       {&scan_.bucket, &key_, &scan_.prefix, &scan_.after, &scan_.from, &scan_.until})
    writer.string(*text);
  writer.u32(scan_.limit);
  writer.u8(scan_.values ? 1 : 0);
  writer.u8(scan_.reverse ? 1 : 0);
  writer.u8(scan_.scope.scope ? 1 + static_cast<uint8_t>(*scan_.scope.scope) : 0);
  writer.u32(scan_.scope.site);
  writer.u8(watches_group_ ? 1 : 0);
  return identity_of("", fields);
}

size_t WatchQuery::bytes() const { return key_.size() + bytes_of(scan_); }

WatchQuery WatchQuery::listing() const {
  WatchQuery query = *this;
  query.scan_ = {.bucket = scan_.bucket,
                 .prefix = scan_.prefix,
                 .limit = kListedKeysOfPage,
                 .scope = {.site = scan_.scope.site},
                 .lists_cursors = true};
  return query;
}

ClientRequest::Body WatchQuery::read(const std::string& position) const {
  if (!key_.empty())
    return ClientGet{.bucket = scan_.bucket, .key = key_, .is_for_watch = true, .scope = scan_.scope};
  ClientScan scan = scan_;
  if (!position.empty()) scan.after = position;
  return scan;
}

std::optional<std::string> WatchQuery::stored_bucket_in(const RingView& view) const {
  const BucketDescription* bucket = view.ring().description().find_bucket(scan_.bucket);
  if (bucket == nullptr) return std::nullopt;
  return bucket->stored_name();
}

Result<WatchTopic> WatchQuery::topic(const std::string& stored, const RingView& view) const {
  if (!key_.empty()) {
    const Place place = view.place(stored, key_);
    return WatchTopic::of_key(place.token, place.identity);
  }
  const Separator separator = bucket_separator(stored);
  if (names_group(scan_.prefix, separator))
    return WatchTopic::of_group(view.place(stored, scan_.prefix).token);
  const std::string_view can = watches_group_ ? "a watch of a prefix works" : "a scan can wait";
  if (separator) {
    return invalid_argument(cat(can, " only for one group, so its prefix must contain the separator ",
                                display_key(separator_text(separator)), " of bucket ",
                                display_key(scan_.bucket), ", as in ",
                                display_key(scan_.prefix + *separator)));
  }
  return invalid_argument(
      cat(can, " only in an ordered bucket, and ",
          scan_.bucket.empty() ? "the default bucket" : "bucket " + display_key(scan_.bucket),
          " has no separator; `kvctl bucket create NAME --separator /` creates one"));
}

size_t WatchQuery::cost_of(const ClientReply& reply) {
  if (const auto* result = std::get_if<WatchResult>(&reply.body))
    return kCostOfReply + cost_of_key(result->state.values, result->state.entries);
  size_t bytes = kCostOfReply;
  for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries) bytes += cost_of(entry);
  return bytes;
}

size_t WatchQuery::cost_of(const ScanEntry& entry) {
  return entry.key.size() + cost_of_key(entry.values, entry.entries);
}

Time time_of_expiry(uint64_t expires_at_ms, Moment moment) {
  if (expires_at_ms == 0) return Time::max();
  // The proposer of a consistent key decides when it has expired, and its clock may be behind.
  constexpr std::chrono::milliseconds kLateExpiryPause{100};
  if (expires_at_ms + kLateExpiryPause.count() < moment.wall_now / 1000) return moment.now + kLateExpiryPause;
  const uint64_t left_ms = expires_at_ms - std::min(expires_at_ms, moment.wall_now / 1000);
  return moment.now + std::chrono::milliseconds(std::clamp<uint64_t>(left_ms, 1, kExpiryHorizonMs));
}

bool is_passing_failure(const Status& status) {
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kOverloaded ||
         status.code() == StatusCode::kStaleEpoch;
}

Status status_of_watch_read(const ClientReply& reply) {
  const auto* result = std::get_if<WatchResult>(&reply.body);
  if (result == nullptr || !result->state.unconfirmed) return reply.status;
  return unavailable("too few owners hold the watched key's latest state; see `kvctl status`");
}

}  // namespace ringkv
