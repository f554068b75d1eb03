#include "node/data_plane/ring_difference.h"

#include <algorithm>
#include <vector>

#include "base/ring/sites.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kDifferencesNamedMax = 8;

using RingDifferences = std::vector<std::string>;

const char* member_status_news(MemberStatus status) {
  if (status == MemberStatus::kJoining) return " is joining";
  return status == MemberStatus::kLeaving ? " is leaving" : " is a full member";
}

void describe_member(const Member& before, const Member& after, RingDifferences& found) {
  const std::string& name = after.name;
  if (before.status != after.status) found.push_back(name + member_status_news(after.status));
  if (before.disk != after.disk) found.push_back(name + " has a new data directory");
  if (!before.lost && after.lost) found.push_back(name + " declared lost");
  if (before.voter != after.voter) found.push_back(name + (after.voter ? " is a voter" : " has no vote"));
  if (before.rack != after.rack) found.push_back(cat(name, " moved to rack ", after.rack));
  if (before.host_name() != after.host_name())
    found.push_back(cat(name, " moved to host ", after.host_name()));
  if (before.weight != after.weight) found.push_back(cat(name, " has weight ", after.weight));
}

void describe_members(const RingDescription& before, const RingDescription& after, RingDifferences& found) {
  for (const Member& member : before.members) {
    if (after.find_member(member.node) == nullptr) found.push_back(member.name + " removed");
  }
  for (const Member& member : after.members) {
    if (const Member* known = before.find_member(member.node)) {
      describe_member(*known, member, found);
    } else {
      found.push_back(member.name + member_status_news(member.status));
    }
  }
  for (const Member& member : after.waiting) {
    if (before.find_waiting(member.name) == nullptr) found.push_back(member.name + " waits to join");
  }
  for (const Member& member : before.waiting) {
    if (after.find_waiting(member.name) == nullptr && after.find_member(member.name) == nullptr)
      found.push_back(member.name + " no longer waits to join");
  }
}

void describe_sites(const RingDescription& before, const RingDescription& after, RingDifferences& found) {
  const std::vector<SiteLabel> earlier = site_labels(before);
  const std::vector<SiteLabel> later = site_labels(after);
  const auto find = [](const std::vector<SiteLabel>& sites, SiteNumber number) {
    return std::find_if(sites.begin(), sites.end(),
                        [number](const SiteLabel& one) { return one.number == number; });
  };
  for (const SiteLabel& site : earlier) {
    if (find(later, site.number) == later.end()) found.push_back(cat("site ", site.name, " removed"));
  }
  for (const SiteLabel& site : later) {
    const auto known = find(earlier, site.number);
    if (known == earlier.end()) {
      found.push_back(cat("site ", site.name, " added"));
      continue;
    }
    if (known->name != site.name) found.push_back(cat("site ", known->name, " renamed to ", site.name));
    if (known->replicas != site.replicas)
      found.push_back(
          cat("replicas set to ", site.replicas, later.size() > 1 ? " in site " + site.name : ""));
  }
}

void describe_buckets(const RingDescription& before, const RingDescription& after, RingDifferences& found) {
  for (const BucketDescription& bucket : before.buckets) {
    if (after.find_stored_bucket(bucket.stored_name()) == nullptr)
      found.push_back(cat("bucket ", display_key(bucket.name), " dropped"));
  }
  for (const BucketDescription& bucket : after.buckets) {
    const BucketDescription* known = before.find_stored_bucket(bucket.stored_name());
    if (known != nullptr && *known == bucket) continue;
    found.push_back(cat(bucket.name.empty() ? "default bucket" : "bucket " + display_key(bucket.name),
                        known == nullptr ? " created" : " changed"));
  }
}

void describe_change(const RingDescription& before, const RingDescription& after, RingDifferences& found) {
  if (after.plan && before.plan != after.plan) found.emplace_back("plan drafted");
  if (before.plan && !after.plan && !after.change) found.emplace_back("draft plan cleared");
  if (before.change == after.change) return;
  if (!after.change) {
    found.emplace_back("ring change ended");
  } else if (after.change->switched) {
    found.emplace_back("the new owners serve reads");
  } else {
    found.emplace_back("data transfer started");
  }
}

}  // namespace

std::string ring_difference(const RingDescription& before, const RingDescription& after) {
  RingDifferences found;
  if (before.lineage != after.lineage) found.emplace_back("ring forced");
  if (!before.open && after.open) found.emplace_back("ready for the first put");
  describe_members(before, after, found);
  describe_buckets(before, after, found);
  describe_change(before, after, found);
  describe_sites(before, after, found);
  if (before.features != after.features) found.emplace_back("new features enabled");
  if (found.empty())
    return site_tables(before) == site_tables(after) ? "no change to members, owners or buckets"
                                                     : "partitions reassigned";

  const size_t named = std::min(found.size(), kDifferencesNamedMax);
  std::string text;
  for (size_t i = 0; i < named; ++i) text += cat(i == 0 ? "" : ", ", found[i]);
  return named == found.size() ? text : cat(text, " and ", found.size() - named, " more changes");
}

}  // namespace ringkv
