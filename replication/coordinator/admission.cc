#include "replication/coordinator/admission.h"

#include <algorithm>
#include <map>

#include "base/limits.h"
#include "base/plants.h"
#include "base/requests/atomic_codec.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"

namespace ringkv {

Status check_room(const Load& load, size_t bytes) {
  if (load.requests >= load.requests_max) {
    return overloaded(
        cat(load.requests, " requests are under way, the most this node takes: slow down and try again"));
  }
  if (load.held_bytes > 0 && load.held_bytes + bytes > load.held_bytes_max) {
    return overloaded(
        cat(human_bytes(load.held_bytes), " of requests wait for the disk: slow down and try again"));
  }
  return {};
}

Result<const BucketDescription*> check_target(const RingDescription& ring, std::string_view bucket,
                                              std::string_view key) {
  if (Status status = check_key(key); !status.ok()) return status;
  const BucketDescription* found = ring.find_bucket(bucket);
  if (found == nullptr) {
    return invalid_argument(
               cat("there is no bucket ", display_key(bucket), "; `kvctl bucket create` creates one"))
        .with_reason(StatusReason::kNoSuchBucket);
  }
  if (found->separator) {
    if (Status status = check_ordered_key(key); !status.ok()) return status;
  }
  return found;
}

Status not_for_consistent_bucket(std::string_view bucket, std::string_view option) {
  return invalid_argument(
      cat("bucket ", display_key(bucket),
          " is consistent, so it always uses a majority of a key's owners and syncs its writes: leave out ",
          option));
}

namespace {

Status needs_consistent_bucket(std::string_view request, std::string_view bucket) {
  return invalid_argument(
      cat(request, " needs a consistent bucket, and ",
          bucket.empty() ? "the default bucket" : "bucket " + display_key(bucket),
          " is not consistent; `kvctl bucket create NAME --conflict consistent` creates one"));
}

Status check_atomic(const RingDescription& ring, const ClientPut& put) {
  const std::vector<EncodedEntry> entries = atomic_entries(put);
  if (Status status = check_entries(entries); !status.ok()) return status;
  if (put.bucket != entries.front().bucket || put.key != entries.front().key)
    return invalid_argument("an atomic write must name the key of its first entry");
  for (size_t i = 0; i < entries.size(); ++i) {
    const Result<const BucketDescription*> bucket = check_target(ring, entries[i].bucket, entries[i].key);
    if (!bucket.ok()) return of_entry(i, bucket.status());
    if (!(*bucket)->is_consistent())
      return of_entry(i, needs_consistent_bucket("an atomic write", entries[i].bucket));
  }
  return {};
}

// A run would bypass the registers of a consistent bucket.
Status check_run(const ClientPut& put, const BucketDescription& bucket) {
  bool is_consistent = bucket.is_consistent();
  if (planted(Plant::kRunOfRegisters)) is_consistent = false;
  if (is_consistent)
    return invalid_argument(
        cat("bucket ", display_key(put.bucket), " is consistent, so it takes no bulk import"));
  return put.context ? invalid_argument("a bulk import has no context") : Status();
}

// A step names the stored name of its bucket, so that it never reaches a later bucket with the same name.
Result<const BucketDescription*> bucket_of_step(const RingDescription& ring, const ClientPut& put) {
  const BucketDescription* bucket = ring.find_stored_bucket(put.bucket);
  if (bucket != nullptr && bucket->is_consistent()) return bucket;
  return invalid_argument(cat("bucket ", display_key(plain_bucket(put.bucket)), " was dropped"))
      .with_reason(StatusReason::kNoSuchBucket);
}

}  // namespace

Result<const BucketDescription*> check_put(const RingDescription& ring, const ClientPut& put) {
  if (put.step) return bucket_of_step(ring, put);
  if (put.is_atomic()) {
    if (Status status = check_atomic(ring, put); !status.ok()) return status;
  }
  Result<const BucketDescription*> bucket = check_target(ring, put.bucket, put.key);
  if (!bucket.ok()) return bucket;
  if (Status status = check_payload(put.key, put.change); !status.ok()) return status;
  if (Status status = check_ttl(put.ttl_ms.value_or(0)); !status.ok()) return status;
  if (Status status = put.is_run() ? check_run(put, **bucket) : Status(); !status.ok()) return status;
  if ((*bucket)->is_consistent()) {
    if (put.w != 0) return not_for_consistent_bucket(put.bucket, "--w");
    if (put.durability == Durability::kBuffered)
      return not_for_consistent_bucket(put.bucket, "the durability buffered");
  } else if (put.if_revision) {
    return needs_consistent_bucket("a write with a condition", put.bucket);
  }
  return bucket;
}

Result<uint32_t> quorum_for(std::string_view name, uint32_t asked, uint32_t bucket_default, size_t owners) {
  if (asked > owners) {
    return invalid_argument(cat("--", name, " ", asked, " can't be reached: a key has ", owners,
                                owners == 1 ? " owner" : " owners", " in this request's scope"));
  }
  if (asked != 0) return asked;
  const auto copies = static_cast<uint32_t>(owners);
  return bucket_default == 0 ? majority_of(copies) : std::min(bucket_default, copies);
}

Result<WriteTargets> write_targets(const RingView& view, Partition partition, uint32_t asked,
                                   const BucketDescription& bucket, RequestScope scope) {
  if (scope.is_local()) {
    if (Status status = check_site_serves(view, scope); !status.ok()) return status;
  }
  const uint32_t bucket_default = scope.default_w(bucket);
  WriteTargets targets{.partition = partition, .lists = view.write_lists(partition, scope.site)};
  if (planted(Plant::kLocalOneList) && scope.is_local()) targets.lists.next.clear();
  const Result<uint32_t> needed = quorum_for("w", asked, bucket_default, targets.lists.present.size());
  if (!needed.ok()) return needed.status();
  targets.needed = *needed;
  if (targets.lists.next.empty()) return targets;
  const Result<uint32_t> needed_next = quorum_for("w", asked, bucket_default, targets.lists.next.size());
  if (!needed_next.ok()) return needed_next.status();
  targets.needed_next = *needed_next;
  return targets;
}

namespace {

// Counts owners that can't be reached, or the hints that can be kept for them.
struct Missing {
  size_t on_both = 0;  // lists
  size_t only_present = 0;
  size_t only_next = 0;
};

size_t lacking(const RingView& view, const std::vector<NodeId>& owners, uint32_t needed) {
  const auto reachable = static_cast<size_t>(
      std::count_if(owners.begin(), owners.end(), [&](NodeId owner) { return view.is_reachable(owner); }));
  return needed - std::min<size_t>(needed, reachable);
}

std::map<SiteNumber, Missing> missing_by_site(const RingView& view, const WriteLists& lists,
                                              std::vector<NodeId>& unreachable) {
  std::map<SiteNumber, Missing> sites;
  for (const NodeId node : lists.all()) {
    if (view.is_reachable(node)) continue;
    unreachable.push_back(node);
    const auto is_on = [node](const std::vector<NodeId>& list) {
      return std::find(list.begin(), list.end(), node) != list.end();
    };
    Missing& missing = sites[view.site_of(node)];
    ++(!is_on(lists.next)     ? missing.only_present
       : is_on(lists.present) ? missing.on_both
                              : missing.only_next);
  }
  return sites;
}

// The most acknowledgements that fallback nodes can add to the present list, to the next one, and to both
// together. A hint for an owner on both lists counts in both, so those owners are served first.
struct HintsPossible {
  size_t present = 0;
  size_t next = 0;
  size_t together = 0;

