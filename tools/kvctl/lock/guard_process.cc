#include "tools/kvctl/lock/guard_process.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include "tools/kvctl/lock/descendants.h"

namespace ringkv::tools {

GuardProcess::~GuardProcess() {
  if (socket_ >= 0) ::close(socket_);
  if (pid_ > 0) ::waitpid(pid_, nullptr, 0);
}

Status GuardProcess::start(const Target& target, const LockVerb& verb) {
  const auto failure = [] {
    return unavailable(std::string("can't start a process: ") + std::strerror(errno));
  };
  ::signal(SIGCHLD, SIG_DFL);  // If the caller has left it ignored, no exit code can be read.
  adopt_orphans();
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return failure();
  socket_ = ends[0];
  pid_ = ::fork();
  if (pid_ == 0) {
    ::close(ends[0]);
    run_guard(ends[1], target, verb);
  }
  Status status = pid_ < 0 ? failure() : Status();
  ::close(ends[1]);
  return status;
}

void GuardProcess::send(const GuardOrder& order) const {
  ::send(socket_, &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT);
}

std::optional<GuardReport> GuardProcess::take_report() {
  ::waitpid(std::exchange(pid_, -1), nullptr, 0);
  GuardReport report;
  ssize_t size = ::recv(socket_, &report, sizeof report, MSG_DONTWAIT);
  // If the guard has left orders unread, the first call reports that as an error.
  if (size < 0) size = ::recv(socket_, &report, sizeof report, MSG_DONTWAIT);
  if (size == static_cast<ssize_t>(sizeof report)) return report;
  do {
    signal_descendants(0, {SIGKILL});
  } while (::waitpid(-1, nullptr, 0) > 0);
  return std::nullopt;
}

}  // namespace ringkv::tools
