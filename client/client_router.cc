#include "client/client_router.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace ringkv {

ClientRouter::ClientRouter(ClientGround& ground)
    : ground_(ground), nodes_(given_nodes(ground)), home_(given_in_order(), ground.random) {}

ClientRouter::Nodes ClientRouter::given_nodes(ClientGround& ground) {
  Nodes nodes;
  for (const Address& address : ground.options.nodes) {
    if (!nodes.contains(address)) nodes.emplace(address, std::make_unique<ClientNode>(ground, address, true));
  }
  return nodes;
}

std::vector<ClientNode*> ClientRouter::given_in_order() const {
  std::vector<ClientNode*> given;
  for (const Address& address : ground_.options.nodes) given.push_back(nodes_.at(address).get());
  return given;
}

// ---- choosing

ClientRouter::Choice ClientRouter::choose(const Wanted& wanted, Time now) {
  if (ground_.must_resolve_site() && wanted.sites != Sites::kAny) return {.awaits_own_site = any_serving()};
  if (wanted.first_tried) {
    if (ClientLink* first = link_of(wanted.first_tried)) return {first, 0};
  }
  // The routes are another site's if the client's own has left the ring.
  if (wanted.group && routes_ && (wanted.sites != Sites::kOwnOnly || routes_->site() == ground_.site)) {
    const std::span<const uint16_t> owners = routes_->owners(*wanted.group);
    const bool spreads = wanted.read != nullptr && wanted.passed_over == 0 && ground_.options.spread_gets &&
                         count_get(*wanted.read, now);
    const uint32_t spread_by = spreads ? first_below_bound(owners, now) : 0;
    if (ClientLink* owner = owner_for(wanted, owners, wanted.passed_over + spread_by, now)) {
      owner->node().load().add(now);
      return {owner, routes_->epoch(), spread_by};
    }
  }
  const Choice other = choose_without_owner(wanted, now);
  if (other.link == nullptr || wanted.sites == Sites::kAny || !other.link->node().is_in_other_site())
    return other;
  if (ClientLink* link = usable_in_own_site()) return {link, 0};
  dial_own_site(now);
  // If no node of the site is known, the other site's refusal tells the caller at once.
  if (wanted.sites == Sites::kOwnOnly && knows_node_of_own_site()) return {.awaits_own_site = true};
  return other;
}

ClientRouter::Choice ClientRouter::choose_without_owner(const Wanted& wanted, Time now) {
  // An administrative request asks for the view of the given node, so it stays there.
  if (wanted.sites != Sites::kAny && home_.node().is_avoided(now)) {
    if (ClientLink* link = not_avoided(now)) return {link, 0};
  }
  if (ClientLink* link = home_.node().usable()) return {link, 0};
  home_.want(now);
  ClientLink* const any = any_usable();
  // A request without a key has no owners that would be dialed in place of the given nodes.
  // If another cluster has the given addresses, any member may show that ours still exists.
  if (any == nullptr && (!wanted.group || home_.is_other_cluster()) && !home_.denied() &&
      !home_.failures().empty()) {
    for (ClientNode* member : members_) {
      if (member != nullptr && !member->given()) member->want(now);
    }
  }
  return {any, 0};
}

// Owners that aren't connected are dialed on the way, and nobody waits for them: another node is quicker than
// a connection to one that may be gone. One that stalls is still better than one that has refused.
ClientLink* ClientRouter::owner_for(const Wanted& wanted, std::span<const uint16_t> owners, size_t first,
                                    Time now) {
  ClientLink* first_stalled = nullptr;
  for (size_t i = 0; i < owners.size(); ++i) {
    ClientNode* node = members_[owners[(i + first) % owners.size()]];
    if (node == nullptr) continue;
    ClientLink* link = node->usable();
    if (link == nullptr) {
      node->want(now);
    } else if (wanted.passed_over > 0 ||
               (!node->is_avoided(now) &&
                (wanted.needs_first_owner || !node->stalls(wanted.is_put).is_stalled(now)))) {
      return link;
    } else if (first_stalled == nullptr) {
      first_stalled = link;
    }
  }
  return first_stalled;
}

