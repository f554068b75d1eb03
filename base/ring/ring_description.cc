#include "base/ring/ring_description.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <unordered_set>

#include "base/bytes.h"
#include "base/ring/plan_step.h"
#include "base/ring/site_codec.h"
#include "base/ring/sites.h"
#include "base/text.h"

// One description has one encoding; the digest relies on it. (varint: LEB128; string: varint length, bytes.)
//
//   u8      format: 1; 2 with a change under way, a plan or nodes that wait; 3 with a member that is lost, or
//           some that were removed automatically; 4 with features; 5 once a bucket has been dropped;
//           6 with TLS; 7 with an ordered bucket; 8 with a consistent bucket;
//           9 with sites, hosts or a local bucket; 10 with a size limit; 11 with an index
//   u64     lineage, from 1          u64 epoch, from 1          u64 cluster
//   u8      open, 0 or 1
//   string  hash name
//   u8      placer: 0 balanced, 1 hashed
//   varint  replicas, 1 to 1,000
//   varint  members, 1 to 1,000, in order of name; each
//             u64 node (not 0, no two alike), u64 disk, string name, string rack (may be empty),
//             f64 weight, u8 status, u8 voter: 0 no, 1 yes; formats 3 to 11 also 2: no, it is lost
//   varint  partitions, a power of two up to 65,536; for each a varint: its owner's position
//   (formats 2 to 11)
//     u8      a change is under way, 0 or 1; then
//       u8      switched, 0 or 1          u64 commit id
//       varint  replicas
//       varint  members as above; partitions and their owners as above
//     u8      a plan is drafted, 0 or 1; then
//       varint  steps, up to 1,000; each as drawn in plan_step.cc
//       varint  replicas
//       varint  members as above; partitions and their owners as above
//     varint  nodes that wait, up to 1,000, as members above
//   (formats 3 to 11)
//     varint  members removed automatically, up to 1,000
//   (formats 4 to 11)
//     varint  features, 1 to 64, in order; each a string of up to 32 bytes
//   (format 1: varint 0)
//   varint  buckets, in order of name, the first is ""; each
//             string name, u8 conflict, varint read quorum, varint write quorum, varint ttl in ms
//   (formats 5 to 11)
//     varint  the last epoch that dropped a bucket; 0 only in formats 6 to 11
//     varint  names of dropped buckets, up to 100; each a string
//     for each bucket above a varint: its generation
//   (formats 7 to 11)
//     for each bucket above a string: its separator, or nothing
//     u8      TLS is on, 0 or 1
//   (format 6, and formats 7 to 11 with TLS) keys and tokens, as drawn in ring_security.cc
//   (formats 8 to 11)
//     u64     the last boot that asked for a new epoch, or 0
//   (formats 9 to 11)
//     sites, hosts and scopes, as drawn in site_codec.cc. The tables above are the oldest site's.
//   (formats 10 and 11) for each bucket above a varint: its size limit in bytes, or 0
//   (format 11) for each bucket above its indexes, as drawn in index_description.cc
//   string  secret, 32 bytes
namespace ringkv {
namespace {

constexpr uint8_t kFormatAtRest = 1;
constexpr uint8_t kFormatInMotion = 2;
constexpr uint8_t kFormatWithLosses = 3;
constexpr uint8_t kFormatWithFeatures = 4;
constexpr uint8_t kFormatWithDrops = 5;
constexpr uint8_t kFormatWithTls = 6;
constexpr uint8_t kFormatWithSeparators = 7;
constexpr uint8_t kFormatWithRegisters = 8;
constexpr uint8_t kFormatWithSites = 9;
constexpr uint8_t kFormatWithLimits = 10;
constexpr uint8_t kFormatWithIndexes = 11;
constexpr uint8_t kLostVoter = 2;
constexpr size_t kNameBytesMax = 64;
constexpr size_t kSecretBytes = 32;
constexpr size_t kMemberBytesMin = 28;
constexpr size_t kBucketBytesMin = 5;

void write_member(ByteWriter& out, const Member& member) {
  out.u64(member.node.value);
  out.u64(member.disk.value);
  out.string(member.name);
  out.string(member.rack);
  out.f64(member.weight);
  out.u8(static_cast<uint8_t>(member.status));
  out.u8(member.lost ? kLostVoter : member.voter ? 1 : 0);
}

void write_members(ByteWriter& out, const std::vector<Member>& members) {
  out.varint(members.size());
  for (const Member& member : members) write_member(out, member);
}

void write_target(ByteWriter& out, const RingChange& change) {
  out.varint(change.replicas);
  write_members(out, change.members);
  write_owners(out, change.owners);
}

bool in_motion(const RingDescription& ring) { return ring.change || ring.plan || !ring.waiting.empty(); }

bool any_lost(const std::vector<Member>& members) {
  return std::any_of(members.begin(), members.end(), [](const Member& member) { return member.lost; });
}

uint8_t format_of(const RingDescription& ring) {
  if (ring.index_count() > 0) return kFormatWithIndexes;
  if (ring.has_limited_bucket()) return kFormatWithLimits;
  if (uses_sites(ring)) return kFormatWithSites;
  if (ring.has_consistent_bucket()) return kFormatWithRegisters;
  const auto is_ordered = [](const BucketDescription& bucket) { return bucket.separator.has_value(); };
  if (std::any_of(ring.buckets.begin(), ring.buckets.end(), is_ordered)) return kFormatWithSeparators;
  if (ring.security.is_on()) return kFormatWithTls;
  if (ring.last_drop_epoch != 0) return kFormatWithDrops;
  if (!ring.features.empty()) return kFormatWithFeatures;
  const bool losses = ring.auto_removed > 0 || any_lost(ring.members) || any_lost(ring.waiting) ||
                      (ring.change && any_lost(ring.change->members)) ||
                      (ring.plan && any_lost(ring.plan->leads_to.members));
  if (losses) return kFormatWithLosses;
  return in_motion(ring) ? kFormatInMotion : kFormatAtRest;
}

void write_motion(ByteWriter& out, const RingDescription& ring) {
  out.u8(ring.change ? 1 : 0);
  if (ring.change) {
    out.u8(ring.change->switched ? 1 : 0);
    out.u64(ring.change->commit_id);
    write_target(out, *ring.change);
  }
  out.u8(ring.plan ? 1 : 0);
  if (ring.plan) {
    out.varint(ring.plan->steps.size());
    for (const PlanStep& step : ring.plan->steps) write_plan_step(out, step);
    write_target(out, ring.plan->leads_to);
  }
  write_members(out, ring.waiting);
}

void write_bucket(ByteWriter& out, const BucketDescription& bucket) {
  out.string(bucket.name);
  out.u8(static_cast<uint8_t>(bucket.conflict));
  out.varint(bucket.read_quorum);
  out.varint(bucket.write_quorum);
  out.varint(bucket.ttl_ms);
}

void write_drops(ByteWriter& out, const RingDescription& ring) {
  out.varint(ring.last_drop_epoch);
  out.varint(ring.dropped_names.size());
  for (const std::string& name : ring.dropped_names) out.string(name);
  for (const BucketDescription& bucket : ring.buckets) out.varint(bucket.generation);
}

// Past `max` the reader fails, so that the caller needs no check of its own.
uint64_t at_most(ByteReader& in, uint64_t value, uint64_t max) {
  if (value > max) in.fail();
  return value > max ? 0 : value;
}

bool read_flag(ByteReader& in) { return at_most(in, in.u8(), 1) == 1; }

template <class Enum>
Enum read_enum(ByteReader& in, Enum last) {
  return static_cast<Enum>(at_most(in, in.u8(), static_cast<uint8_t>(last)));
}

Member read_member(ByteReader& in) {
  Member member;
  member.node = {in.u64()};
  member.disk = {in.u64()};
  member.name = in.string(kNameBytesMax);
  member.rack = in.string(kNameBytesMax);
  member.weight = in.f64();
  member.status = read_enum(in, MemberStatus::kLeaving);
  const uint64_t vote = at_most(in, in.u8(), kLostVoter);
  member.voter = vote == 1;
  member.lost = vote == kLostVoter;
  return member;
}

std::vector<Member> read_any_members(ByteReader& in) {
  std::vector<Member> members(at_most(in, in.count(kMemberBytesMin), kMembersMax));
  for (Member& member : members) member = read_member(in);
  return members;
}

std::vector<Member> read_members(ByteReader& in) {
  std::vector<Member> members = read_any_members(in);
  if (members.empty()) in.fail();
  return members;
}

uint32_t read_replicas(ByteReader& in) {
  return static_cast<uint32_t>(at_most(in, in.varint(), kMembersMax));
}

void read_target(ByteReader& in, RingChange& change) {
  change.replicas = read_replicas(in);
  change.members = read_members(in);
  change.owners = read_owners(in, change.members.size());
}

void read_motion(ByteReader& in, RingDescription& ring) {
  if (read_flag(in)) {
    RingChange& change = ring.change.emplace();
    change.switched = read_flag(in);
    change.commit_id = in.u64();
    read_target(in, change);
  }
  if (read_flag(in)) {
    RingPlan& plan = ring.plan.emplace();
    plan.steps.resize(at_most(in, in.count(kPlanStepBytesMin), kPlanStepsMax));
    for (PlanStep& step : plan.steps) step = read_plan_step(in);
    read_target(in, plan.leads_to);
  }
  ring.waiting = read_any_members(in);
}

BucketDescription read_bucket(ByteReader& in) {
  BucketDescription bucket;
  bucket.name = in.string(kNameBytesMax);
  bucket.conflict = read_enum(in, BucketConflict::kConsistent);
  bucket.read_quorum = static_cast<uint32_t>(at_most(in, in.varint(), kMembersMax));
  bucket.write_quorum = static_cast<uint32_t>(at_most(in, in.varint(), kMembersMax));
  bucket.ttl_ms = in.varint();
  return bucket;
}

void read_drops(ByteReader& in, RingDescription& ring) {
  ring.last_drop_epoch = in.varint();
  ring.dropped_names.resize(at_most(in, in.count(1), kDroppedNamesMax));
  for (std::string& name : ring.dropped_names) name = in.string(kNameBytesMax);
  for (BucketDescription& bucket : ring.buckets) bucket.generation = in.varint();
}

// Reads to the first field that can't be true; then the reader has failed.
RingDescription read_fields(ByteReader& in, uint8_t format) {
  RingDescription ring;
  ring.lineage = in.u64();
  ring.epoch = in.u64();
  ring.cluster = {in.u64()};
  ring.open = read_flag(in);
  ring.hash_name = in.string(kNameBytesMax);
  ring.placer = read_enum(in, PlacerKind::kHashed);
  ring.replicas = read_replicas(in);
  ring.members = read_members(in);
  ring.owners = read_owners(in, ring.members.size());
  if (format == kFormatAtRest) {
    at_most(in, in.varint(), 0);
  } else {
    read_motion(in, ring);
  }
  if (format >= kFormatWithLosses)
    ring.auto_removed = static_cast<uint32_t>(at_most(in, in.varint(), kMembersMax));
  if (format >= kFormatWithFeatures) {
    for (size_t left = at_most(in, in.count(1), kFeaturesMax); left > 0; --left)
      ring.features.emplace(in.string(kFeatureBytesMax));
  }
  ring.buckets.resize(in.count(kBucketBytesMin));
  for (BucketDescription& bucket : ring.buckets) bucket = read_bucket(in);
  if (format >= kFormatWithDrops) read_drops(in, ring);
  if (format >= kFormatWithSeparators) {
    for (BucketDescription& bucket : ring.buckets) bucket.separator = separator_from(in.string(1));
  }
  if (format >= kFormatWithSeparators ? read_flag(in) : format == kFormatWithTls)
    ring.security = read_ring_security(in);
  if (format >= kFormatWithRegisters) ring.renewed_by = Boot{in.u64()};
  if (format >= kFormatWithSites) read_sites(in, ring);
  if (format >= kFormatWithLimits) {
    for (BucketDescription& bucket : ring.buckets) bucket.max_bytes = in.varint();
  }
  if (format >= kFormatWithIndexes) {
    for (BucketDescription& bucket : ring.buckets) bucket.indexes = read_indexes(in);
  }
  ring.secret = in.string(kSecretBytes);
  return ring;
}

template <class Named>
bool in_order_of_name(const std::vector<Named>& all) {
  return std::adjacent_find(all.begin(), all.end(),
                            [](const Named& a, const Named& b) { return a.name >= b.name; }) == all.end();
}

// The member's fault in words, or nothing.
std::optional<std::string> fault_of(const Member& member) {
  if (Status named = check_name("node name", member.name); !named.ok()) return named.message();
  if (!member.rack.empty() && !check_name("rack", member.rack).ok())
    return "node " + member.name + " has a malformed rack";
  if (!(member.weight > 0 && member.weight <= 100))
    return "node " + member.name + " has a weight outside (0, 100]";
  if (!member.node) return "node " + member.name + " has no id";
  return std::nullopt;
}

std::optional<std::string> fault_of(const std::vector<Member>& members) {
  if (!in_order_of_name(members)) return "members aren't in order of name";
  std::unordered_set<NodeId> nodes;
  for (const Member& member : members) {
    if (auto fault = fault_of(member)) return fault;
    if (!nodes.insert(member.node).second) return "node " + member.name + " has the same id as another node";
  }
  return std::nullopt;
}

std::optional<std::string> fault_of(const std::vector<BucketDescription>& buckets) {
  if (buckets.empty() || !buckets.front().name.empty()) return "the default bucket is missing";
  if (buckets.front().separator) return "the default bucket has a separator";
  if (!in_order_of_name(buckets)) return "buckets aren't in order of name";
  for (size_t i = 1; i < buckets.size(); ++i) {
    if (Status named = check_name("bucket", buckets[i].name); !named.ok()) return named.message();
  }
  return std::nullopt;
}

std::optional<std::string> fault_of_waiting(const RingDescription& ring) {
  if (auto fault = fault_of(ring.waiting)) return fault;
  for (const Member& one : ring.waiting) {
    if (ring.find_member(one.name) != nullptr || ring.find_member(one.node) != nullptr)
      return "node " + one.name + " is both a member and waiting to join";
  }
  return std::nullopt;
}

bool is_same_directory(const Member* known, const Member& after) {
  return known != nullptr && known->node == after.node && known->disk == after.disk;
}

// What a change or a plan leads to. Of a plan's members some may wait yet.
std::optional<std::string> fault_of_target(const RingDescription& ring, const RingChange& change,
                                           bool planned) {
  if (change.owners.size() != ring.owners.size())
    return "the next owners are for another number of partitions";
  if (change.replicas == 0) return "no replicas after the change";
  if (auto fault = fault_of(change.members)) return fault;
  for (const Member& after : change.members) {
    if (is_same_directory(ring.find_member(after.name), after)) continue;
    if (!planned) return "node " + after.name + " isn't a member before the change";
    if (!is_same_directory(ring.find_waiting(after.name), after))
      return "node " + after.name + " of the plan is neither a member nor waiting to join";
  }
  return std::nullopt;
}

std::optional<std::string> fault_of_motion(const RingDescription& ring) {
  if (auto fault = fault_of_waiting(ring)) return fault;
  if (ring.change)
    return ring.plan ? "it has both a plan and a change under way"
                     : fault_of_target(ring, *ring.change, false);
  if (!ring.plan) return std::nullopt;
  if (ring.plan->steps.empty()) return "a plan without steps";
  return fault_of_target(ring, ring.plan->leads_to, true);
}

std::optional<std::string> fault_of(const RingDescription& ring) {
  if (ring.lineage == 0 || ring.epoch == 0) return "lineage and epoch count from 1";
  if (!check_name("hash", ring.hash_name).ok()) return "malformed hash name";
  if (ring.replicas == 0) return "no replicas";
  if (!std::has_single_bit(ring.owners.size())) return "partitions aren't a power of two";
  if (ring.secret.size() != kSecretBytes) return "the secret isn't 32 bytes";
  if (auto fault = fault_of(ring.members)) return fault;
  if (auto fault = fault_of_motion(ring)) return fault;
  for (const std::string& feature : ring.features) {
    if (Status named = check_name("feature", feature); !named.ok()) return named.message();
  }
  if (!ring.buckets.empty() && ring.buckets.front().generation != 0)
    return "the default bucket has a generation";
  if (auto fault = fault_of(ring.buckets)) return fault;
  return fault_of_sites(ring);
}

template <class Named>
const Named* find_by_name(const std::vector<Named>& all, std::string_view name) {
  const auto found =
      std::lower_bound(all.begin(), all.end(), name,
                       [](const Named& one, std::string_view wanted) { return one.name < wanted; });
  return found != all.end() && found->name == name ? &*found : nullptr;
}

bool is_name_byte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
         c == '-';
}

}  // namespace

