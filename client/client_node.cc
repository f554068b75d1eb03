#include "client/client_node.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kRestFirst = std::chrono::milliseconds(50);
constexpr Duration kRestMax = std::chrono::seconds(1);

// Each TLS handshake costs milliseconds. If hundreds began together, none would end within the time limit.
// Handshakes that begin together also end together, so the first connection to a node is dialed alone.
size_t tls_dials_max(const ClientLink& link, bool node_serves) {
  constexpr size_t kForWaitingRequests = 16;
  constexpr size_t kInBackground = 4;
  if (!link.queue.empty()) return kForWaitingRequests;
  return node_serves ? kInBackground : 1;
}

bool may_use_tls(const ClientOptions& options) {
  return !options.ca_pem.empty() || !options.credentials_file.empty() || !options.data_directory.empty();
}

// What was acknowledged by one cluster must not be looked for in another.
Status check(const Welcome& welcome, ClusterId cluster) {
  if (welcome.protocol != kProtocolVersion) {
    return forbidden(cat("it speaks version ", welcome.protocol, " of the protocol, this client version ",
                         kProtocolVersion));
  }
  // Release 0.8.0 is the oldest node. A node of 0.7.0 passes too, because it sends the same Welcome.
  if (!welcome.takes_runs) {
    return forbidden(
        "it runs a release before 0.7.0, which this client does not support: upgrade the node, or use a "
        "client of its release");
  }
  if (cluster && welcome.cluster != cluster) {
    return forbidden(cat("it belongs to cluster ", hex(welcome.cluster.value), ", this client to ",
                         hex(cluster.value)))
        .with_reason(StatusReason::kOtherCluster);
  }
  return {};
}

}  // namespace

ClientNode::ClientNode(ClientGround& ground, Address address, bool given)
    : ground_(ground), address_(std::move(address)), given_(given), rest_(kRestFirst) {
  for (uint32_t i = 0; i < std::max<uint32_t>(1, ground.options.connections); ++i)
    links_.emplace_back(*this, ground.transport, ground.links, ground.random.next() | 1);
}

void ClientNode::dial(Time now) {
  size_t dialing = std::count_if(links_.begin(), links_.end(), std::mem_fn(&ClientLink::dialing));
  const bool serves = serving();
  for (ClientLink& link : links_) {
    if (!link.idle()) continue;
    if (may_use_tls(ground_.options) && dialing >= tls_dials_max(link, serves)) continue;
    ++dialing;
    link.dial(address_, now + ground_.options.connect_timeout, {.encrypted = !ground_.options.token.empty()});
  }
}

void ClientNode::dial_more(Time now) {
  if (may_use_tls(ground_.options)) want(now);
}

void ClientNode::want(Time now) {
  if (now >= rests_until_) dial(now);
}

void ClientNode::hang_up() {
  for (ClientLink& link : links_) {
    if (!link.idle()) link.close();
  }
}

ClientLink* ClientNode::usable() {
  if (filling_ != nullptr && filling_->usable() && filling_->under_way() < ground_.options.pipeline_depth)
    return filling_;
  filling_ = nullptr;
  for (ClientLink& link : links_) {
    if (!link.usable()) continue;
    if (filling_ == nullptr || link.under_way() < filling_->under_way()) filling_ = &link;
    if (link.under_way() == 0) break;
  }
  return filling_;
}

bool ClientNode::serving() const {
  return std::any_of(links_.begin(), links_.end(), [](const ClientLink& link) { return link.serving(); });
}

bool ClientNode::trying() const {
  return std::any_of(links_.begin(), links_.end(), [](const ClientLink& link) { return link.dialing(); });
}

bool ClientNode::unused() const {
  return std::none_of(links_.begin(), links_.end(),
                      [](const ClientLink& link) { return link.under_way() > 0 || !link.waits.empty(); });
}

Status ClientNode::welcome(ClientLink& link, const Welcome& welcome) {
  if (Status wrong = check(welcome, ground_.cluster); !wrong.ok()) return wrong;
  ground_.cluster = welcome.cluster;
  id_ = welcome.node;
  site_ = welcome.site;
  if (ground_.site == kNoSite && ground_.options.site.empty()) ground_.site = welcome.site;
  rest_ = kRestFirst;
  disk_full_ = false;
  denied_ = false;
  last_boot_ = welcome.boot;
  link.serve(welcome.boot);
  return {};
}

void ClientNode::on_failed(Time now) {
  failed_at_ = now;
  // Half of it random, so that the clients of a node that restarts don't come at once.
  rests_until_ =
      now + rest_ / 2 + Duration(ground_.random.below(static_cast<uint64_t>(rest_.count()) / 2 + 1));
  if (!trying()) rest_ = std::min(rest_ * 2, kRestMax);
}

// A node that welcomes and then breaks off must not be called in a tight loop.
void ClientNode::on_lost(Time now) {
  rests_until_ = now + Duration(ground_.random.below(static_cast<uint64_t>(kRestFirst.count())));
}

}  // namespace ringkv
