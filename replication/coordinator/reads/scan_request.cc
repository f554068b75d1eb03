#include "replication/coordinator/reads/scan_request.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include "base/plants.h"
#include "base/requests/packed_entries.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "replication/coordinator/answers.h"
#include "replication/coordinator/reads/exported_key.h"
#include "replication/coordinator/reads/reply_merge.h"
#include "replication/protocol/arrival.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "storage/scan.h"
#include "storage/typed/typed_state.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

size_t bytes_of(const ReplicaScanReply& reply) {
  size_t bytes = 0;
  for (const ReplicaScanReply::Entry& entry : reply.entries) {
    bytes += entry.storage_key.size() + entry.record.size();
  }
  return bytes;
}

size_t bytes_of(const ScanEntry& entry) {
  size_t bytes = entry.key.size() + entry.context.bytes().size();
  for (const std::string& value : entry.values) bytes += value.size();
  for (const ValueEntry& one : entry.entries) bytes += one.name.size() + one.value.size();
  return bytes;
}

std::vector<const ReplicaGetReply*> pointers_to(const std::vector<ReplicaGetReply>& replies) {
  std::vector<const ReplicaGetReply*> all;
  all.reserve(replies.size());
  for (const ReplicaGetReply& reply : replies) all.push_back(&reply);
  return all;
}

// A page may end at a record of another bucket, whose key the client must not learn. The cursor then moves on
// to a position that passes no key of the scanned bucket.
std::string without_foreign_key(const std::string& position, std::string_view bucket) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(position);
  if (!parts || parts->bucket == bucket) return position;
  return position.substr(0, sizeof(Token)) + (parts->bucket < bucket ? std::string(bucket) : "\xff");
}

// Only the join of several versions can be empty, because an update deletes a key with its last entry.
bool may_be_emptied(const Record& record, uint64_t now_ms) {
  return record.versions.size() > 1 && type_of(latest_live(record, now_ms)->kind) != ValueType::kString;
}

}  // namespace

bool ScanRequest::OwnerListOrder::operator()(std::span<const uint16_t> a, std::span<const uint16_t> b) const {
  return std::lexicographical_compare(a.begin(), a.end(), b.begin(), b.end());
}

// A cursor is some storage key, which begins with its token.
Partition ScanRequest::partition_at(std::string_view storage_key, const RingView& view) {
  return partition_of(token_at(storage_key), view.ring().partitions());
}

Partition ScanRequest::present_partition(const RingView& view) const {
  return question_.group ? partition_of(*question_.group, view.ring().partitions())
                         : partition_at(position_, view);
}

Partition ScanRequest::last_partition(const RingView& view) const {
  const Partition all = view.ring().partitions();
  if (question_.group) return partition_of(*question_.group, all);
  if (agreed_) return agreed_->end() - 1;
  return question_.exported ? partition_of(question_.exported->last_token, all) : all - 1;
}

// This node comes first, and then the nearest owners. Among equally near ones, those that are asked already
// come first, because one message to a node serves all its partitions.
ScanOwners ScanRequest::choose_owners(const RingView& view, Partition partition) const {
  std::vector<NodeId> usable;
  for (const NodeId owner : view.owners_of(partition)) {
    const bool failed = std::any_of(failed_.begin(), failed_.end(),
                                    [owner](const Failure& failure) { return failure.node == owner; });
    if (question_.cut && !question_.cut->has_copy(owner, partition)) continue;
    if (!failed && view.is_reachable(owner)) usable.push_back(owner);
  }
  std::stable_sort(usable.begin(), usable.end(), [&](NodeId a, NodeId b) {
    const auto rank = [&](NodeId node) {
      return std::tuple(node != view.self(), view.distance(node), find(node) == nullptr);
    };
    return rank(a) < rank(b);
  });
  if (planted(Plant::kReadMinority) && question_.cut && !usable.empty()) return {{usable.front()}, 1};
  ScanDemand demand{.bucket = question_.quorums
                                  ? &*question_.quorums
                                  : view.ring().description().find_stored_bucket(question_.bucket),
                    .scope = question_.scope,
                    .all_acknowledged = question_.exported && question_.exported->all_acknowledged,
                    .needs_majority = question_.lists_cursors || question_.cut};
  ScanOwners owners = scan_owners(view, partition, demand, usable);
  if (salvages()) owners.needed = 1;
  if (owners.suffice() || !question_.cut || demand.bucket == nullptr) return owners;
  // A cut has only a majority for certain, and one bucket's larger r must not lose it for all buckets.
  BucketDescription by_majority = *demand.bucket;
  by_majority.read_quorum = 0;
  demand.bucket = &by_majority;
  return scan_owners(view, partition, demand, usable);
}

