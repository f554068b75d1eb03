#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <map>
#include <string>

#include "base/environment/listeners.h"
#include "tests/runtime/support/loop_fixture.h"
#include "tests/runtime/support/raw_socket.h"

namespace {
std::atomic<bool> abort_next_accept = false;
}

// Replaces the C library's function in this test program, because Linux can't be made to report this error.
extern "C" int accept(int listener, sockaddr* address, socklen_t* length) {
  const int accepted = ::accept4(listener, address, length, 0);
  if (accepted < 0 || !abort_next_accept.exchange(false)) return accepted;
  ::close(accepted);
  errno = ECONNABORTED;
  return -1;
}

namespace ringkv {
namespace {

using AsioDoorOnLoopback = LoopFixture;

TEST_F(AsioDoorOnLoopback, AnAbortedConnectionDoesNotStopTheLoop) {
  start();
  abort_next_accept = true;
  ASSERT_TRUE(RawSocket(address).at_end());

  bool has_run = false;
  runtime.post([&] { events.change([&] { has_run = true; }); });

  EXPECT_TRUE(events.wait_until([&] { return has_run; }));
  const RawSocket next(address);
  EXPECT_TRUE(events.wait_until([&] { return has_run && events.accepted.size() == 1; }));
}

TEST_F(AsioDoorOnLoopback, OnlyPeerConnectionsEndWhenTheirReaderStalls) {
  std::map<std::string, int> timeouts_ms;
  runtime.set_stream_opener([&](int socket, const StreamOrigin& origin) {
    int timeout_ms = -1;
    socklen_t size = sizeof timeout_ms;
    ::getsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, &size);
    const char* const kind = !origin.listener                      ? "dialed"
                             : origin.listener == kPeerListener.id ? "peer"
                                                                   : "client";
    events.change([&] { timeouts_ms[kind] = timeout_ms; });
    return open_plain_stream(socket, origin);
  });
  const Address peer_port = *runtime.listen("127.0.0.1:0", kPeerListener);
  start();

  on_loop([&] { return runtime.transport().connect(peer_port, {}); });
  const RawSocket client(address);

  ASSERT_TRUE(events.wait_until([&] { return timeouts_ms.size() == 3; }));
  EXPECT_EQ(timeouts_ms, (std::map<std::string, int>{{"client", 0}, {"dialed", 10'000}, {"peer", 10'000}}));
}

}  // namespace
}  // namespace ringkv
