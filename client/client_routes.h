// Where the keys live, as a client knows it: the ring of one epoch, and where its members serve clients.
// Immutable; replaced when a newer one was fetched. From any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/requests/admin_requests.h"
#include "replication/ring/ring.h"

namespace ringkv {

class ClientRoutes {
 public:
  // From bytes of outside: refused when malformed. `earlier` lends its ring where the description is the
  // same.
  static Result<std::shared_ptr<const ClientRoutes>> from(const RoutingTable& table,
                                                          const ClientRoutes* earlier);

  const Ring& ring() const { return *ring_; }
  uint64_t epoch() const { return ring_->epoch(); }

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
  ClientRoutes(std::shared_ptr<const Ring> ring, std::vector<Address> addresses, const RoutingTable& table)
      : ring_(std::move(ring)),
        addresses_(std::move(addresses)),
        separators_(table.separators.begin(), table.separators.end()) {}

  std::shared_ptr<const Ring> ring_;
  std::vector<Address> addresses_;
  std::map<std::string, char, std::less<>> separators_;
};

}  // namespace ringkv
