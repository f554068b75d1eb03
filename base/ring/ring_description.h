// The ring description: one immutable document per epoch, the same bytes on every node. Who the members are,
// who owns which partition, how many copies, which buckets. Agreement treats it as bytes; the digest names
// it.
//
// (The format is drawn in ring_description.cc.)
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/ring/features.h"
#include "base/ring/index_description.h"
#include "base/ring/ring_security.h"
#include "base/ring/stored_bucket.h"
#include "base/ring/token.h"
#include "ringkv/plan.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr uint32_t kPartitionsDefault = 4096;
inline constexpr uint32_t kPartitionsMax = 65536;
inline constexpr uint32_t kMembersMax = 1000;
inline constexpr uint32_t kPlanStepsMax = 1000;
inline constexpr uint32_t kDroppedNamesMax = 100;
inline constexpr uint32_t kVirtualNodesDefault = 150;  // per unit of weight, for the hashed placer
inline constexpr uint32_t kSitesMax = 8;
inline constexpr std::string_view kFirstSiteName = "default";

enum class PlacerKind : uint8_t { kBalanced = 0, kHashed = 1 };
enum class MemberStatus : uint8_t { kNormal = 0, kJoining = 1, kLeaving = 2 };
enum class BucketConflict : uint8_t { kSiblings = 0, kLastWriterWins = 1, kConsistent = 2 };
// The names that users give and see, in the order of the numbers.
inline constexpr std::array<std::string_view, 3> kConflictNames = {"siblings", "lww", "consistent"};

struct Member {
  NodeId node;
  DiskId disk;
  std::string name;
  std::string rack;
  double weight = 1;
  MemberStatus status = MemberStatus::kNormal;
  bool voter = true;
  bool lost = false;  // declared so by a forced ring: its disk doesn't come back, and it has no vote
  std::string site = std::string(kFirstSiteName);
  std::string host = {};  // It is empty if the host has the member's own name.

  const std::string& host_name() const { return host.empty() ? name : host; }

  friend bool operator==(const Member&, const Member&) = default;
};

struct BucketDescription {
  std::string name;  // "" is the default bucket, which is always there
  BucketConflict conflict = BucketConflict::kSiblings;
  uint32_t read_quorum = 0;   // 0: quorum, half of the list rounded down plus one
  uint32_t write_quorum = 0;  // 0: quorum
  uint64_t ttl_ms = 0;        // 0: values don't expire by themselves
  uint64_t generation = 0;    // the epoch that made it, or 0 if no bucket had been dropped before
  Separator separator = {};   // It makes the bucket ordered, and never changes.
  bool is_local = false;      // This is its scope, in which the two quorums count.
  uint64_t max_bytes = 0;     // of one copy; 0: no limit
  std::vector<IndexDescription> indexes = {};  // in order of name

  std::string stored_name() const { return stored_bucket(name, generation, separator); }
  bool is_consistent() const { return conflict == BucketConflict::kConsistent; }
  const IndexDescription* find_index(std::string_view index) const;

  friend bool operator==(const BucketDescription&, const BucketDescription&) = default;
};

// For each partition the position of its owner in `members` (which are in order of name).
using OwnerTable = std::vector<uint16_t>;

// Places the copies of one site. All its owners are in that site, and so give it its name.
struct SiteTable {
  SiteNumber number = kFirstSite;
  uint32_t replicas = 0;
  OwnerTable owners;

  friend bool operator==(const SiteTable&, const SiteTable&) = default;
};

// A change under way: what it leads to, and how far it has come. Begun: puts reach the owners of both tables,
// gets ask those of the present one. Switched: the same puts, and gets ask those of the next one. The epoch
// that ends it makes what is here the present.
struct RingChange {
  std::vector<Member> members;  // all of them are members already; in order of name
  OwnerTable owners;            // by position in these
  uint32_t replicas = 0;
  bool switched = false;
  uint64_t commit_id = 0;  // drawn for the commit that began it: two commits of one plan are told apart
  SiteNumber first_site = kFirstSite;  // This and the next are as in RingDescription.
  std::vector<SiteTable> other_sites = {};

  friend bool operator==(const RingChange&, const RingChange&) = default;
};

