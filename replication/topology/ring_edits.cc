#include "replication/topology/ring_edits.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/limits.h"
#include "base/plants.h"
#include "base/ring/dropped_buckets.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/site_placement.h"

namespace ringkv {
namespace {

constexpr size_t kBucketsMax = 1000;

Status check_quorums(const RingDescription& ring, BucketConflict conflict, bool is_local, uint32_t r,
                     uint32_t w) {
  if (conflict == BucketConflict::kConsistent && is_local)
    return invalid_argument("a consistent bucket is always global: leave out --scope local");
  if (conflict == BucketConflict::kConsistent && (r != 0 || w != 0))
    return invalid_argument(
        "a consistent bucket always uses a majority of a key's owners: leave out --r and --w");
  uint32_t replicas = replicas_in_scope(ring, is_local);
  if (ring.change) replicas = std::min(replicas, replicas_in_scope(*ring.change, is_local));
  for (const auto& [letter, quorum] : {std::pair{"r", r}, std::pair{"w", w}}) {
    if (quorum > replicas) {
      return invalid_argument(cat("--", letter, " ", quorum, " can't be reached: the ring keeps ", replicas,
                                  " copies of a key", is_local ? " in a site" : ""));
    }
  }
  return {};
}

// Callers take kBucketExists for success, so a bucket of another kind must not have that reason.
Status bucket_exists(const BucketDescription& present, const BucketInfo& wanted) {
  const std::string exists = cat("bucket ", display_key(wanted.name), " exists already");
  if (kConflictNames[static_cast<size_t>(present.conflict)] != wanted.conflict)
    return invalid_argument(exists + ", with another conflict rule");
  if (wanted.separator.size() > 1 || present.separator != separator_from(wanted.separator))
    return invalid_argument(exists +
                            (present.separator ? ", with another separator" : ", without a separator"));
  return invalid_argument(exists).with_reason(StatusReason::kBucketExists);
}

// The id depends on the epoch, so an index never meets the entries of a dropped one.
uint64_t new_index_id(const RingDescription& ring, const BucketDescription& bucket, std::string_view name) {
  std::string moment = cat(ring.lineage, " ", ring.epoch);
  if (planted(Plant::kReuseIndexId)) moment.clear();
  return token_of(sha1_of(cat(moment, " ", bucket.name, " ", name))) >> 1;
}

// `bucket` is one of the ring's. An index without fields is dropped.
Status change_indexes(const RingDescription& ring, BucketDescription& bucket, const Indexes& changes) {
  std::vector<IndexDescription>& indexes = bucket.indexes;
  std::erase_if(indexes, [&changes](const IndexDescription& index) {
    const auto change = changes.find(index.name);
    return change != changes.end() && change->second.empty();
  });
  for (const auto& [name, fields] : changes) {
    if (fields.empty()) continue;
    Result<IndexDescription> index = parse_index(name, fields);
    if (!index.ok()) return index.status();
    if (const IndexDescription* present = bucket.find_index(name)) {
      if (present->fields == index->fields) continue;
      std::string texts;
      for (const std::string& text : present->field_texts())
        texts += (texts.empty() ? "" : ", ") + display_key(text);
      return invalid_argument(cat("index ", display_key(name), " exists with other fields (", texts,
                                  "); drop it first, or choose another name"));
    }
    if (indexes.size() == kIndexesOfBucketMax || ring.index_count() >= kIndexesOfClusterMax) {
      return too_large(cat("index ", display_key(name), " is one too many: a bucket has at most ",
                           kIndexesOfBucketMax, " indexes, and a cluster ", kIndexesOfClusterMax));
    }
    index->id = new_index_id(ring, bucket, name);
    const auto behind = std::find_if(indexes.begin(), indexes.end(),
                                     [&](const IndexDescription& other) { return index->name < other.name; });
    indexes.insert(behind, *std::move(index));
  }
  return {};
}

Result<RingDescription> with_new_bucket(RingDescription ring, const BucketInfo& bucket) {
  if (Status status = check_name("bucket name", bucket.name); !status.ok()) return status;
  if (const BucketDescription* present = ring.find_bucket(bucket.name))
    return bucket_exists(*present, bucket);
  if (ring.buckets.size() >= kBucketsMax)
    return invalid_argument(cat("there are ", kBucketsMax, " buckets, which is the limit"));
  const auto* named = std::find(kConflictNames.begin(), kConflictNames.end(), bucket.conflict);
  if (named == kConflictNames.end()) {
    return invalid_argument(
        cat("--conflict is siblings, lww or consistent, not ", display_key(bucket.conflict)));
  }
  const auto conflict = static_cast<BucketConflict>(named - kConflictNames.begin());
  if (bucket.separator.size() > 1) {
    return invalid_argument(cat("the separator must be one byte, and ", display_key(bucket.separator),
                                " has ", bucket.separator.size()));
  }
  const bool is_local = bucket.scope == Scope::kLocal;
  if (Status status = check_quorums(ring, conflict, is_local, bucket.r, bucket.w); !status.ok())
    return status;
  if (Status status = check_ttl(bucket.ttl_ms); !status.ok()) return status;
  BucketDescription made{.name = bucket.name,
                         .conflict = conflict,
                         .read_quorum = bucket.r,
                         .write_quorum = bucket.w,
                         .ttl_ms = bucket.ttl_ms,
                         .generation = ring.last_drop_epoch == 0 ? 0 : ring.epoch + 1,
                         .separator = separator_from(bucket.separator),
                         .is_local = is_local,
                         .max_bytes = bucket.max_bytes};
  if (planted(Plant::kReuseDroppedBucket)) made.generation = 0;
  std::erase(ring.dropped_names, made.name);
  const auto behind = std::find_if(ring.buckets.begin(), ring.buckets.end(),
                                   [&](const BucketDescription& other) { return made.name < other.name; });
  for (const auto& [name, fields] : bucket.indexes) {
    if (fields.empty()) return parse_index(name, fields).status();
  }
  if (Status status = change_indexes(ring, *ring.buckets.insert(behind, made), bucket.indexes); !status.ok())
    return status;
  return ring;
}

// An r and a w that were chosen for one site may not overlap among the owners of all sites.
Status check_made_global(const RingDescription& ring, const BucketDescription& bucket) {
  const uint32_t copies = total_replicas(ring);
  const auto quorum = [copies](uint32_t setting) { return setting == 0 ? copies / 2 + 1 : setting; };
  if (ring.other_sites.empty() || quorum(bucket.read_quorum) + quorum(bucket.write_quorum) > copies)
    return {};
  return invalid_argument(cat("in the scope global, r = ", quorum(bucket.read_quorum),
                              " and w = ", quorum(bucket.write_quorum), " of ", copies,
                              " copies would let gets miss acknowledged puts: give --r and --w too"));
}

Result<RingDescription> with_changed_bucket(RingDescription ring, std::string_view name,
                                            const BucketChange& change) {
  const auto bucket = std::find_if(ring.buckets.begin(), ring.buckets.end(),
                                   [&](const BucketDescription& other) { return other.name == name; });
  if (bucket == ring.buckets.end()) {
    const char* advice = name == "default"
                             ? "the default bucket has the empty name, as in `kvctl bucket set \"\"`"
                             : "`kvctl bucket create` creates one";
    return invalid_argument(cat("there is no bucket ", display_key(name), "; ", advice))
        .with_reason(StatusReason::kNoSuchBucket);
  }
  bucket->read_quorum = change.r.value_or(bucket->read_quorum);
  bucket->write_quorum = change.w.value_or(bucket->write_quorum);
  bucket->ttl_ms = change.ttl_ms.value_or(bucket->ttl_ms);
  bucket->max_bytes = change.max_bytes.value_or(bucket->max_bytes);
  if (bucket->is_local && change.scope == Scope::kGlobal && !change.r && !change.w) {
    if (Status status = check_made_global(ring, *bucket); !status.ok()) return status;
  }
  if (change.scope) bucket->is_local = *change.scope == Scope::kLocal;
  if (Status status =
          check_quorums(ring, bucket->conflict, bucket->is_local, bucket->read_quorum, bucket->write_quorum);
      !status.ok())
    return status;
  if (Status status = check_ttl(bucket->ttl_ms); !status.ok()) return status;
  if (Status status = change_indexes(ring, *bucket, change.indexes); !status.ok()) return status;
  return ring;
}

Result<RingDescription> without_bucket(RingDescription ring, const std::string& name) {
  if (name.empty()) return invalid_argument("the default bucket can't be dropped");
  std::vector<std::string>& dropped = ring.dropped_names;
  if (std::find(dropped.begin(), dropped.end(), name) != dropped.end()) return ring;
  if (std::erase_if(ring.buckets, [&](const BucketDescription& one) { return one.name == name; }) == 0)
    return invalid_argument(cat("there is no bucket ", display_key(name), "; see `kvctl bucket list`"))
        .with_reason(StatusReason::kNoSuchBucket);
  if (dropped.size() == kDroppedNamesMax) dropped.erase(dropped.begin());
  dropped.push_back(name);
  ring.last_drop_epoch = ring.epoch + 1;
  if (!ring.has_consistent_bucket()) ring.renewed_by = {};
  return ring;
}

Result<RingDescription> with_replaced_disk(RingDescription ring, std::string_view name, DiskId lost,
                                           DiskId disk) {
  const auto member = std::find_if(ring.members.begin(), ring.members.end(),
                                   [&](const Member& one) { return one.name == name; });
  if (member == ring.members.end()) return forbidden(cat("there is no member ", name, " any more"));
  if (member->disk == disk) return ring;
  if (member->disk != lost)
    return forbidden(cat("another directory has taken the place of member ", name, " meanwhile"));
  member->disk = disk;
  member->voter = !ring.open;
  member->lost = false;
  for (RingChange* ahead :
       {ring.change ? &*ring.change : nullptr, ring.plan ? &ring.plan->leads_to : nullptr}) {
    Member* after = ahead == nullptr ? nullptr : find_in(ahead->members, name);
    if (after == nullptr) continue;
    after->disk = disk;
    after->lost = false;
    after->voter = after->voter && member->voter;
  }
  return ring;
}

Result<RingDescription> with_members_placed(RingDescription ring, const SitePlacement& placement) {
  Result<std::vector<SiteTable>> tables = placed_sites(ring, placement, ring.members);
  if (!tables.ok()) return tables.status();
  set_site_tables(ring, *std::move(tables));
  return ring;
}

Result<RingDescription> with_joiner(RingDescription ring, const Member& joiner) {
  if (const Member* same = ring.find_member(joiner.name);
      same != nullptr && same->node == joiner.node && same->disk == joiner.disk)
    return ring;
  if (ring.open) {
    return forbidden(cat("the cluster has taken its first put meanwhile, so ", joiner.name,
                         " must join again and fetch its share of the data"));
  }
  if (Status status = check_may_join(ring, joiner); !status.ok()) return status;
  std::erase_if(ring.waiting, [&](const Member& one) { return one.name == joiner.name; });
  const SitePlacement placement{ring.members, site_tables(ring)};
  insert_in_order(ring.members, joiner);
  return with_members_placed(std::move(ring), placement);
}

// No data has to move, so the table is made anew. That is more even than the present table with many changes.
Result<RingDescription> with_joiners(RingDescription ring, const std::vector<Member>& joiners) {
  if (joiners.size() == 1) return with_joiner(std::move(ring), joiners.front());
  if (ring.open) return forbidden("the cluster has taken its first put meanwhile");
  const SitePlacement placement{.before = ring.members, .tables = site_tables(ring), .anew = true};
  for (Member joiner : joiners) {
    if (Status status = check_may_join(ring, joiner); !status.ok()) return status;
    if (ring.find_member(joiner.name) != nullptr) continue;
    std::erase_if(ring.waiting, [&](const Member& one) { return one.name == joiner.name; });
    joiner.voter = false;
    if (planted(Plant::kVotesForAllJoiners)) joiner.voter = true;
    insert_in_order(ring.members, joiner);
  }
  return with_members_placed(std::move(ring), placement);
}

}  // namespace

RingEdit new_bucket(const BucketInfo& bucket) {
  return [bucket](const RingDescription& ring) { return with_new_bucket(ring, bucket); };
}

RingEdit changed_bucket(std::string_view name, const BucketChange& change) {
  return [name = std::string(name), change](const RingDescription& ring) {
    return with_changed_bucket(ring, name, change);
  };
}

RingEdit dropped_bucket(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) { return without_bucket(ring, name); };
}

