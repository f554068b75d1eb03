#include "base/ring/site_codec.h"

#include <limits>
#include <set>
#include <vector>

#include "base/ring/sites.h"

// The sites of ring format 9:
//
//   for the present table, then for the change and for the plan, if the ring has one:
//     varint  the number of the oldest site
//     varint  other sites, up to 7, in order of their numbers; each
//               varint number, varint replicas, partitions and their owners as in ring_description.cc
//     for each member its labels: string site, string host (empty: the member's name)
//   for each node that waits, its labels
//   for each bucket a u8: 1 if it is local, else 0
namespace ringkv {
namespace {

constexpr size_t kLabelBytesMax = 64;

template <class Number>
Number read_up_to(ByteReader& in, uint64_t max) {
  const uint64_t value = in.varint();
  if (value > max) in.fail();
  return static_cast<Number>(value > max ? 0 : value);
}

SiteNumber read_site_number(ByteReader& in) {
  return read_up_to<SiteNumber>(in, std::numeric_limits<SiteNumber>::max());
}

void write_labels(ByteWriter& out, const std::vector<Member>& members) {
  for (const Member& member : members) {
    out.string(member.site);
    out.string(member.host);
  }
}

void read_labels(ByteReader& in, std::vector<Member>& members) {
  for (Member& member : members) {
    member.site = in.string(kLabelBytesMax);
    member.host = in.string(kLabelBytesMax);
  }
}

template <class Layout>
void write_layout(ByteWriter& out, const Layout& layout) {
  out.varint(layout.first_site);
  out.varint(layout.other_sites.size());
  for (const SiteTable& table : layout.other_sites) {
    out.varint(table.number);
    out.varint(table.replicas);
    write_owners(out, table.owners);
  }
  write_labels(out, layout.members);
}

template <class Layout>
void read_layout(ByteReader& in, Layout& layout) {
  layout.first_site = read_site_number(in);
  layout.other_sites.resize(read_up_to<size_t>(in, kSitesMax - 1));
  for (SiteTable& table : layout.other_sites) {
    table.number = read_site_number(in);
    table.replicas = read_up_to<uint32_t>(in, kMembersMax);
    table.owners = read_owners(in, layout.members.size());
  }
  read_labels(in, layout.members);
}

std::optional<std::string> fault_of_labels(const std::vector<Member>& members) {
  for (const Member& member : members) {
    if (!check_name("site", member.site).ok()) return "node " + member.name + " has a malformed site";
    if (!check_name("host", member.host_name()).ok()) return "node " + member.name + " has a malformed host";
  }
  return std::nullopt;
}

template <class Layout>
std::optional<std::string> fault_of_layout(const Layout& layout) {
  if (auto fault = fault_of_labels(layout.members)) return fault;
  SiteNumber last = kNoSite;
  std::set<std::string> names;
  for (const SiteTable& table : site_tables(layout)) {
    if (table.number <= std::exchange(last, table.number)) return "sites aren't in order of number";
    if (table.owners.size() != layout.owners.size()) return "sites have different numbers of partitions";
    const std::string& name = site_name(table, layout.members);
    if (table.replicas == 0) return "site " + name + " has no replicas";
    if (!names.insert(name).second) return "site " + name + " has two tables";
    for (const uint16_t owner : std::set(table.owners.begin(), table.owners.end())) {
      if (layout.members[owner].site != name)
        return "the table of site " + name + " has owners in another site";
    }
  }
  return std::nullopt;
}

// A member never changes its site, and a site keeps its number.
std::optional<std::string> fault_of_step_to(const RingDescription& ring, const RingChange& ahead) {
  if (auto fault = fault_of_layout(ahead)) return fault;
  for (const Member& after : ahead.members) {
    const Member* now = ring.find_member(after.name);
    if (now != nullptr && now->site != after.site) return "node " + after.name + " changes its site";
  }
  for (const SiteLabel& next : site_labels(ahead)) {
    for (const SiteLabel& present : site_labels(ring)) {
      if ((present.name == next.name) != (present.number == next.number))
        return "site " + next.name + " changes its number";
    }
  }
  return std::nullopt;
}

}  // namespace

void write_owners(ByteWriter& out, const OwnerTable& owners) {
  out.varint(owners.size());
  for (const uint16_t owner : owners) out.varint(owner);
}

OwnerTable read_owners(ByteReader& in, size_t members) {
  const size_t partitions = in.count(1);
  if (partitions > kPartitionsMax) in.fail();
  OwnerTable owners(in.ok() ? partitions : 0);
  for (uint16_t& owner : owners) owner = read_up_to<uint16_t>(in, members - 1);
  return owners;
}

void write_sites(ByteWriter& out, const RingDescription& ring) {
  write_layout(out, ring);
  if (ring.change) write_layout(out, *ring.change);
  if (ring.plan) write_layout(out, ring.plan->leads_to);
  write_labels(out, ring.waiting);
  for (const BucketDescription& bucket : ring.buckets) out.u8(bucket.is_local ? 1 : 0);
}

void read_sites(ByteReader& in, RingDescription& ring) {
  read_layout(in, ring);
  if (ring.change) read_layout(in, *ring.change);
  if (ring.plan) read_layout(in, ring.plan->leads_to);
  read_labels(in, ring.waiting);
  for (BucketDescription& bucket : ring.buckets) bucket.is_local = read_up_to<int>(in, 1) == 1;
}

std::optional<std::string> fault_of_sites(const RingDescription& ring) {
  if (!uses_sites(ring)) return std::nullopt;
  if (auto fault = fault_of_layout(ring)) return fault;
  if (auto fault = fault_of_labels(ring.waiting)) return fault;
  for (const BucketDescription& bucket : ring.buckets) {
    if (bucket.is_local && bucket.is_consistent())
      return "bucket " + bucket.name + " is consistent and local";
  }
  if (ring.change) return fault_of_step_to(ring, *ring.change);
  return ring.plan ? fault_of_step_to(ring, ring.plan->leads_to) : std::nullopt;
}

}  // namespace ringkv