// In a cut, the choice also depends on who has pinned the partition.
const ScanOwners& ScanRequest::owners_for(const RingView& view, Partition partition,
                                          OwnerChoices& choices) const {
  const auto [choice, is_new] = choices.try_emplace(view.ring().read_list(partition));
  if (is_new || question_.cut) choice->second = choose_owners(view, partition);
  return choice->second;
}

size_t ScanRequest::owners_asked(Partition partition) const {
  return static_cast<size_t>(std::count_if(parts_.begin(), parts_.end(), [partition](const Part& part) {
    return std::binary_search(part.asked.partitions.begin(), part.asked.partitions.end(), partition);
  }));
}

Conflict ScanRequest::conflict_at(std::string_view storage_key, const RingView& view) const {
  if (!reads_all_buckets()) return question_.conflict;
  return conflict_of(*view.ring().description().find_stored_bucket(bucket_in(storage_key)));
}

// The keys of the page so far tell how many more of them fit.
size_t ScanRequest::records_needed() const {
  size_t lacking = question_.limit - page_keys_;
  if (page_bytes_ > 0)
    lacking = std::min(lacking, (kPageBytesMax - page_bytes_) * page_keys_ / page_bytes_ + 1);
  // Each round asks for more, the more tombstones the page has met. A long run of them then takes few rounds.
  return lacking + 4 * (records_seen_ - page_keys_);
}

size_t ScanRequest::records_wanted() const {
  if (question_.group) return records_needed() + kSpareRecordsOfGroup;
  // Without bounds, the second record shows that the token has no other key.
  const bool is_one_token =
      question_.exported && question_.exported->first_token == question_.exported->last_token;
  if (is_one_token && question_.bounds == ScanBounds()) return 2;
  return std::min(question_.limit - page_keys_, records_needed() + records_needed() / 32) + 16;
}

bool ScanRequest::is_past_range(std::string_view position) const {
  return question_.exported && token_at(position) > question_.exported->last_token;
}

Status ScanRequest::check_readable(const RingView& view) const {
  if (view.ring().description().has_dropped(question_.bucket))
    return invalid_argument(cat("bucket ", display_key(plain_bucket(question_.bucket)), " was dropped"))
        .with_reason(StatusReason::kNoSuchBucket);
  return check_site_serves(view, question_.scope);
}

// Adds the partition to what its owners are asked, or says why it can't be read.
Status ScanRequest::plan(const RingView& view, Partition partition, OwnerChoices& choices) {
  if (Status status = check_readable(view); !status.ok()) return status;
  if (agreed_ && agreed_->has(partition)) return {};
  const TokenRange tokens = tokens_of_partition(partition, view.ring().partitions());
  if (selection() != nullptr && !selection()->reads_any_of(tokens.first, tokens.last)) return {};
  const ScanOwners& found = owners_for(view, partition, choices);
  if (found.suffice()) {
    if (degraded_.empty()) degraded_ = found.shortfall;
    for (const NodeId node : found.chosen) part_of(node).asked.partitions.push_back(partition);
    return {};
  }
  const std::vector<NodeId> owners = view.owners_of(partition, question_.scope.site);
  // An owner that is up but has failed may well have the keys, so the partition is not left out then.
  const auto is_up = [&](NodeId owner) { return view.is_reachable(owner); };
  bool is_left_out = salvages() && std::none_of(owners.begin(), owners.end(), is_up);
  if (planted(Plant::kSalvageSkipsFailed)) is_left_out = salvages();
  if (is_left_out) {
    if (degraded_.empty())
      degraded_ =
          cat("the keys of partitions without any owner that is up are missing; the first is ", partition);
    return {};
  }
  const auto has_pinned = [&](NodeId owner) { return question_.cut->has_copy(owner, partition); };
  if (question_.cut && std::count_if(owners.begin(), owners.end(), has_pinned) < found.needed) {
    return unavailable(cat("partition ", partition, ": fewer than ", found.needed, " of its owners ",
                           view.names_of(owners),
                           " still have the moment; a restart or a full disk loses it"))
        .with_reason(StatusReason::kCutLost);
  }
  OwnerFailures failures;
  failures.add(view, owners);
  StatusReason reason = StatusReason::kNone;
  for (const Failure& failure : failed_) {
    const bool is_owner = std::find(owners.begin(), owners.end(), failure.node) != owners.end();
    if (is_owner && view.is_reachable(failure.node)) failures.add(failure.node, failure.why);
    if (is_owner && failure.is_too_large) reason = StatusReason::kRecordTooLarge;
  }
  return unavailable(cat("partition ", partition, ": ", found.chosen.size(), " of the ", found.needed,
                         " owners that a scan needs can be read", failures.text(view)))
      .with_reason(reason);
}

