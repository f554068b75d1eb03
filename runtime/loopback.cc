#include "runtime/loopback.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <memory>
#include <string>

#include "base/text.h"
#include "util/address.h"

namespace ringkv {
namespace {

bool is_loopback_socket_address(const sockaddr& address) {
  if (address.sa_family == AF_INET)
    return ntohl(reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr) >> 24 == 127;
  if (address.sa_family != AF_INET6) return false;
  const in6_addr& v6 = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
  return IN6_IS_ADDR_LOOPBACK(&v6) || (IN6_IS_ADDR_V4MAPPED(&v6) && v6.s6_addr[12] == 127);
}

}  // namespace

Result<bool> is_loopback_address(std::string_view address) {
  const Result<HostPort> parts = host_port_from(address);
  if (!parts.ok()) return parts.status();
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = ::getaddrinfo(parts->host.c_str(), nullptr, &hints, &found); error != 0) {
    const std::string why = cat("host '", parts->host, "' can't be looked up: ", ::gai_strerror(error));
    // A name server may not answer yet, and systemd doesn't restart kvnode after an invalid argument.
    return error == EAI_NONAME ? invalid_argument(why) : unavailable(why);
  }
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, ::freeaddrinfo);
  for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
    if (!is_loopback_socket_address(*entry->ai_addr)) return false;
  }
  return true;
}

}  // namespace ringkv