const Member* RingDescription::find_member(std::string_view name) const {
  return find_by_name(members, name);
}

const Member* RingDescription::find_member(NodeId node) const {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [node](const Member& member) { return member.node == node; });
  return found == members.end() ? nullptr : &*found;
}

const Member* RingDescription::find_waiting(std::string_view name) const {
  return find_by_name(waiting, name);
}

const BucketDescription* RingDescription::find_bucket(std::string_view name) const {
  return find_by_name(buckets, name);
}

const BucketDescription* RingDescription::find_stored_bucket(std::string_view stored) const {
  const BucketDescription* bucket = find_bucket(plain_bucket(stored));
  if (bucket == nullptr && stored == kSlotBucket) {
    static const auto* const slots =
        new BucketDescription{std::string(kSlotBucket), BucketConflict::kConsistent};
    return slots;
  }
  if (bucket == nullptr || bucket->generation != bucket_generation(stored)) return nullptr;
  // After a forced ring, the same name and generation may belong to a bucket with another separator.
  return bucket->separator == bucket_separator(stored) ? bucket : nullptr;
}

// A bucket is made before it is dropped, so this ring knows of every generation up to its last drop.
bool RingDescription::has_dropped(std::string_view stored) const {
  return last_drop_epoch != 0 && bucket_generation(stored) <= last_drop_epoch &&
         find_stored_bucket(stored) == nullptr;
}