const ScanRequest::Part* ScanRequest::find(NodeId node) const {
  const auto at =
      std::find_if(parts_.begin(), parts_.end(), [node](const Part& part) { return part.node == node; });
  return at == parts_.end() ? nullptr : &*at;
}

ScanRequest::Part& ScanRequest::part_of(NodeId node) {
  if (const Part* part = find(node)) return const_cast<Part&>(*part);
  Part& part = parts_.emplace_back();
  part.node = node;
  part.asked = {.bucket = question_.bucket,
                .prefix = question_.prefix,
                .after = position_,
                .records_max = static_cast<uint32_t>(records_wanted()),
                .values = question_.values || question_.bounds.is_ahead(values_until_, position_),
                .deadline = question_.deadline,
                .bounds = question_.bounds,
                .cut = question_.cut ? question_.cut->id() : 0,
                .records_needed = question_.group ? 0 : static_cast<uint32_t>(records_needed()),
                .selection = question_.exported ? question_.exported->selection : nullptr};
  return part;
}

// It leaves out a partition that the position lies within.
AgreedCounts ScanRequest::window_of_counts(const RingView& view) const {
  const Partition all = view.ring().partitions();
  const Partition present = present_partition(view);
  const Partition first = position_ > first_storage_key(present, all) ? present + 1 : present;
  return {first, std::min(first + kWindowMax, all)};
}

// A partition with too few owners is left to plan(), which reports it.
void ScanRequest::plan_counts(const RingView& view, uint64_t now_ms) {
  const AgreedCounts window = window_of_counts(view);
  OwnerChoices choices;
  for (Partition partition = window.first(); partition < window.end(); ++partition) {
    const ScanOwners& owners = owners_for(view, partition, choices);
    if (!owners.suffice()) continue;
    for (const NodeId node : owners.chosen) part_of(node).asked.partitions.push_back(partition);
  }
  for (Part& part : parts_) {
    part.asked.records_max = 0;
    part.asked.counts_at_ms = std::max<uint64_t>(now_ms, 1);
  }
}

void ScanRequest::take_counts(const RingView& view) {
  agreed_ = window_of_counts(view);
  for (const Part& part : parts_) agreed_->add(part.asked.partitions, part.reply->counts);
  parts_.clear();
  held_bytes_ = 0;
}

void ScanRequest::pass_agreed(const RingView& view) {
  Partition partition = present_partition(view);
  if (!agreed_->has(partition)) return;
  while (agreed_->has(partition + 1)) ++partition;
  position_ = end_storage_key(partition, view.ring().partitions());
  at_end_ = position_.empty();
}

uint64_t ScanRequest::agreed_keys(const RingView& view) const {
  const Partition reached = at_end_ ? view.ring().partitions() : present_partition(view);
  return agreed_earlier_ + (agreed_ ? agreed_->keys_before(reached) : 0);
}

uint64_t ScanRequest::counted_keys(const RingView& view) const {
  return question_.counts ? page_keys_ + agreed_keys(view) : packed_keys_;
}

void ScanRequest::plan_window(const RingView& view) {
  if (agreed_) pass_agreed(view);
  if (at_end_) return;
  const Partition all = view.ring().partitions();
  const Partition first = present_partition(view);
  const bool with_floors = this->with_floors(view);
  const Partition window =
      with_floors ? std::min<Partition>(kFlooredPartitionsMax, with_floors_until_ - first) : window_;
  Partition end = first;
  const Partition last = last_partition(view);
  OwnerChoices choices;
  while (end <= last && end < first + window) {
    blocked_ = plan(view, end, choices);
    if (!blocked_.ok()) break;
    ++end;
  }
  window_end_ = end == all || question_.group ? std::string() : first_storage_key(end, all);
  if (parts_.empty() && end > first) {  // All its partitions were left out.
    position_ = window_end_;
    at_end_ = position_.empty() || is_past_range(position_);
  }
  for (Part& part : parts_) {
    part.asked.with_floors = with_floors;
    part.asked.may_skip_audit = with_floors && !audits_;
  }
}

std::vector<std::pair<NodeId, ReplicaScan>> ScanRequest::begin_round(const RingView& view, Moment moment) {
  parts_.clear();
  awaited_gets_.clear();
  held_bytes_ = 0;
  round_started_ = moment.now;
  const bool needs_counts = question_.counts && question_.prefix.empty() && !agreed_;
  if (needs_counts && check_readable(view).ok()) plan_counts(view, milliseconds(moment.wall_now));
  if (parts_.empty()) plan_window(view);
  std::vector<std::pair<NodeId, ReplicaScan>> asks;
  asks.reserve(parts_.size());
  round_trip_ = Duration::zero();
  for (const Part& part : parts_) {
    round_trip_ = std::max(round_trip_, view.round_trip(part.node));
    asks.emplace_back(part.node, part.asked);
  }
  return asks;
}

