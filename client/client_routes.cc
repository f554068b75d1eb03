#include "client/client_routes.h"

#include <algorithm>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "base/requests/admin_requests.h"
#include "util/address.h"

namespace ringkv {
namespace {

std::unordered_map<NodeId, std::string> hosts_in(const RoutingTable& table) {
  std::unordered_map<NodeId, std::string> hosts;
  for (const RoutingTable::ClientAddress& item : table.addresses) hosts[item.node] = item.host;
  return hosts;
}

Result<std::shared_ptr<const Ring>> ring_from(const RoutingTable& table) {
  Result<RingDescription> description = decode_ring_description(table.description);
  if (!description.ok()) return description.status();
  std::unordered_map<NodeId, std::string> hosts = hosts_in(table);
  for (Member& member : description->members) member.host = hosts[member.node];
  return std::make_shared<const Ring>(*std::move(description));
}

}  // namespace

ClientRoutes::ClientRoutes(std::shared_ptr<const Ring> ring, std::vector<Address> addresses,
                           const RoutingTable& table)
    : ring_(std::move(ring)),
      addresses_(std::move(addresses)),
      separators_(table.separators.begin(), table.separators.end()),
      local_buckets_(table.local_buckets.begin(), table.local_buckets.end()),
      description_(table.description),
      site_(table.site == kNoSite ? kFirstSite : table.site),
      copies_(std::max(table.copies, static_cast<uint32_t>(ring_->read_list(0).size()))) {}

bool ClientRoutes::has_ring_of(const RoutingTable& table) const {
  if (description_ != table.description) return false;
  std::unordered_map<NodeId, std::string> hosts = hosts_in(table);
  const std::vector<Member>& members = ring_->description().members;
  return std::all_of(members.begin(), members.end(),
                     [&hosts](const Member& member) { return member.host == hosts[member.node]; });
}

Result<std::shared_ptr<const ClientRoutes>> ClientRoutes::from(const RoutingTable& table,
                                                               const ClientRoutes* earlier) {
  const bool same = earlier != nullptr && earlier->has_ring_of(table);
  Result<std::shared_ptr<const Ring>> ring =
      same ? Result<std::shared_ptr<const Ring>>(earlier->ring_) : ring_from(table);
  if (!ring.ok()) return ring.status();

  std::unordered_map<NodeId, Address> known;
  for (const RoutingTable::ClientAddress& item : table.addresses) {
    if (host_port_from(item.address).ok()) known[item.node] = item.address;
  }
  std::vector<Address> addresses;
  for (const Member& member : (*ring)->description().members) addresses.push_back(known[member.node]);
  return std::shared_ptr<const ClientRoutes>(new ClientRoutes(*std::move(ring), std::move(addresses), table));
}

Separator ClientRoutes::separator_of(std::string_view bucket) const {
  const auto found = separators_.find(bucket);
  return found == separators_.end() ? Separator() : Separator(found->second);
}

// A bucket's r doesn't apply in the other scope, unless there is only one site.
bool ClientRoutes::reads_below_majority(const ClientGet& get) const {
  const size_t in_site = ring_->read_list(0).size();
  const bool local = is_local(get.bucket, get.scope.scope);
  const bool has_buckets_r = in_site == copies_ || local == is_local(get.bucket, std::nullopt);
  const BucketDescription* bucket = ring_->description().find_bucket(get.bucket);
  const uint32_t r = get.r == 0 && bucket != nullptr && has_buckets_r ? bucket->read_quorum : get.r;
  return r != 0 && r <= (local ? in_site : copies_) / 2;
}

std::vector<std::string> ClientRoutes::names_of_owners(std::string_view bucket, std::string_view key) const {
  std::vector<std::string> names;
  for (const uint16_t position : owners(group_digest_of(bucket, key, separator_of(bucket))))
    names.push_back(ring_->member(position).name);
  return names;
}

bool ClientRoutes::complete() const {
  return std::none_of(addresses_.begin(), addresses_.end(),
                      [](const Address& address) { return address.empty(); });
}

bool ClientRoutes::may_replace(const ClientRoutes& other) const {
  const RingDescription& own = ring_->description();
  const RingDescription& others = other.ring_->description();
  return std::tie(own.lineage, own.epoch) >= std::tie(others.lineage, others.epoch);
}

}  // namespace ringkv