// A change that is drafted: nothing acts on it before a commit names the epoch that it stands in.
struct RingPlan {
  std::vector<PlanStep> steps;  // what an operator asked for
  RingChange leads_to;          // all of that at once; its members are in the ring, or wait

  friend bool operator==(const RingPlan&, const RingPlan&) = default;
};

struct RingDescription {
  uint64_t lineage = 1;  // rises only by a forced ring; rings are ordered by (lineage, epoch)
  uint64_t epoch = 1;
  ClusterId cluster;
  bool open = false;  // false until the first put: joins are taken at once
  std::string hash_name = "sha1";
  PlacerKind placer = PlacerKind::kBalanced;
  uint32_t replicas = 3;
  std::vector<Member> members;  // in order of name
  OwnerTable owners;            // one entry a partition
  std::optional<RingChange> change;
  std::optional<RingPlan> plan;            // only without a change
  std::vector<Member> waiting;             // asked to join by plan and are no members; in order of name
  std::vector<BucketDescription> buckets;  // in order of name; the default bucket first
  std::string secret;                      // 32 random bytes: keys the records' hashes
  // Members that were removed by the others' word alone since an operator last changed who is in the ring.
  uint32_t auto_removed = 0;
  Features features;             // in use, so every member must have them
  uint64_t last_drop_epoch = 0;  // the latest epoch that dropped a bucket; 0: none did
  // The buckets that were dropped last and not made again, oldest first. A repeated drop of one succeeds.
  std::vector<std::string> dropped_names = {};
  RingSecurity security = {};
  // The last boot that has proposed a ring only to begin a new epoch (docs/internals/registers.md). It is
  // zero unless the ring has a consistent bucket.
  Boot renewed_by = {};
  // `replicas` and `owners` above belong to the oldest site, which has this number. The other sites follow in
  // order of their numbers. site_tables() in base/ring/sites.h lists them all.
  SiteNumber first_site = kFirstSite;
  std::vector<SiteTable> other_sites = {};

  uint32_t partitions() const { return static_cast<uint32_t>(owners.size()); }
  const Member* find_member(std::string_view name) const;
  const Member* find_member(NodeId node) const;
  const Member* find_waiting(std::string_view name) const;
  const BucketDescription* find_bucket(std::string_view name) const;
  // These two take a stored name (base/ring/stored_bucket.h). A bucket that is neither found nor dropped
  // belongs to a later ring.
  const BucketDescription* find_stored_bucket(std::string_view stored) const;
  bool has_dropped(std::string_view stored) const;
  bool has_consistent_bucket() const;
  bool has_limited_bucket() const;
  size_t index_count() const;
  bool has_standard_features() const { return features.contains(kRunsFeature); }
  bool has_cluster_secret() const { return features.contains(kClusterSecretFeature); }

  friend bool operator==(const RingDescription&, const RingDescription&) = default;
};

std::string encode_ring_description(const RingDescription& ring);

// Returns the ring without features, drops, security, size limits, indexes and separators, and with zeros for
// its secret. Released clients can't read the first six. Newer ones get the separators beside the ring, in
// the RoutingTable. A consistent bucket is shown as last-writer-wins. A ring that uses sites is first reduced
// to the site that has this number (one_site_of in base/ring/sites.h).
RingDescription ring_for_clients(RingDescription ring, SiteNumber site = kNoSite);

// Bytes from outside or from disk: CORRUPTION when malformed, or when it breaks a rule of this page (order,
// bounds, owners that aren't members, weights outside (0, 100]).
Result<RingDescription> decode_ring_description(std::string_view bytes);

// SHA-1 of the encoded description, 40 lower-case hex digits: equal on all nodes that hold the same ring.
std::string ring_digest(std::string_view encoded);

// Returns INVALID_ARGUMENT if the node is older than release 0.8.0, and FORBIDDEN if it lacks a feature that
// the ring uses. The message names the node.
Status check_features(const RingDescription& ring, std::string_view node, const Features& supported);

// 1–64 of [A-Za-z0-9._-]: names of nodes, racks and buckets. `what` begins the message: "node name".
Status check_name(std::string_view what, std::string_view name);

}  // namespace ringkv