bool RingDescription::has_consistent_bucket() const {
  return std::any_of(buckets.begin(), buckets.end(),
                     [](const BucketDescription& bucket) { return bucket.is_consistent(); });
}

bool RingDescription::has_limited_bucket() const {
  return std::any_of(buckets.begin(), buckets.end(),
                     [](const BucketDescription& bucket) { return bucket.max_bytes != 0; });
}

size_t RingDescription::index_count() const {
  size_t count = 0;
  for (const BucketDescription& bucket : buckets) count += bucket.indexes.size();
  return count;
}

const IndexDescription* BucketDescription::find_index(std::string_view index) const {
  return find_by_name(indexes, index);
}

RingDescription ring_for_clients(RingDescription ring, SiteNumber site) {
  if (uses_sites(ring)) ring = one_site_of(std::move(ring), site);
  ring.first_site = kFirstSite;
  for (Member& member : ring.members) member.host.clear();
  ring.secret.assign(kSecretBytes, '\0');
  ring.security = {};
  ring.features.clear();
  ring.last_drop_epoch = 0;
  ring.dropped_names.clear();
  ring.renewed_by = {};
  for (BucketDescription& bucket : ring.buckets) {
    bucket.generation = 0;
    bucket.separator.reset();
    bucket.is_local = false;
    bucket.max_bytes = 0;
    bucket.indexes.clear();
    if (bucket.is_consistent()) bucket.conflict = BucketConflict::kLastWriterWins;
  }
  return ring;
}