bool ClientRouter::count_get(const KeyIdentity& key, Time now) {
  if (std::exchange(read_keys_second_, second_of(now)) != second_of(now)) read_keys_.clear();
  return is_hot(read_keys_, read_keys_.add(key));
}

// An owner that is not connected has no load, so it is chosen and thereby dialed.
uint32_t ClientRouter::first_below_bound(std::span<const uint16_t> owners, Time now) {
  const auto load_of = [&](uint16_t owner) {
    return members_[owner] == nullptr ? 0 : members_[owner]->load().at(now);
  };
  uint64_t load_of_all = 0;
  for (const uint16_t owner : owners) load_of_all += load_of(owner);
  const uint64_t bound = load_bound(load_of_all, owners.size());
  const auto below = [&](uint16_t owner) { return load_of(owner) < bound; };
  return static_cast<uint32_t>(std::find_if(owners.begin(), owners.end(), below) - owners.begin());
}

bool ClientRouter::may_still_run(Boot boot) const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [boot](const auto& entry) { return entry.second->last_boot() == boot; });
}

ClientLink* ClientRouter::link_of(Boot boot) {
  for (const auto& [address, node] : nodes_) {
    for (ClientLink& link : node->links()) {
      if (link.usable() && link.boot() == boot) return &link;
    }
  }
  return nullptr;
}

ClientLink* ClientRouter::any_usable() {
  for (const auto& [address, node] : nodes_) {
    if (ClientLink* link = node->usable()) return link;
  }
  return nullptr;
}

// Dials the nodes that it passes.
ClientLink* ClientRouter::not_avoided(Time now) {
  for (const auto& [address, node] : nodes_) {
    if (node->is_avoided(now) || node->is_in_other_site()) continue;
    if (ClientLink* link = node->usable()) return link;
    node->want(now);
  }
  return nullptr;
}

bool ClientRouter::any_serving() const {
  return std::any_of(nodes_.begin(), nodes_.end(), [](const auto& item) { return item.second->serving(); });
}

bool ClientRouter::is_locked_out() const {
  if (home_.is_other_cluster()) {
    return std::all_of(nodes_.begin(), nodes_.end(), [this](const auto& item) {
      return !item.second->serving() && item.second->failed_at() >= lost_at_;
    });
  }
  return home_.denied() && std::none_of(nodes_.begin(), nodes_.end(), [](const auto& item) {
           return item.second->serving() || item.second->trying();
         });
}

const std::vector<ClientLink*>& ClientRouter::links() {
  if (!std::exchange(nodes_changed_, false)) return links_;
  links_.clear();
  for (const auto& [address, node] : nodes_) {
    for (ClientLink& link : node->links()) links_.push_back(&link);
  }
  return links_;
}

// ---- sites

ClientRouter::Sites ClientRouter::sites_for(const ClientRequest& request) const {
  const auto sites_of = [this](const std::string& bucket, std::optional<Scope> scope) {
    const bool is_local = routes_ ? routes_->is_local(bucket, scope) : scope == Scope::kLocal;
    return is_local ? Sites::kOwnOnly : Sites::kOwnFirst;
  };
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return sites_of(get->bucket, get->scope.scope);
  if (const auto* put = std::get_if<ClientPut>(&request.body)) return sites_of(put->bucket, put->scope.scope);
  if (const auto* scan = std::get_if<ClientScan>(&request.body))
    return sites_of(scan->bucket, scan->scope.scope);
  if (const auto* watch = std::get_if<ClientWatch>(&request.body))
    return sites_of(watch->bucket, std::nullopt);
  if (const auto* waiting = std::get_if<ClientWaitingScan>(&request.body))
    return sites_of(waiting->scan.bucket, waiting->scan.scope.scope);
  return Sites::kAny;
}

