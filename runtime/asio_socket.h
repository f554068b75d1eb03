// What our TCP sockets have in common. Shows Asio: for runtime/asio_*.cc only.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <string>

#include "base/environment/transport.h"

namespace ringkv {

// Sets no delay, close-on-exec, and keep-alive. That notices a vanished idle peer within about 10 s.
//
// Linux has one timeout for output that the peer does not take, whether the peer is gone or merely has a full
// receive window. Stalls::kEndConnection sets it to 10 s. Stalls::kTolerated leaves it unset, so a peer that
// vanishes during a write is given up only after the kernel's retries, in about 15 minutes.
void set_socket_options(int socket, Stalls stalls);

// Returns how many bytes have arrived and were not read yet.
size_t unread_bytes(int socket);

// Whether the other end has closed its side or reset the connection. Unread bytes don't hide that.
bool is_hung_up(int socket);

// The kernel measures these by a monotonic clock, to a few milliseconds.
struct SocketAges {
  Duration of_input;   // since the last byte arrived
  Duration of_output;  // since the last byte was sent, or else since the connection was established
};
SocketAges socket_ages(int socket);

// Connecting to a free port of this machine can, by chance, pick that very port as its own.
bool is_connected_to_itself(const boost::asio::ip::tcp::socket& socket);

Address address_text(const boost::asio::ip::tcp::endpoint& endpoint);

}  // namespace ringkv