  void add_site(const Missing& missing, size_t fallback_nodes) {
    const size_t for_both = std::min(missing.on_both, fallback_nodes);
    const size_t left = fallback_nodes - for_both;
    present += for_both + std::min(left, missing.only_present);
    next += for_both + std::min(left, missing.only_next);
    together += 2 * for_both + std::min(left, missing.only_present + missing.only_next);
  }
};

}  // namespace

Status check_reachable(const RingView& view, std::string_view key, const WriteTargets& targets,
                       bool stand_ins) {
  const size_t lacking_present = lacking(view, targets.lists.present, targets.needed);
  const size_t lacking_next =
      targets.lists.next.empty() ? 0 : lacking(view, targets.lists.next, targets.needed_next);
  if (lacking_present == 0 && lacking_next == 0) return {};
  std::vector<NodeId> unreachable;
  HintsPossible hints;
  bool has_fallback_nodes = false;
  for (const auto& [site, missing] : missing_by_site(view, targets.lists, unreachable)) {
    size_t reachable = 0;
    for (const NodeId node : stand_ins ? view.stand_ins(targets.partition, site) : std::vector<NodeId>()) {
      has_fallback_nodes = true;
      if (view.is_reachable(node)) {
        ++reachable;
      } else {
        unreachable.push_back(node);
      }
    }
    hints.add_site(missing, reachable);
  }
  if (lacking_present <= hints.present && lacking_next <= hints.next &&
      lacking_present + lacking_next <= hints.together)
    return {};
  const bool of_next = lacking_present == 0;
  return unavailable(cat("key ", display_key(key), ": ", view.names_of(unreachable),
                         " can't be reached, and a put needs ",
                         of_next ? targets.needed_next : targets.needed, " of its owners ",
                         view.names_of(of_next ? targets.lists.next : targets.lists.present),
                         has_fallback_nodes ? " or of their fallback nodes" : "", "; nothing was written"));
}

}  // namespace ringkv