// A node says its site only when it is dialed.
bool ClientRouter::may_be_in_own_site(const ClientNode& node) const {
  return !node.is_in_other_site() && (node.given() || (routes_ && routes_->site() == ground_.site));
}

bool ClientRouter::knows_node_of_own_site() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [this](const auto& item) { return may_be_in_own_site(*item.second); });
}

ClientLink* ClientRouter::usable_in_own_site() {
  for (const auto& [address, node] : nodes_) {
    if (ClientLink* link = node->is_in_other_site() ? nullptr : node->usable()) return link;
  }
  return nullptr;
}

// One node is enough, so the others are left alone while a key's owners are being dialed.
void ClientRouter::dial_own_site(Time now) {
  const auto is_dialed = [this](const auto& item) {
    return may_be_in_own_site(*item.second) && item.second->trying();
  };
  if (std::any_of(nodes_.begin(), nodes_.end(), is_dialed)) return;
  for (const auto& [address, node] : nodes_) {
    if (may_be_in_own_site(*node)) node->want(now);
  }
}

// ---- the members' nodes

void ClientRouter::adopt(std::shared_ptr<const ClientRoutes> routes) {
  if (routes_ && !routes->may_replace(*routes_)) return;
  routes_ = std::move(routes);
  resolve();
}

ClientNode* ClientRouter::node_at(const Address& address) {
  if (address.empty()) return nullptr;
  std::unique_ptr<ClientNode>& node = nodes_[address];
  if (!node) {
    node = std::make_unique<ClientNode>(ground_, address, false);
    nodes_changed_ = true;
  }
  return node.get();
}

// A given node that serves is used under the address by which it was given, whatever it advertises: that one
// is known to work from here.
void ClientRouter::resolve() {
  if (!routes_) return;
  std::unordered_map<NodeId, ClientNode*> given;
  for (const auto& [address, node] : nodes_) {
    if (node->given() && node->serving()) given.emplace(node->id(), node.get());
  }
  const std::vector<Member>& members = routes_->ring().description().members;
  members_.assign(members.size(), nullptr);
  for (uint16_t position = 0; position < members.size(); ++position) {
    const auto found = given.find(members[position].node);
    members_[position] = found != given.end() ? found->second : node_at(routes_->address(position));
  }
  const std::unordered_set<const ClientNode*> routed_to(members_.begin(), members_.end());
  strays_.clear();
  for (const auto& [address, node] : nodes_) {
    if (!node->given() && !routed_to.contains(node.get())) strays_.push_back(node.get());
  }
}

void ClientRouter::on_served(ClientLink& link) {
  home_.on_served(link.node());
  resolve();
}

void ClientRouter::on_failed(ClientLink& link, const std::string& why, Time now) {
  ClientNode& node = link.node();
  node.on_failed(now);
  if (!node.serving() && !node.trying()) home_.on_failed(node, why, now);
}

void ClientRouter::on_lost(ClientLink& link, bool silent, Time now) {
  ClientNode& node = link.node();
  node.on_lost(now);
  lost_at_ = now;
  if (node.serving()) return;
  home_.on_lost(node, silent, now);
  resolve();
}

void ClientRouter::on_tick(Time now) {
  std::erase_if(strays_, [this](ClientNode* node) {
    if (!node->unused()) return false;
    node->hang_up();
    nodes_.erase(nodes_.find(node->address()));
    nodes_changed_ = true;
    return true;
  });
  ClientNode* wanted = nullptr;  // One call covers all links of a node, and they are adjacent.
  for (const ClientLink* link : links()) {
    if (!link->idle() || &link->node() == wanted) continue;
    const bool another_serves = ground_.options.connections > 1 && link->node().serving();
    if (!another_serves && link->queue.empty()) continue;
    wanted = &link->node();
    wanted->want(now);
  }
}

}  // namespace ringkv
