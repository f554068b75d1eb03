#include "runtime/handshake_queue.h"

#include <utility>

namespace ringkv {
namespace {

// How long a handshake keeps its place while others wait. The time shrinks as the line grows, so that even
// the longest line passes within a few seconds.
Duration place_is_kept_for(size_t waiting) {
  return Duration(std::chrono::seconds(1)) * static_cast<int64_t>(kHandshakesMax) /
         static_cast<int64_t>(kHandshakesMax + waiting);
}

}  // namespace

void HandshakeQueue::add(ConnectionId connection, ListenerId port) {
  handshakes_[connection] = {.port = port};
  ports_[port].waiting.insert(connection);
  fill_places(ports_[port]);
}

void HandshakeQueue::remove(ConnectionId connection) {
  const auto found = handshakes_.find(connection);
  if (found == handshakes_.end()) return;
  Port& port = ports_[found->second.port];
  if (found->second.is_ready) std::erase(ready_, connection);
  handshakes_.erase(found);
  port.placed.erase(connection);
  port.waiting.erase(connection);
  fill_places(port);
}

bool HandshakeQueue::mark_ready(ConnectionId connection) {
  const auto found = handshakes_.find(connection);
  if (found == handshakes_.end()) return false;
  if (!std::exchange(found->second.is_ready, true)) ready_.push_back(connection);
  return true;
}

ConnectionId HandshakeQueue::take_ready(Time now) {
  const ConnectionId connection = ready_.front();
  ready_.pop_front();
  Handshake& handshake = handshakes_.at(connection);
  handshake.is_ready = false;
  if (!std::exchange(handshake.has_begun, true)) handshake.since = now;
  return connection;
}

std::vector<ConnectionId> HandshakeQueue::evict_stalled(Time now) {
  std::vector<ConnectionId> evicted;
  for (const auto& [id, port] : ports_) {
    size_t waiting = port.waiting.size();
    for (auto placed = port.placed.begin(); waiting > 0 && placed != port.placed.end(); ++placed) {
      const Handshake& handshake = handshakes_.at(*placed);
      if (handshake.is_ready || now - handshake.since < place_is_kept_for(port.waiting.size())) continue;
      evicted.push_back(*placed);
      --waiting;
    }
  }
  for (const ConnectionId connection : evicted) remove(connection);
  return evicted;
}

void HandshakeQueue::fill_places(Port& port) {
  while (!port.waiting.empty() && port.placed.size() < kHandshakesMax) {
    const ConnectionId connection = *port.waiting.begin();
    port.waiting.erase(connection);
    port.placed.insert(connection);
    mark_ready(connection);
  }
}

}  // namespace ringkv
