#include "runtime/watched_socket.h"

#include <unistd.h>

#include <algorithm>
#include <cstddef>

namespace ringkv {

WatchedSocket::WatchedSocket(const SocketPoller& poller, ConnectionId connection, int descriptor)
    : poller_(poller),
      connection_(connection),
      descriptor_(descriptor),
      close_on_fork_(std::in_place, descriptor) {}

WatchedSocket::~WatchedSocket() {
  (void)watch({});
  close_on_fork_.reset();
  ::close(descriptor_);
}

Status WatchedSocket::await(Step step, Stream::Wait wait) {
  waits_[static_cast<size_t>(step)] = wait;
  return watch({.readable = watched_.readable || wait == Stream::Wait::kReadable,
                .writable = watched_.writable || wait == Stream::Wait::kWritable});
}

WatchedSocket::Steps WatchedSocket::take_due(SocketPoller::Readiness readiness) {
  const auto take = [&](Step step) {
    Stream::Wait& wait = waits_[static_cast<size_t>(step)];
    const bool is_due = (wait == Stream::Wait::kReadable && readiness.readable) ||
                        (wait == Stream::Wait::kWritable && readiness.writable);
    if (is_due) wait = Stream::Wait::kNothing;
    return is_due;
  };
  return {take(Step::kHandshake), take(Step::kRead), take(Step::kWrite)};
}

// Watching less can't fail, because it needs no memory.
void WatchedSocket::stop_watching_the_rest() {
  const auto is_awaited = [this](Stream::Wait wait) { return std::ranges::contains(waits_, wait); };
  (void)watch({is_awaited(Stream::Wait::kReadable), is_awaited(Stream::Wait::kWritable)});
}

Status WatchedSocket::watch(SocketPoller::Readiness wanted) {
  if (wanted == watched_) return {};
  Status status = poller_.watch(descriptor_, connection_, watched_, wanted);
  if (status.ok()) watched_ = wanted;
  return status;
}

}  // namespace ringkv