// A lost member never serves again.
std::vector<Member> unaware_of_drop(const RingDescription& ring, const EpochOfMember& epoch_of) {
  std::vector<Member> unaware;
  for (const Member& member : ring.members) {
    if (!member.lost && epoch_of(member.node) < ring.last_drop_epoch) unaware.push_back(member);
  }
  return unaware;
}

Status check_name_is_free(const RingDescription& ring, std::string_view name, const EpochOfMember& epoch_of) {
  if (planted(Plant::kReuseNameEarly)) return {};
  if (!may_have_been_dropped(ring, name)) return {};
  const std::vector<Member> unaware = unaware_of_drop(ring, epoch_of);
  if (unaware.empty()) return {};
  return forbidden(cat("bucket ", display_key(name), " can't be created yet: ", names_of(unaware),
                       " may not know that a bucket of this name was dropped, and could acknowledge writes "
                       "that are then lost. Try again when all members are up, or accept that risk with "
                       "`kvctl bucket create NAME --force`"))
      .with_reason(StatusReason::kDropUnconfirmed);
}

RingEdit renewed(Boot boot) {
  return [boot](const RingDescription& ring) -> Result<RingDescription> {
    RingDescription next = ring;
    if (ring.has_consistent_bucket()) next.renewed_by = boot;
    return next;
  };
}

RingEdit opened() {
  return [](const RingDescription& ring) -> Result<RingDescription> {
    RingDescription next = ring;
    next.open = true;
    return next;
  };
}

RingEdit joined(const Member& joiner) {
  return [joiner](const RingDescription& ring) { return with_joiner(ring, joiner); };
}

RingEdit all_joined(std::vector<Member> joiners) {
  return [joiners = std::move(joiners)](const RingDescription& ring) { return with_joiners(ring, joiners); };
}

RingEdit replaced_disk(std::string_view name, DiskId lost, DiskId disk) {
  return [name = std::string(name), lost, disk](const RingDescription& ring) {
    return with_replaced_disk(ring, name, lost, disk);
  };
}

}  // namespace ringkv
