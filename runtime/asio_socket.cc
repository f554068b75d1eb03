#include "runtime/asio_socket.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "util/address.h"

namespace ringkv {
namespace {

constexpr int kUnacknowledgedMaxMs = 10'000;
constexpr int kIdleBeforeProbeSeconds = 5;
constexpr int kProbeEverySeconds = 2;
constexpr int kProbesMax = 3;

// Failures don't matter: the socket works without.
void set(int socket, int level, int option, int value) {
  (void)::setsockopt(socket, level, option, &value, sizeof value);
}

}  // namespace

void set_socket_options(int socket, Stalls stalls) {
  set(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  set(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set(socket, IPPROTO_TCP, TCP_KEEPIDLE, kIdleBeforeProbeSeconds);
  set(socket, IPPROTO_TCP, TCP_KEEPINTVL, kProbeEverySeconds);
  set(socket, IPPROTO_TCP, TCP_KEEPCNT, kProbesMax);
  if (stalls == Stalls::kEndConnection) set(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMaxMs);
  (void)::fcntl(socket, F_SETFD, FD_CLOEXEC);
}

size_t unread_bytes(int socket) {
  int bytes = 0;
  return ::ioctl(socket, FIONREAD, &bytes) == 0 ? static_cast<size_t>(bytes) : 0;
}

bool is_hung_up(int socket) {
  pollfd asked{.fd = socket, .events = POLLRDHUP, .revents = 0};
  return ::poll(&asked, 1, 0) > 0;
}

SocketAges socket_ages(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  return {.of_input = std::chrono::milliseconds(info.tcpi_last_data_recv),
          .of_output = std::chrono::milliseconds(info.tcpi_last_data_sent)};
}

bool is_connected_to_itself(const boost::asio::ip::tcp::socket& socket) {
  boost::system::error_code error;
  const auto local = socket.local_endpoint(error);
  if (error) return false;
  const auto remote = socket.remote_endpoint(error);
  return !error && local == remote;
}

Address address_text(const boost::asio::ip::tcp::endpoint& endpoint) {
  return HostPort{endpoint.address().to_string(), endpoint.port()}.to_text();
}

}  // namespace ringkv
