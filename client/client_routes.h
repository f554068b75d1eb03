// Where the keys live, as a client knows it: one site's part of the ring of one epoch, and where its members
// serve clients. Immutable; replaced when a newer one was fetched. From any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/requests/admin_kinds.h"
#include "base/requests/data_requests.h"
#include "replication/ring/ring.h"

namespace ringkv {

class ClientRoutes {
 public:
  // From bytes of outside: refused when malformed. `earlier` lends its ring where the description and the
  // hosts are the same.
  static Result<std::shared_ptr<const ClientRoutes>> from(const RoutingTable& table,
                                                          const ClientRoutes* earlier);

  const Ring& ring() const { return *ring_; }
  uint64_t epoch() const { return ring_->epoch(); }
  SiteNumber site() const { return site_; }
  uint32_t copies() const { return copies_; }  // of each key, in all sites together

  // Whether a request is local. Without a scope of its own, it has that of its bucket.
  bool is_local(std::string_view bucket, std::optional<Scope> scope) const {
    return scope ? *scope == Scope::kLocal : local_buckets_.contains(bucket);
  }
  // Whether the get's r is less than a majority of the owners in its scope.
  bool reads_below_majority(const ClientGet& get) const;

  // Of a member, by its position in the description; empty: it serves no clients, or isn't known.
  const Address& address(uint16_t position) const { return addresses_[position]; }

  // The ring's own description has no separators (ring_for_clients).
  Separator separator_of(std::string_view bucket) const;

  // Positions, in preference order.
  std::span<const uint16_t> owners(const GroupDigest& group) const {
    return ring_->read_list(ring_->partition(group));
  }
  std::vector<std::string> names_of_owners(std::string_view bucket, std::string_view key) const;

  // Every member has an address.
  bool complete() const;

  // Not older than the other; of the same epoch it may know more addresses.
  bool may_replace(const ClientRoutes& other) const;

 private:
  ClientRoutes(std::shared_ptr<const Ring> ring, std::vector<Address> addresses, const RoutingTable& table);

  bool has_ring_of(const RoutingTable& table) const;

  std::shared_ptr<const Ring> ring_;
  std::vector<Address> addresses_;
  std::map<std::string, char, std::less<>> separators_;
  std::set<std::string, std::less<>> local_buckets_;
  std::string description_;  // as it was received, without the hosts
  SiteNumber site_;
  uint32_t copies_;
};

}  // namespace ringkv
