#include "client/cluster_check.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "ringkv/version.h"

namespace ringkv {

void ClusterCheck::start(const ClientOptions& options, std::function<void(const Status&)> done) {
  if (options.nodes.size() < 2) return done({});
  done_ = std::move(done);
  ends_at_ = clock_.now() + options.connect_timeout;
  token_ = options.token;
  for (const Address& address : options.nodes)
    unanswered_.emplace(transport_.connect(address, {.encrypted = !token_.empty()}), address);
}

void ClusterCheck::on_tick(Time now) {
  if (done_ && now >= ends_at_) finish();
}

void ClusterCheck::on_connected(ConnectionId connection, const VerifiedIdentity& identity) {
  if (!unanswered_.contains(connection)) return next_.on_connected(connection, identity);
  codec_.encode(
      Hello{kProtocolVersion, random_.next() | 1, identity.encrypted ? token_ : std::string(), version()},
      transport_.output(connection));
}

size_t ClusterCheck::on_bytes(ConnectionId connection, std::string_view available) {
  const auto asked = unanswered_.find(connection);
  if (asked == unanswered_.end()) return next_.on_bytes(connection, available);
  const auto frame = read_frame(available, kUnauthenticatedFrameBytesMax);
  if (frame.ok() && !frame->has_value()) return 0;
  const Result<Welcome> welcome =
      frame.ok() ? codec_.decode_welcome(**frame) : Result<Welcome>(frame.status());
  if (welcome.ok()) {
    clusters_.emplace(welcome->cluster, cat(escaped(welcome->name), " at ", asked->second));
    ends_at_ = std::min(ends_at_, clock_.now() + kGrace);
  }
  transport_.close(connection);
  end(connection);
  return available.size();
}

void ClusterCheck::on_closed(ConnectionId connection, const Status& why) {
  if (!unanswered_.contains(connection)) return next_.on_closed(connection, why);
  end(connection);
}

void ClusterCheck::end(ConnectionId connection) {
  unanswered_.erase(connection);
  if (unanswered_.empty()) finish();
}

void ClusterCheck::finish() {
  for (const auto& [connection, address] : std::exchange(unanswered_, {})) transport_.close(connection);
  if (clusters_.size() < 2) return std::exchange(done_, nullptr)({});
  std::string nodes;
  for (const auto& [cluster, node] : clusters_)
    nodes += cat(nodes.empty() ? "" : "; ", node, " belongs to cluster ", hex(cluster.value));
  std::exchange(done_, nullptr)(
      forbidden(cat("the given nodes belong to different clusters (", nodes,
                    "). Check the list of nodes, and whether one of them has created a new cluster after it "
                    "lost its data directory")));
}

}  // namespace ringkv
