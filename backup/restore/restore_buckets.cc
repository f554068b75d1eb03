#include "backup/restore/restore_buckets.h"

#include <algorithm>
#include <chrono>

#include "base/ring/index_description.h"
#include "base/text.h"
#include "ringkv/units.h"

namespace ringkv::backup {
namespace {

std::string quorum_setting(uint32_t count) { return count == 0 ? "quorum" : std::to_string(count); }

std::string ttl_setting(uint64_t ttl_ms) {
  return ttl_ms == 0 ? "none" : duration_text(std::chrono::milliseconds(ttl_ms));
}

std::string separator_setting(const std::string& separator) {
  return separator.empty() ? "none" : display_key(separator);
}

std::string size_setting(uint64_t bytes) { return bytes == 0 ? "none" : size_text(bytes); }

std::string scope_setting(Scope scope) { return scope == Scope::kLocal ? "local" : "global"; }

// A local bucket's r and w must be possible in every site.
uint32_t replicas_in_scope(const RingInfo& ring, Scope scope) {
  uint32_t replicas = ring.replicas;
  if (scope != Scope::kLocal) return replicas;
  for (const RingSite& site : ring.sites) {
    if (site.replicas > 0) replicas = std::min(replicas, site.replicas);
  }
  return replicas;
}

void plan_new_bucket(BucketInfo bucket, const RingInfo& ring, BucketPlan& plan) {
  const uint32_t replicas = replicas_in_scope(ring, bucket.scope);
  const std::string_view limit =
      replicas == ring.replicas ? "this cluster's N" : "the number of copies in this cluster's smallest site";
  const auto lower = [&](std::string_view setting, uint32_t& count) {
    if (count <= replicas) return;
    plan.warnings.push_back(cat(bucket_phrase(bucket.name), ": its ", setting, " is lowered from ", count,
                                " to ", replicas, ", which is ", limit));
    count = replicas;
  };
  lower("r", bucket.r);
  lower("w", bucket.w);
  plan.to_create.push_back(bucket);
}

// Returns the backup's indexes that the bucket gains. An index that doesn't fit must not keep the keys from
// being restored. `in_cluster` counts the cluster's indexes, including those that the restore adds.
Indexes indexes_that_fit(const BucketInfo& backed_up, const Indexes& existing, size_t& in_cluster,
                         BucketPlan& plan) {
  Indexes added;
  for (const auto& [name, fields] : backed_up.indexes) {
    if (const auto kept = existing.find(name); kept != existing.end()) {
      if (kept->second == fields) continue;
      plan.warnings.push_back(cat(bucket_phrase(backed_up.name), " keeps its index ", display_key(name), " (",
                                  escaped(short_list(kept->second)), "), which differs from the backup's (",
                                  escaped(short_list(fields)), ")"));
    } else if (existing.size() + added.size() >= kIndexesOfBucketMax || in_cluster >= kIndexesOfClusterMax) {
      plan.warnings.push_back(cat(bucket_phrase(backed_up.name), " doesn't get the backup's index ",
                                  display_key(name), " (", escaped(short_list(fields)),
                                  "), because a bucket has at most ", kIndexesOfBucketMax, ", and a cluster ",
                                  kIndexesOfClusterMax));
    } else {
      added[name] = fields;
      ++in_cluster;
    }
  }
  return added;
}

Status plan_existing_bucket(const BucketInfo& backed_up, const BucketInfo& existing, BucketPlan& plan) {
  if (existing.conflict != backed_up.conflict) {
    return invalid_argument(cat(bucket_phrase(existing.name), " has the conflict rule ", existing.conflict,
                                ", but the backup's has ", escaped(backed_up.conflict),
                                "; restore it under another name with --bucket and --into"));
  }
  const auto compare = [&](std::string_view setting, const std::string& kept, const std::string& other) {
    if (kept == other) return;
    plan.warnings.push_back(cat(bucket_phrase(existing.name), " keeps its ", setting, " (", kept,
                                "), which differs from the backup's (", other, ")"));
  };
  compare("r", quorum_setting(existing.r), quorum_setting(backed_up.r));
  compare("w", quorum_setting(existing.w), quorum_setting(backed_up.w));
  compare("ttl", ttl_setting(existing.ttl_ms), ttl_setting(backed_up.ttl_ms));
  compare("separator", separator_setting(existing.separator), separator_setting(backed_up.separator));
  compare("scope", scope_setting(existing.scope), scope_setting(backed_up.scope));
  compare("size limit", size_setting(existing.max_bytes), size_setting(backed_up.max_bytes));
  return {};
}

}  // namespace

Result<BucketPlan> plan_buckets(const Manifest& manifest, const Selection& selection, const Survey& target,
                                const RingInfo& ring) {
  BucketPlan plan;
  size_t indexes = 0;
  for (const SurveyedBucket& bucket : target.buckets) indexes += bucket.settings.indexes.size();
  for (const SurveyedBucket& backed_up : target_buckets(manifest, selection)) {
    const BucketInfo& bucket = backed_up.settings;
    const auto existing =
        std::find_if(target.buckets.begin(), target.buckets.end(),
                     [&bucket](const SurveyedBucket& one) { return one.settings.name == bucket.name; });
    if (existing == target.buckets.end()) {
      plan_new_bucket(bucket, ring, plan);
      plan.to_create.back().indexes = indexes_that_fit(bucket, {}, indexes, plan);
      continue;
    }
    if (Status status = plan_existing_bucket(bucket, existing->settings, plan); !status.ok()) return status;
    Indexes added = indexes_that_fit(bucket, existing->settings.indexes, indexes, plan);
    if (!added.empty()) plan.indexes_to_add[bucket.name] = std::move(added);
  }
  return plan;
}

}  // namespace ringkv::backup
