#include "tools/simulation/checkers/checkers.h"

#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "storage/record/record_codec.h"
#include "storage/record/record_hash.h"
#include "storage/record/storage_key.h"
#include "tools/simulation/checkers/key_checker.h"
#include "tools/simulation/checkers/range_checker.h"
#include "tools/simulation/checkers/receipts_checker.h"
#include "tools/simulation/checkers/watch_checker.h"
#include "tools/simulation/history/ring_history.h"

namespace ringkv::simulation {
namespace {

// A client looks at its deadlines once a tick.
constexpr Duration kTick = std::chrono::milliseconds(10);

struct BucketOf {
  const std::string* operator()(const ClientPut& body) const { return &body.bucket; }
  const std::string* operator()(const ClientGet& body) const { return &body.bucket; }
  const std::string* operator()(const ClientScan& body) const { return &body.bucket; }
  const std::string* operator()(const ClientWatch& body) const { return &body.bucket; }
  const std::string* operator()(const ClientWaitingScan& body) const { return &body.scan.bucket; }
  const std::string* operator()(const ClientLocalGet& body) const { return &body.bucket; }
  const std::string* operator()(const ClientChangeBucket& body) const { return &body.name; }
  template <class Other>
  const std::string* operator()(const Other&) const {
    return nullptr;
  }
};

bool asks_for_unknown_bucket(const Operation& operation, const RingFacts& ring) {
  const std::string* bucket = visit_body(BucketOf(), operation.request.body);
  if (bucket == nullptr) return false;
  const auto since = ring.bucket_since.find(*bucket);
  return since != ring.bucket_since.end() && operation.reply.epoch < since->second;
}

// The ring by which it was refused is the one that the answer names, or a later one.
Step refused_since(const Operation& operation, const RingHistory& rings) {
  return rings.seen_at(operation.reply.epoch);
}

bool names_no_member(const Operation& operation, const RingFacts& ring) {
  const auto* get = get_body_if<ClientLocalGet>(&operation.request.body);
  return get != nullptr && ring.rings != nullptr &&
         !ring.rings->stayed_member(get->node, refused_since(operation, *ring.rings), operation.completed_at);
}

// A change of the ring through a node that learns meanwhile that it is no member any more.
bool asked_former_member(const Operation& operation, const RingFacts& ring) {
  return holds_body<ClientChangeBucket>(operation.request.body) && ring.rings != nullptr &&
         ring.rings->anybody_left();
}

// Of a key that has fewer owners.
bool asks_too_many(const Operation& operation, const RingFacts& ring) {
  if (ring.rings == nullptr) return false;
  const auto exceeds = [&](const auto& body, uint32_t asked) {
    const Step since = refused_since(operation, *ring.rings);
    return asked > ring.rings->in_site(operation.scope())
                       .copies(body.bucket, body.key, since, operation.completed)
                       .fewest;
  };
  if (const auto* put = std::get_if<ClientPut>(&operation.request.body)) return exceeds(*put, put->w);
  const auto* get = std::get_if<ClientGet>(&operation.request.body);
  return get != nullptr && exceeds(*get, get->r);
}

// A client may name a site that has not joined yet, or has left.
bool names_no_site(const Operation& operation, const RingFacts& ring) {
  const std::string& site = operation.client_site;
  return !site.empty() && operation.reply.status.message().find(cat("'", site, "'")) != std::string::npos &&
         !ring.rings->has_served(site, refused_since(operation, *ring.rings));
}

bool is_expected(const Operation& operation, const RingFacts& ring) {
  switch (operation.reply.status.code()) {
    case StatusCode::kOk:
    case StatusCode::kUnavailable:
    case StatusCode::kUnknownOutcome:
    case StatusCode::kOverloaded:
    case StatusCode::kTooManySiblings:
    case StatusCode::kOutOfSpace:
    case StatusCode::kStaleEpoch:
      return true;
    case StatusCode::kCorruption:
      return ring.files_damaged;  // and nothing was written
    case StatusCode::kForbidden:
      return asked_former_member(operation, ring);
    case StatusCode::kInvalidArgument:
      return asks_for_unknown_bucket(operation, ring) || names_no_member(operation, ring) ||
             asks_too_many(operation, ring) || names_no_site(operation, ring);
    default:
      return false;
  }
}

}  // namespace

std::optional<Violation> check_answers(const History& history, const RingFacts& ring) {
  for (OperationIndex index = 0; index < history.operations().size(); ++index) {
    const Operation& operation = history.operations()[index];
    const bool answered = operation.completed != kNever;
    const Time deadline = operation.invoked_at + wait_of(operation.request) + operation.request.timeout;
    if (!answered || operation.completed_at > deadline + kTick) {
      return Violation{"deadline",
                       cat(name_of(index), answered ? " was answered too late" : " was never answered")};
    }
    if (!is_expected(operation, ring))
      return Violation{"honest answers", cat(name_of(index), ": ", operation.reply.status.to_string())};
  }
  return std::nullopt;
}

std::optional<Violation> check_history(const History& history, const RingFacts& ring) {
  if (auto violation = check_answers(history, ring)) return violation;
  if (auto violation = check_receipts(history, ring)) return violation;
  if (auto violation = check_ranges(history)) return violation;
  const DiskLosses losses(history);
  if (auto violation = check_watches(history, ring, losses)) return violation;
  for (const KeyHistory& key : key_histories(history, ring, losses)) {
    if (auto violation = KeyChecker(key, ring, losses, history.calendar()).check()) return violation;
  }
  return std::nullopt;
}

std::optional<Violation> check_gainer(const Ring& switched, NodeId node, const Wholeness& wholeness) {
  for (const Partition partition : wholeness.incomplete_partitions()) {
    if (!switched.is_next_owner(node, partition) || switched.is_present_owner(node, partition)) continue;
    return Violation{"L6", cat("gets of partition ", partition, " are switched to it in epoch ",
                               switched.epoch(), ", before it has taken that over")};
  }
  return std::nullopt;
}

std::optional<Violation> check_leaves(const RecordStore& store, const RingDescription& ring,
                                      const MemoryDisk& disk) {
  const std::unique_ptr<MemoryDisk> copy = disk.copy(Family::kData);
  MemoryEngine engine(*copy);
  const RecordHasher hasher(ring.secret);
  const LeafTable& leaves = store.leaves();
  MarkerCounts markers;
  LeafTable recomputed(leaves.partitions());
  const std::unique_ptr<Cursor> cursor = engine.seek(Family::kData, {}, {});
  for (; cursor->valid(); cursor->next()) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(cursor->key());
    const Result<Record> record = decode_record(cursor->value());
    if (!parts || !record.ok())
      return Violation{"leaves", cat("unreadable record ", display_key(cursor->key()))};
    const uint64_t bytes = content_bytes(parts->key, *record);
    const LeafId id = leaf_of(parts->token, leaves.partitions());
    Leaf leaf = recomputed.at(id);
    leaf.hash ^= hasher.hash(digest_of(parts->bucket, parts->key), *record);
    leaf.keys += bytes > 0 ? 1 : 0;
    leaf.bytes += bytes;
    recomputed.set(id, leaf);
    markers.on_change(id, cursor->key(), {}, head_of(*record, {}, bytes));
  }
  if (!cursor->status().ok()) return std::nullopt;  // a damaged file that nobody has come across yet
  static const LeafPage kEmpty{};
  for (Partition partition = 0; partition < leaves.partitions(); ++partition) {
    if (store.markers().of_partition(partition) != markers.of_partition(partition))
      return Violation{"leaves", cat("partition ", partition, " has a wrong count of markers")};
    const LeafPage* kept = leaves.page(partition);
    const LeafPage* found = recomputed.page(partition);
    if (kept == found) continue;  // neither was ever touched
    if ((kept == nullptr ? kEmpty : *kept) == (found == nullptr ? kEmpty : *found)) continue;
    return Violation{"leaves", cat("partition ", partition, " doesn't match its data")};
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