std::string encode_ring_description(const RingDescription& ring) {
  std::string bytes;
  ByteWriter out(bytes);
  const uint8_t format = format_of(ring);
  out.u8(format);
  out.u64(ring.lineage);
  out.u64(ring.epoch);
  out.u64(ring.cluster.value);
  out.u8(ring.open ? 1 : 0);
  out.string(ring.hash_name);
  out.u8(static_cast<uint8_t>(ring.placer));
  out.varint(ring.replicas);
  write_members(out, ring.members);
  write_owners(out, ring.owners);
  if (format == kFormatAtRest) {
    out.varint(0);
  } else {
    write_motion(out, ring);
  }
  if (format >= kFormatWithLosses) out.varint(ring.auto_removed);
  if (format >= kFormatWithFeatures) {
    out.varint(ring.features.size());
    for (const std::string& feature : ring.features) out.string(feature);
  }
  out.varint(ring.buckets.size());
  for (const BucketDescription& bucket : ring.buckets) write_bucket(out, bucket);
  if (format >= kFormatWithDrops) write_drops(out, ring);
  if (format >= kFormatWithSeparators) {
    for (const BucketDescription& bucket : ring.buckets) out.string(separator_text(bucket.separator));
    out.u8(ring.security.is_on() ? 1 : 0);
  }
  if (ring.security.is_on()) write_ring_security(out, ring.security);
  if (format >= kFormatWithRegisters) out.u64(ring.renewed_by.value);
  if (format >= kFormatWithSites) write_sites(out, ring);
  if (format >= kFormatWithLimits) {
    for (const BucketDescription& bucket : ring.buckets) out.varint(bucket.max_bytes);
  }
  if (format >= kFormatWithIndexes) {
    for (const BucketDescription& bucket : ring.buckets) write_indexes(out, bucket.indexes);
  }
  out.string(ring.secret);
  return bytes;
}