bool ScanRequest::is_in_order(const ReplicaScanReply& reply) const {
  const ScanBounds& bounds = question_.bounds;
  if (!reply.at_end && !bounds.is_ahead(reply.last, position_)) return false;
  const std::vector<ReplicaScanReply::Entry>& entries = reply.entries;
  if (entries.empty()) return true;
  const auto precedes = [&bounds](const ReplicaScanReply::Entry& a, const ReplicaScanReply::Entry& b) {
    return bounds.precedes(a.storage_key, b.storage_key);
  };
  return std::is_sorted(entries.begin(), entries.end(), precedes) &&
         bounds.is_ahead(entries.front().storage_key, position_) &&
         bounds.contains(entries.back().storage_key);
}

bool ScanRequest::on_reply(ReplicaScanReply reply, const RingView& view) {
  const Part* part = find(reply.replica);
  if (part == nullptr || part->reply || reply.status.code() == StatusCode::kStaleEpoch) return false;
  // A refusal has no counts either. The owner may still be able to scan most of these partitions.
  if (awaits_counts()) {
    held_bytes_ += reply.counts.size() * sizeof(PartitionCount);
    part_of(reply.replica).reply = ReplicaScanReply{.at_end = true, .counts = std::move(reply.counts)};
    return false;
  }
  bool has_lost_pin = question_.cut && reply.cut != question_.cut->id();
  if (planted(Plant::kNoEcho)) has_lost_pin = false;
  if (has_lost_pin) {
    question_.cut->on_pin_lost(reply.replica);
    return true;
  }
  if (!reply.status.ok()) {
    failed_.push_back({reply.replica, reply.status.message(), reply.status.code() == StatusCode::kTooLarge});
    // The other owners may agree where this one has counted nothing.
    agreed_earlier_ = agreed_keys(view);
    agreed_.reset();
    return true;
  }
  if (!is_in_order(reply)) {
    failed_.push_back({reply.replica, "has answered with keys out of order"});
    return true;
  }
  if (reads_all_buckets()) {
    // An owner may not have erased the records of a dropped bucket yet.
    records_seen_ += std::erase_if(reply.entries, [&view](const ReplicaScanReply::Entry& entry) {
      const std::optional<StorageKeyParts> parts = parse_storage_key(entry.storage_key);
      return !parts || view.ring().description().find_stored_bucket(parts->bucket) == nullptr ||
             parts->bucket == kSlotBucket;
    });
  }
  held_bytes_ += bytes_of(reply);
  part_of(reply.replica).reply = std::move(reply);
  return false;
}

// As long as each of the window's partitions still has its owners.
bool ScanRequest::give_up_silent(const RingView& view, Time now) {
  if (now < round_started_ + patience()) return false;
  round_started_ = now;
  const size_t failed_before = failed_.size();
  std::vector<Partition> affected;
  for (const Part& part : parts_) {
    if (part.reply || part.node == view.self()) continue;
    failed_.push_back({part.node, "has not answered"});
    affected.insert(affected.end(), part.asked.partitions.begin(), part.asked.partitions.end());
  }
  // An export is only degraded for a silent owner when half of its time has gone.
  const bool is_late = now - started_ >= question_.deadline - now;
  const bool others_suffice = std::all_of(affected.begin(), affected.end(), [&](Partition partition) {
    const ScanOwners others = choose_owners(view, partition);
    return others.suffice() && (is_late || others.shortfall.empty());
  });
  if (!affected.empty() && others_suffice) return true;
  failed_.resize(failed_before);
  return false;
}

std::vector<NodeId> ScanRequest::awaited() const {
  std::vector<NodeId> nodes;
  for (const Part& part : parts_) {
    if (!part.reply) nodes.push_back(part.node);
  }
  return nodes;
}

std::optional<ReplicaScan> ScanRequest::unanswered(NodeId node) const {
  const Part* part = find(node);
  if (part == nullptr || part->reply) return std::nullopt;
  return part->asked;
}

bool ScanRequest::round_complete() const {
  return std::all_of(parts_.begin(), parts_.end(), [](const Part& part) { return part.reply.has_value(); });
}

std::string ScanRequest::horizon() const {
  std::string horizon = window_end_;
  for (const Part& part : parts_) {
    const ReplicaScanReply& reply = *part.reply;
    if (planted(Plant::kRangePastHorizon) && question_.group) {
      if (reply.at_end) return {};
      if (horizon.empty() || question_.bounds.precedes(horizon, reply.last)) horizon = reply.last;
    } else if (!reply.at_end && (horizon.empty() || question_.bounds.precedes(reply.last, horizon))) {
      horizon = reply.last;
    }
  }
  return horizon;
}

