// One listening socket. Shows Asio: for runtime/asio_*.cc only.
//
// Connections past the bound, or past what the process may open, are accepted and closed at once: a client
// that waits in the backlog would learn nothing, and an accept that fails for want of descriptors leaves the
// socket readable and the loop spinning.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <optional>

#include "base/environment/forks.h"
#include "base/environment/transport.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "runtime/asio_context.h"
#include "util/file_io.h"

namespace ringkv {

class AsioDoor {
 public:
  using Tcp = boost::asio::ip::tcp;
  using OnAccepted = std::function<void(AsioDoor&, Tcp::socket, Remote from)>;
  using Warn = std::function<void(const std::string& warning)>;  // may be empty

  // Lives as long as its connections and the context. It counts its open connections in `connections`, which
  // it may share with other doors. Extra connections are not counted there, and the caller bounds them.
  AsioDoor(AsioContext& context, const Listener& listener, size_t& connections, OnAccepted on_accepted,
           Warn warn);
  ~AsioDoor();
  AsioDoor(const AsioDoor&) = delete;
  AsioDoor& operator=(const AsioDoor&) = delete;

  static size_t connections_max(const Listener& listener);

  // The address with its real port.
  Result<Address> open(const Address& address);
  // Takes over a Unix socket that listens. Asio only waits for it and accepts, so its family doesn't matter.
  Status open_local(FileDescriptor socket);
  void close();

  void on_connection_gone() { --connections_; }
  void count_refusal();
  void on_tick(Time now);

  const Listener& listener() const { return listener_; }
  const Address& bound_address() const { return bound_address_; }  // empty for a Unix socket
  bool is_local() const { return is_local_; }
  uint64_t refused() const { return refused_; }  // connections that were turned away

 private:
  enum class Accepted { kOne, kNone, kNoDescriptors };

  void wait();
  void accept_all();
  Accepted accept_one();
  void refuse_one();
  void complain(Time now);

  AsioContext& context_;
  const Listener listener_;
  const OnAccepted on_accepted_;
  const Warn warn_;
  const size_t connections_max_;
  size_t& connections_;

  Tcp::acceptor acceptor_;
  Address bound_address_;
  std::optional<CloseOnFork> close_on_fork_;  // while the acceptor is open
  bool is_local_ = false;
  bool waiting_ = false;
  int spare_descriptor_ = -1;  // given up to accept and close when there is no other
  size_t turned_away_ = 0;     // since the last complaint
  uint64_t refused_ = 0;
  Time complain_from_{};
};

}  // namespace ringkv