Result<RingDescription> decode_ring_description(std::string_view bytes) {
  ByteReader in(bytes);
  const uint8_t format = in.u8();
  if (in.ok() && (format < kFormatAtRest || format > kFormatWithIndexes)) {
    return corruption(cat("ring description: format ", int{format}, ", this build reads ", int{kFormatAtRest},
                          " to ", int{kFormatWithIndexes}));
  }
  RingDescription ring = read_fields(in, format);
  if (!in.finished()) return corruption(cat("ring description: malformed (", bytes.size(), " bytes)"));
  if (auto fault = fault_of(ring)) return corruption("ring description: " + *fault);
  // A varint can be written longer than need be: then two byte strings, and two digests, would be one ring.
  if (encode_ring_description(ring) != bytes)
    return corruption("ring description: not in canonical encoding");
  return ring;
}

std::string ring_digest(std::string_view encoded) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string digits;
  for (const uint8_t byte : sha1_of(encoded).sha1) digits += {kDigits[byte >> 4], kDigits[byte & 0xF]};
  return digits;
}

Status check_features(const RingDescription& ring, std::string_view node, const Features& supported) {
  // Release 0.8.0 is the oldest peer, and the first that lists this feature. A running member stops when its
  // greeting is FORBIDDEN, so with that code one node that was upgraded too far would stop all the others.
  if (!supported.contains(kFirstOwnerFeature)) {
    return invalid_argument(cat("node ", escaped(node),
                                " runs a release before 0.8.0: upgrade the cluster to 0.8.0 first, or stop "
                                "all nodes and upgrade them together"));
  }
  const std::string missing = missing_features(ring.features, supported);
  if (missing.empty()) return {};
  return forbidden(cat("node ", escaped(node), " runs a release without features that this cluster uses (",
                       missing, "): upgrade it"));
}

Status check_name(std::string_view what, std::string_view name) {
  if (name.empty() || name.size() > kNameBytesMax)
    return invalid_argument(cat(what, " ", display_key(name), ": must have 1 to 64 characters"));
  if (!std::all_of(name.begin(), name.end(), is_name_byte))
    return invalid_argument(cat(what, " ", display_key(name), ": only A-Z a-z 0-9 . _ - are allowed"));
  return {};
}

}  // namespace ringkv
