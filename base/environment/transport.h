// Byte streams between processes, as the loop sees them. The real one is TCP on Asio; the simulated one
// loses, delays and cuts. Everything here is called on the loop thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

// Never reused within a process.
using ConnectionId = uint64_t;

// "host:port"; host is a name, an IPv4 address or [an IPv6 address].
using Address = std::string;

// A connection with more unsent output than this isn't read from until less than half of it is left. A
// handler that has that much outstanding stops using bytes.
inline constexpr size_t kUnsentBytesMax = size_t{4} << 20;

// Tells a handler which listening port accepted a connection. base/environment/listeners.h lists the ports of
// a node.
enum class ListenerId : uint8_t {};

// What becomes of a connection whose other end is alive but accepts no more bytes.
enum class Stalls : uint8_t {
  kEndConnection,  // after about 10 s
  kTolerated,      // the handler must bound the unsent output
};

struct Listener {
  ListenerId id{};
  std::string_view name;  // "client", as in "the client port"
  // The port takes connections until they use this share of the descriptors that the process may open.
  unsigned descriptors_percent = 0;
  Stalls stalls = Stalls::kEndConnection;
  // Another port whose share of the descriptors this one uses too, or zero.
  ListenerId counts_with{};
  // The port keeps this many connections beyond its limit. A further one replaces the oldest of them, so idle
  // clients can't use them up.
  size_t extra_connections = 0;
  // Its connections are read even while their output is stuck. The handler must bound the unused input.
  // If a connection ends behind unused input, the transport may say so by an on_bytes() without bytes. It
  // then goes on offering that input, and calls on_closed() once all of it is used.
  bool reads_ahead = false;
};

// What the other end of a connection has proved about itself in the handshake. Plain TCP proves nothing.
struct VerifiedIdentity {
  std::string name;  // Over TLS, the SHA-256 of its public key in hex. Empty: nothing was proved.
  bool encrypted = false;
  // The SHA-256, in hex, of the root certificate that its chain leads to, whatever the dates say. If that is
  // one of the operator's roots, all of those are listed. A self-signed certificate has none.
  std::vector<std::string> roots = {};
  // These three are only set on a node that uses the operator's PKI. The names are in lower case, and are
  // only listed if the certificate is valid, chains to one of the operator's roots, and serves for client and
  // server.
  std::vector<std::string> dns_names = {};
  uint64_t starts_at_ms = 0;  // of the certificate, since 1970
  std::string problem = {};   // why the certificate is not valid
  // The connection uses the Unix socket of a data directory, and the other end is the store's user or root.
  bool is_local = false;

  friend bool operator==(const VerifiedIdentity&, const VerifiedIdentity&) = default;
};

// The other end of an accepted connection.
struct Remote {
  Address address;
  VerifiedIdentity identity = {};
  bool is_extra = false;  // See Listener::extra_connections.
};

class TransportHandler {
 public:
  virtual ~TransportHandler() = default;

  // Both are called once the handshake has succeeded.
  virtual void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) = 0;
  virtual void on_connected(ConnectionId connection, const VerifiedIdentity& identity) = 0;

  // `available` is everything unread, contiguous, and holds during the call. Returns how many bytes were
  // used; the rest comes again with more behind it, or once output that was written since has left: so a
  // handler may leave bytes for want of output room, or until it has answered what it took before.
  virtual size_t on_bytes(ConnectionId connection, std::string_view available) = 0;

  // The last call for a connection: closed by the peer, by an error, or by a failed connect.
  virtual void on_closed(ConnectionId connection, const Status& why) = 0;
};

// Serves the connections that one listener accepts.
class ListenerHandler : public TransportHandler {
 public:
  // True from on_accepted until the connection ends.
  virtual bool owns(ConnectionId connection) const = 0;

  void on_connected(ConnectionId, const VerifiedIdentity&) final {}
};

class Transport {
 public:
  virtual ~Transport() = default;

  // Starts to connect; on_connected or on_closed follows, never from within this call. The connection fails
  // unless the other end proves the `expected` name. An empty one accepts whoever answers. A node speaks TLS
  // only if `expected.encrypted` is set.
  virtual ConnectionId connect(const Address& to, const VerifiedIdentity& expected) = 0;

  // Bytes to send are appended here; they leave at the end of the loop's turn, in one write. For a connection
  // that is gone, a buffer that goes nowhere. The reference holds until the next call of the transport.
  virtual std::string& output(ConnectionId connection) = 0;

  // Appended but not yet taken by the network.
  virtual size_t unsent_bytes(ConnectionId connection) const = 0;

  // Only during on_bytes(), for a connection that was accepted. Returns when a request arrived, given how
  // many of the available bytes come after it. The time that it spent in the socket while this process stood
  // still is counted. The time for which the handler left it unused, or the connection wasn't read, is not.
  virtual Time arrival_of(ConnectionId, size_t /*bytes_behind*/, Time now) const { return now; }

  // Whether the other end has closed its side or reset the connection, even if bytes before that are still
  // unread. It is also true for a connection that is gone. It may cost a system call.
  virtual bool has_hung_up(ConnectionId) const { return false; }
  // Only during on_closed(), for a connection that was accepted. The other end may have closed only its side,
  // so output still leaves until the handler calls close(), which it then must do.
  virtual void keep_output(ConnectionId) {}

  // Only during an on_bytes() that leaves bytes unused. The connection is not read until those are offered
  // again.
  virtual void pause_reading(ConnectionId) {}
  // Like pause_reading(), for a handler that only lets others have their turn. A stall of this process still
  // counts for the connection's bytes in arrival_of().
  virtual void yield_reading(ConnectionId connection) { pause_reading(connection); }
  // Offers them again soon, even if no output leaves.
  virtual void resume_reading(ConnectionId) {}

  // How many connections the port takes, together with the ports that count with it.
  virtual size_t connections_max(const Listener&) const { return SIZE_MAX; }
  // Counts an extra connection that the handler does not serve among those that its port has turned away.
  virtual void count_as_refused(ConnectionId) {}

  // Sends what was appended, within bounds of time and memory, then closes. on_closed is not called for it.
  virtual void close(ConnectionId connection) = 0;
};

}  // namespace ringkv