std::vector<std::string> ScanRequest::begin_gets() {
  const bool may_meet_intents = question_.conflict == Conflict::kLastWriterWins || reads_all_buckets();
  if (planted(Plant::kScanPastIntent)) return {};
  if (!may_meet_intents || question_.lists_cursors || salvages()) return {};
  if (question_.cut) return begin_slot_reads();
  const std::string horizon = this->horizon();
  std::set<std::string_view> locked;
  uint64_t bytes = 0;  // A get fetches the value, even if the scan doesn't.
  for (const Part& part : parts_) {
    for (const ReplicaScanReply::Entry& entry : part.reply->entries) {
      if (!encodes_intent(entry.record) || got_.contains(entry.storage_key)) continue;
      if (!horizon.empty() && question_.bounds.precedes(horizon, entry.storage_key)) break;
      if (locked.size() == kGetsMax || bytes >= kValueBytesMax || is_past_range(entry.storage_key)) break;
      if (locked.insert(entry.storage_key).second) bytes += decode_record_head(entry.record)->content_bytes;
    }
  }
  std::vector<std::string> keys;
  for (const std::string_view storage_key : locked) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    if (!parts) continue;
    awaited_gets_.emplace(keys.size(), storage_key);
    keys.emplace_back(parts->key);
  }
  return keys;
}

void ScanRequest::on_get(size_t position, Record chosen) {
  if (!question_.values && !chosen.versions.empty()) chosen.versions.front().value = {};
  got_.emplace(std::move(awaited_gets_.extract(position).mapped()), std::move(chosen));
}

std::vector<std::string> ScanRequest::begin_slot_reads() {
  std::set<std::string> slots;
  for (const Part& part : parts_) {
    for (const ReplicaScanReply::Entry& entry : part.reply->entries) {
      if (slots.size() >= kGetsMax || is_past_range(entry.storage_key)) break;
      if (!encodes_intent(entry.record)) continue;
      const Result<Record> record = decode_record(entry.record);
      if (!record.ok()) continue;  // finish_round() reports it.
      for (const Version& version : record->versions) {
        if (std::optional<std::string> slot = question_.cut->unread_slot(version)) slots.insert(*slot);
      }
    }
  }
  for (const std::string& slot : slots) awaited_gets_.emplace(awaited_gets_.size(), slot);
  return {slots.begin(), slots.end()};
}

void ScanRequest::on_slot(size_t position, const ScanPage& slot) {
  question_.cut->on_slot_read(std::move(awaited_gets_.extract(position).mapped()),
                              slot.entries.empty() ? "" : slot.entries.front().values.front());
}

Result<ScanRequest::Rows> ScanRequest::rows_up_to(const std::string& horizon, const RingView& view) const {
  ScanRows replies = rows_of(view);
  for (const Part& part : parts_) replies.add(*part.reply, horizon);
  Result<Rows> rows = replies.line_up([this](Partition partition) { return owners_asked(partition); });
  if (!rows.ok() || got_.empty()) return rows;
  for (ScanRow& row : *rows) {
    if (const auto got = got_.find(row.storage_key); got != got_.end())
      row = {.storage_key = row.storage_key, .copies = {{.record = got->second, .is_from_get = true}}};
  }
  return rows;
}

bool ScanRequest::has_pinned_intent(const std::vector<Copy>& copies) const {
  return question_.cut && std::any_of(copies.begin(), copies.end(), [](const Copy& copy) {
           return std::any_of(copy.record.versions.begin(), copy.record.versions.end(), has_intent);
         });
}

// Where none of them is live nothing can come to be.
bool ScanRequest::differ(Partition partition, const std::vector<Copy>& copies, uint64_t now_ms) const {
  if (has_pinned_intent(copies)) return !are_equal(partition, copies);
  if (copies.front().is_from_get || std::none_of(copies.begin(), copies.end(), [&](const Copy& copy) {
        return copy.record.has_live_value(now_ms);
      }))
    return false;
  return !are_equal(partition, copies);
}

bool ScanRequest::are_equal(Partition partition, const std::vector<Copy>& copies) const {
  if (copies.front().stands_for_all) return true;
  return copies.size() >= owners_asked(partition) &&
         std::all_of(copies.begin(), copies.end(),
                     [&](const Copy& copy) { return copy.hash == copies.front().hash; });
}

std::vector<Partition> ScanRequest::differing(const Rows& found, const RingView& view,
                                              uint64_t now_ms) const {
  std::vector<Partition> partitions;
  for (const ScanRow& row : found) {
    if (row.copies.empty()) continue;
    if (is_past_range(row.storage_key)) break;
    const Partition partition = partition_at(row.storage_key, view);
    if ((partitions.empty() || partitions.back() != partition) && differ(partition, row.copies, now_ms))
      partitions.push_back(partition);
  }
  return partitions;
}

