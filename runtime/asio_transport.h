// TCP connections. Boost.Asio makes them, and the SocketPoller says when they are ready. Part of AsioRuntime,
// which says when a turn ends.
//
// An idle connection holds no buffers: reads go through one buffer of the loop, and only what a handler
// leaves unused is kept. A connection whose peer doesn't read is no longer read from: see kUnsentBytesMax.
// runtime/asio_socket.h says when a peer that has vanished or stalled is given up.
#pragma once

#include <functional>
#include <memory>

#include "base/environment/transport.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "runtime/socket_poller.h"
#include "runtime/stream.h"

namespace ringkv {

struct AsioContext;

// Accepted connections of one door; further ones are closed at once. Less when the process may open few
// descriptors: the store needs its share.
inline constexpr size_t kDoorConnectionsMax = 10'000;

class AsioTransport final : public Transport {
 public:
  AsioTransport(AsioContext& context, const SocketPoller& poller);
  ~AsioTransport() override;

  void set_handler(TransportHandler& handler);

  // See AsioRuntime.
  void set_stream_opener(StreamOpener open);
  void set_stalls_of_dialed(Stalls stalls);
  Result<Address> listen(const Address& address, const Listener& listener,
                         std::function<void(const std::string&)> warn);
  Status listen_locally(const std::string& path, const Listener& listener,
                        std::function<void(const std::string&)> warn);
  void set_local_socket(std::string path);
  void stop_listening();
  uint64_t connections_refused(ListenerId listener) const;
  Address bound_address(ListenerId listener) const;
  // From now on, arrival_of() counts the stalls of this process. They are measured by this monotonic clock.
  void count_stalls(Time (*clock)());

  // The event may be out of date.
  void on_ready(const SocketPoller::Event& event);
  // The transport defers steps that would call the handler from within its own call, or after a turn's end.
  bool has_deferred() const;
  void run_deferred();

  // At the end of a turn: one write for each connection with new output.
  void flush();

  // True while connections that were closed still send the rest, or wait for the other side to have read it.
  // It ends by itself within seconds.
  bool is_ending() const;

  // Ends what waits too long for a polite end.
  void on_tick(Time now);
  // True while a handshake or the end of a connection needs every tick.
  bool has_deadlines() const;

  // The loop is about to sleep, at most until `tick_at`. That sleep is no stall.
  void rest_until(Time tick_at);
  // Call when the loop wakes for other work than the transport's. The time of that work is no rest.
  void end_rest();

  ConnectionId connect(const Address& to, const VerifiedIdentity& expected) override;
  std::string& output(ConnectionId connection) override;
  size_t unsent_bytes(ConnectionId connection) const override;
  Time arrival_of(ConnectionId connection, size_t bytes_behind, Time now) const override;
  bool has_hung_up(ConnectionId connection) const override;
  void keep_output(ConnectionId connection) override;
  void pause_reading(ConnectionId connection) override;
  void yield_reading(ConnectionId connection) override;
  void resume_reading(ConnectionId connection) override;
  size_t connections_max(const Listener& listener) const override;
  void count_as_refused(ConnectionId connection) override;
  void close(ConnectionId connection) override;

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace ringkv
