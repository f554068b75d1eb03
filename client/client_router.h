// To which node a client's request goes. Puts, gets and scans of one group go to the first owner of their
// key, in preference order, that can be reached; a node that isn't connected, that failed a moment ago or is
// silent is passed over and tried beside; one that stalls comes last, except for an update. Everything else,
// and all while no routes are known or no owner is reachable, goes to the given node that serves, or to any:
// a node takes any request. A get of a hot key passes over the owners that this client has loaded most.
//
// The routes list only the owners in the client's site. A request for keys prefers any node of that site to a
// node of another. A local request waits for such a node, as long as the client knows of one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/requests/client_message.h"
#include "base/ring/token.h"
#include "base/statistics/frequent_keys.h"
#include "base/time.h"
#include "client/client_home.h"
#include "client/client_node.h"
#include "client/client_routes.h"

namespace ringkv {

class ClientRouter {
 public:
  enum class Sites : uint8_t { kAny, kOwnFirst, kOwnOnly };

  struct Wanted {
    std::optional<GroupDigest> group = {};  // Its owners are preferred.
    Boot first_tried;                       // of a repeated put: whoever is this boot, if that is known
    uint32_t passed_over = 0;               // so many owners have refused it already
    bool is_put = false;
    bool needs_first_owner = false;     // Another owner would only forward it to the one that stalls.
    const KeyIdentity* read = nullptr;  // The key of a get that may be spread.
    Sites sites = Sites::kAny;
  };
  struct Choice {
    ClientLink* link = nullptr;    // nullptr: nobody serves now
    uint64_t epoch = 0;            // of the routes by which it was chosen; zero: by none
    uint32_t spread_by = 0;        // the number of owners that were passed over for their load
    bool awaits_own_site = false;  // There is no link, because only other sites are known to serve.
  };

  explicit ClientRouter(ClientGround& ground);

  Choice choose(const Wanted& wanted, Time now);
  Sites sites_for(const ClientRequest& request) const;
  // False if all nodes that the client may dial are in other sites.
  bool knows_node_of_own_site() const;

  // Ignored when older than what is known.
  void adopt(std::shared_ptr<const ClientRoutes> routes);
  const std::shared_ptr<const ClientRoutes>& routes() const { return routes_; }

  ClientHome& home() { return home_; }
  const ClientHome& home() const { return home_; }
  bool any_serving() const;
  // Whether this boot is the last that has served at a known address.
  bool may_still_run(Boot boot) const;
  // True if the given nodes refuse this client, and no other node serves or is being dialed.
  // If they belong to another cluster, every known node must have failed since a connection was last lost.
  bool is_locked_out() const;
  // Of all nodes; it holds until the next call, or tick.
  const std::vector<ClientLink*>& links();

  void on_served(ClientLink& link);
  void on_failed(ClientLink& link, const std::string& why, Time now);  // one that wasn't serving yet
  void on_lost(ClientLink& link, bool silent, Time now);               // one that was

  // Connects again what is in use, and forgets nodes that the ring has no longer, once nothing waits for
  // them.
  void on_tick(Time now);

 private:
  using Nodes = std::map<Address, std::unique_ptr<ClientNode>>;

  static Nodes given_nodes(ClientGround& ground);
  std::vector<ClientNode*> given_in_order() const;
  ClientNode* node_at(const Address& address);
  ClientLink* link_of(Boot boot);
  ClientLink* owner_for(const Wanted& wanted, std::span<const uint16_t> owners, size_t first, Time now);
  bool count_get(const KeyIdentity& key, Time now);  // Returns whether the key is hot.
  uint32_t first_below_bound(std::span<const uint16_t> owners, Time now);
  ClientLink* any_usable();
  ClientLink* not_avoided(Time now);
  Choice choose_without_owner(const Wanted& wanted, Time now);
  ClientLink* usable_in_own_site();
  void dial_own_site(Time now);
  bool may_be_in_own_site(const ClientNode& node) const;
  void resolve();

  ClientGround& ground_;
  Nodes nodes_;
  ClientHome home_;
  std::shared_ptr<const ClientRoutes> routes_;
  std::vector<ClientNode*> members_;  // by position in the ring; nullptr: no address is known
  std::vector<ClientNode*> strays_;   // neither given nor members
  std::vector<ClientLink*> links_;
  FrequentKeys<> read_keys_;
  int64_t read_keys_second_ = 0;  // They are counted anew in each second.
  bool nodes_changed_ = true;     // since links_ was made
  Time lost_at_{};                // when a connection that served was last lost
};

}  // namespace ringkv