// Owners that have nothing of the key say so by their floors too.
std::vector<ReplicaGetReply> ScanRequest::replies_of(Partition partition, std::vector<Copy> copies) const {
  std::vector<ReplicaGetReply> replies;
  for (const Part& part : parts_) {
    const auto& asked = part.asked.partitions;
    if (!std::binary_search(asked.begin(), asked.end(), partition)) continue;
    ReplicaGetReply& reply = replies.emplace_back();
    reply.with_floor = true;
    reply.closed = part.reply->closed;
    reply.unaudited = part.reply->unaudited;
    for (const ReplicaScanReply::PartitionFloor& at : part.reply->floors) {
      if (at.partition == partition) reply.floor = at.floor;
    }
    for (Copy& copy : copies) {
      if (copy.node == part.node) reply.record = std::move(copy.record);
    }
  }
  return replies;
}

Record ScanRequest::resolved(Partition partition, std::vector<Copy> copies) const {
  return merged(pointers_to(replies_of(partition, std::move(copies))));
}

Record ScanRequest::chosen(Partition partition, std::vector<Copy> copies, Conflict conflict,
                           uint64_t now_ms) const {
  if (!differ(partition, copies, now_ms)) return std::move(copies.front().record);
  if (planted(Plant::kSkipLoneVersion) && question_.cut && conflict == Conflict::kLastWriterWins) {
    if (copies.size() == 1) return {};
    return copies[copies[0].record.context.highest_time < copies[1].record.context.highest_time ? 0 : 1]
        .record;
  }
  return resolved(partition, std::move(copies));
}

// Most differences in a busy group are writes under way, which no floor covers yet.
bool ScanRequest::must_audit(const Rows& found, const RingView& view, uint64_t now_ms) const {
  const auto is_unaudited = [](const Part& part) { return part.reply->unaudited; };
  if (planted(Plant::kOverruleUnaudited)) return false;
  if (std::none_of(parts_.begin(), parts_.end(), is_unaudited)) return false;
  for (const ScanRow& row : found) {
    const Partition partition = partition_at(row.storage_key, view);
    if (row.copies.empty() || !differ(partition, row.copies, now_ms)) continue;
    const std::vector<ReplicaGetReply> replies = replies_of(partition, row.copies);
    const std::vector<const ReplicaGetReply*> all = pointers_to(replies);
    for (const ReplicaGetReply& reply : replies) {
      if (needs_audit(reply, all)) return true;
    }
  }
  return false;
}

Status ScanRequest::finish_round(const RingView& view, uint64_t now_ms) {
  if (awaits_counts()) {
    take_counts(view);
    return {};
  }
  bool is_of_cut = question_.cut != nullptr;
  if (planted(Plant::kExpireByReader)) is_of_cut = false;
  if (is_of_cut) now_ms = question_.cut->moment_ms();
  const std::string horizon = this->horizon();
  if (selection() != nullptr && selection()->compares()) {
    take_changes(horizon);
    return {};
  }
  Result<Rows> found = rows_up_to(horizon, view);
  if (!found.ok()) return found.status();
  bool is_final = with_floors(view) || question_.lists_cursors;
  if (planted(Plant::kRangeWithoutFloors) && question_.group) is_final = true;
  const std::vector<Partition> to_ask_again =
      is_final ? std::vector<Partition>() : differing(*found, view, now_ms);
  audits_ = must_audit(*found, view, now_ms);
  Status status;
  if (audits_) {
    // The position stays, so the same round is asked again.
  } else if (!question_.group && !with_floors(view) &&
             (round_trip_ > Duration::zero() || window_ > kWindow)) {
    status = take_from_far(*std::move(found), horizon, to_ask_again, view, now_ms);
  } else if (to_ask_again.empty()) {
    status = take(*std::move(found), horizon, view, now_ms);
  } else {
    with_floors_until_ = window_end_.empty() ? view.ring().partitions() : partition_at(window_end_, view);
  }
  parts_.clear();
  held_bytes_ = 0;
  return status;
}

