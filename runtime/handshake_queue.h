// Decides which of the costly handshakes of accepted connections may take their next step.
//
// Each port has kHandshakesMax places, and further connections wait for one in order of arrival. While some
// wait, a handshake whose other end is silent loses its place, the oldest first. A burst of real clients is
// therefore served, and half-open handshakes delay others only briefly.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <set>
#include <unordered_map>
#include <vector>

#include "base/environment/transport.h"
#include "base/time.h"

namespace ringkv {

inline constexpr size_t kHandshakesMax = 256;

class HandshakeQueue {
 public:
  // The connection becomes ready as soon as it has a place.
  void add(ConnectionId connection, ListenerId port);
  // Does nothing for a connection that is not here.
  void remove(ConnectionId connection);

  // Notes that the connection's socket is ready. Returns false if the connection is not here.
  bool mark_ready(ConnectionId connection);
  bool has_ready() const { return !ready_.empty(); }
  // Returns the connection that has been ready for the longest time. It keeps its place.
  ConnectionId take_ready(Time now);

  // Removes the handshakes that must give up their places, and returns them.
  std::vector<ConnectionId> evict_stalled(Time now);

 private:
  struct Handshake {
    ListenerId port{};
    bool is_ready = false;
    bool has_begun = false;
    Time since{};  // of its first step
  };
  // Connections are numbered in order of arrival, so both sets begin with the oldest.
  struct Port {
    std::set<ConnectionId> placed;
    std::set<ConnectionId> waiting;
  };

  void fill_places(Port& port);

  std::unordered_map<ConnectionId, Handshake> handshakes_;
  std::map<ListenerId, Port> ports_;
  std::deque<ConnectionId> ready_;
};

}  // namespace ringkv