// A round with floors covers only a few partitions, so it would take long to ask a wide window again. The
// page takes the keys before the first difference, and floors are asked only for the differences close to it.
Status ScanRequest::take_from_far(Rows found, const std::string& horizon,
                                  const std::vector<Partition>& to_ask_again, const RingView& view,
                                  uint64_t now_ms) {
  if (!to_ask_again.empty()) {
    const Partition first = to_ask_again.front();
    with_floors_until_ =
        *(std::lower_bound(to_ask_again.begin(), to_ask_again.end(), first + kWindow) - 1) + 1;
    window_ = std::max(kWindow, window_ / 2);
    if (first == partition_at(position_, view)) return {};
    const std::string before = first_storage_key(first, view.ring().partitions());
    std::erase_if(found, [&before](const ScanRow& row) { return row.storage_key >= before; });
    return take(std::move(found), before, view, now_ms);
  }
  const size_t keys_before = page_keys_;
  const size_t bytes_before = page_bytes_;
  Status status = take(std::move(found), horizon, view, now_ms);
  const size_t bytes = page_bytes_ - bytes_before;
  const bool fills_little = 2 * (page_keys_ - keys_before) < question_.limit && 2 * bytes < kPageBytesMax;
  if (fills_little && horizon == window_end_) window_ = std::min(2 * window_, kWindowMax);
  // Most of another such round would not fit, and the next page would fetch it again.
  if (2 * bytes >= kPageBytesMax) full_ = true;
  return status;
}

Status ScanRequest::take(Rows found, const std::string& horizon, const RingView& view, uint64_t now_ms) {
  if (question_.packs_entries) {
    if (page_keys_ == 0 && !question_.group) packed_.reserve(std::min(held_bytes_, kPageBytesMax));
  } else if (!question_.exported && !question_.counts && entries_.empty()) {
    entries_.reserve(std::min(found.size(), question_.limit));
  }
  for (ScanRow& row : found) {
    if (is_past_range(row.storage_key)) break;
    if (page_keys_ >= question_.limit || page_bytes_ >= kPageBytesMax) {
      full_ = true;
      return {};
    }
    ++records_seen_;
    const std::string_view storage_key = row.storage_key;
    if (Status status = take_row(std::move(row), view, now_ms); !status.ok()) return status;
    if (storage_key == values_until_ && !has_values()) return {};
    position_ = storage_key;
  }
  at_end_ = horizon.empty() || is_past_range(horizon);
  position_ = horizon;
  full_ = page_keys_ >= question_.limit || page_bytes_ >= kPageBytesMax || records_seen_ >= kRecordsSeenMax ||
          ++rounds_ >= kRoundsMax;
  return {};
}

// A plain value needs no decoding, unless the page also shows its context or its version.
Status ScanRequest::take_row(ScanRow row, const RingView& view, uint64_t now_ms) {
  const std::string_view storage_key = row.storage_key;
  const bool shows_more =
      question_.exported || question_.lists_cursors || (question_.values && question_.group);
  if (const std::optional<PlainValue> plain = shows_more ? std::nullopt : plain_value_of(row.agreed)) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    if (parts) add_plain(parts->key, question_.values ? plain->value : std::string_view());
    return {};
  }
  Result<std::vector<Copy>> copies = rows_of(view).copies_of(std::move(row));
  if (!copies.ok()) return copies.status();
  if (!question_.lists_cursors) return take_key(storage_key, *std::move(copies), view, now_ms);
  list_cursor(storage_key, *std::move(copies), view, now_ms);
  return {};
}

// Any one owner may be the only one that has an acknowledged write.
void ScanRequest::take_changes(const std::string& horizon) {
  for (const Part& part : parts_) {
    for (const Token token : part.reply->changed) {
      if (horizon.empty() || position_before(token) < horizon) changed_.push_back(token);
    }
    if (planted(Plant::kFingerprintsOfOneOwner)) break;
  }
  std::sort(changed_.begin(), changed_.end());
  changed_.erase(std::unique(changed_.begin(), changed_.end()), changed_.end());
  at_end_ = horizon.empty() || is_past_range(horizon);
  position_ = horizon;
  full_ = true;
}

Status ScanRequest::take_key(std::string_view storage_key, std::vector<Copy> copies, const RingView& view,
                             uint64_t now_ms) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts) return {};
  const Partition partition = partition_at(storage_key, view);
  const bool is_locked = has_pinned_intent(copies);
  // An intent's slot can change the key's value, and leaves the record's hash as it is.
  bool is_plain = !copies.front().is_from_get && !is_locked;
  if (planted(Plant::kFingerprintOfIntent)) is_plain = !copies.front().is_from_get;
  std::optional<Hash128> stored;
  if (selection() != nullptr && is_plain && are_equal(partition, copies)) stored = copies.front().hash;
  if (planted(Plant::kFingerprintOfMerge) && selection() != nullptr && is_plain) stored = copies.front().hash;
  const Conflict conflict = conflict_at(storage_key, view);
  Record record = chosen(partition, std::move(copies), conflict, now_ms);
  if (conflict == Conflict::kLastWriterWins) keep_winner(record);
  // The owners will hold the merged record once they have converged.
  if (selection() != nullptr && is_plain && !stored)
    stored = view.hasher().hash(view.place(parts->bucket, parts->key).digest, record);
  if (question_.cut && !record.versions.empty()) question_.cut->settle(record.versions.front());
  if (selection() != nullptr)
    return add_exported(*parts, fingerprinted_key(*parts, std::move(record), stored, now_ms));
  if (question_.exported)
    return add_exported(*parts, exported_key(*parts, std::move(record), question_.values, now_ms));
  // The position then stays before the key, and the next round has the values.
  if (!has_values() && record.has_live_value(now_ms) && may_be_emptied(record, now_ms)) {
    values_until_ = storage_key;
    return {};
  }
  return add(*parts, std::move(record), now_ms);
}

void ScanRequest::list_cursor(std::string_view storage_key, std::vector<Copy> copies, const RingView& view,
                              uint64_t now_ms) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts) return;
  const Place place = view.place(parts->bucket, parts->key);
  const bool are_agreed = are_equal(place.partition, copies);
  Record record =
      are_agreed ? std::move(copies.front().record) : resolved(place.partition, std::move(copies));
  if (question_.conflict == Conflict::kLastWriterWins) keep_winner(record);
  const bool is_certain =
      are_agreed && std::none_of(record.versions.begin(), record.versions.end(), has_intent);
  if (planted(Plant::kMirrorIgnoresDisagreement) && !record.has_live_value(now_ms)) return;
  if (!record.has_live_value(now_ms) && is_certain) return;
  ScanEntry entry{std::string(parts->key)};
  if (is_certain) entry.values = {watch_cursor(place, record, now_ms)};
  add(std::move(entry));
}

Status ScanRequest::add_exported(const StorageKeyParts& parts,
                                 const Result<std::optional<ExportedKey>>& exported) {
  if (!exported.ok() || !*exported) return exported.status();
  if (selection() != nullptr) {
    encode_selected_key(plain_bucket(parts.bucket), **exported, exported_);
  } else {
    encode_exported_key(**exported, exported_);
  }
  page_bytes_ = exported_.size();
  ++page_keys_;
  return {};
}

Status ScanRequest::add(const StorageKeyParts& parts, Record record, uint64_t now_ms) {
  if (!record.has_live_value(now_ms)) return {};
  ScanEntry entry{std::string(parts.key), {}, first_expiry_of(record, now_ms)};
  entry.type = type_of(latest_live(record, now_ms)->kind);
  if (question_.values && question_.group) {
    KeyTag tag = key_tag_of(parts.bucket, parts.key);
    if (planted(Plant::kContextOfGroup)) tag = KeyTag{parts.token};
    entry.context = Context(encode_client_context(record, Mark(), tag));
  }
  if (question_.values && shows_joined_value(record, now_ms)) {
    Result<std::optional<Value>> joined = joined_value(record, now_ms);
    if (!joined.ok()) return corruption(cat("key ", display_key(entry.key), ": ", joined.status().message()));
    if (!*joined) return {};
    entry.values = {shown_value(**joined)};
    entry.expires_at_ms = (*joined)->expires_at_ms;
    entry.entries = std::move((*joined)->entries);
  } else if (question_.values) {
    entry.values = live_values(std::move(record), now_ms);
  } else if (may_be_emptied(record, now_ms)) {
    // A key with a damaged state is listed, so that it can be found and deleted.
    const Result<std::optional<TypedState>> joined = joined_state(record, now_ms);
    if (joined.ok() && !(*joined)->exists()) return {};
  }
  add(std::move(entry));
  return {};
}

void ScanRequest::add(ScanEntry entry) {
  ++page_keys_;
  if (question_.counts) return;
  page_bytes_ += bytes_of(entry);
  entries_.push_back(std::move(entry));
}

void ScanRequest::add_plain(std::string_view key, std::string_view value) {
  if (question_.packs_entries && entries_.empty() && value.size() <= kPackedValueBytesMax) {
    pack_entry({key, value}, packed_);
    ++packed_keys_;
    ++page_keys_;
    page_bytes_ += key.size() + value.size();
    return;
  }
  ScanEntry entry{std::string(key)};
  if (question_.values) entry.values.emplace_back(value);
  add(std::move(entry));
}

ClientReply::Body ScanRequest::take_page() {
  std::string after;
  if (!at_end_)
    after = base64(reads_all_buckets() ? position_ : without_foreign_key(position_, question_.bucket));
  if (!question_.exported) return ScanPage{std::move(entries_), std::move(after)};
  EncodedExport page;
  encode_export_start(after, degraded_, page.bytes);
  if (selection() != nullptr) encode_changed_tokens(changed_, page.bytes);
  page.bytes += exported_;
  if (question_.cut) page.cut = question_.cut->id();
  return page;
}

}  // namespace ringkv
