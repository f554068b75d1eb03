#include "client/api/mirror/mirror_host.h"

#include "client/api/calls/closed_store.h"
#include "client/api/calls/inherited_store.h"
#include "client/api/calls/start_thread.h"
#include "client/api/mirror/mirror_feed.h"

namespace ringkv {

Status MirrorHost::add_mirror(const std::shared_ptr<MirrorFeed>& feed) {
  if (process_.is_inherited()) return inherited_store_error();
  const std::lock_guard lock(mutex_);
  if (!closed_.ok()) return closed_;
  std::erase_if(feeds_, [](const auto& each) { return each.expired(); });
  feeds_.emplace_back(feed);
  return timer_.joinable() ? Status() : start_thread(timer_, "the mirror ", [this] { run_timer(); });
}

void MirrorHost::wake_mirrors_at(MirrorClock::time_point at) {
  const std::lock_guard lock(mutex_);
  if (at >= alarm_) return;
  alarm_ = std::chrono::ceil<std::chrono::duration<int64_t, std::ratio<1, 50>>>(at);
  alarm_changed_.notify_one();
}

void MirrorHost::close_mirrors() {
  {
    const std::lock_guard lock(mutex_);
    closed_ = closed_store_error("the mirror's store");
  }
  alarm_changed_.notify_one();
  if (timer_.joinable()) timer_.join();
  for (const auto& each : feeds_) {
    if (const auto feed = each.lock()) feed->close(closed_);
  }
}

void MirrorHost::run_timer() {
  ::pthread_setname_np(::pthread_self(), "ringkv-mirrors");
  std::unique_lock lock(mutex_);
  while (closed_.ok()) {
    if (const auto alarm = alarm_; MirrorClock::now() < alarm) {
      alarm_changed_.wait_until(lock, alarm);
      continue;
    }
    alarm_ = MirrorClock::time_point::max();
    const auto feeds = feeds_;
    lock.unlock();
    for (const auto& each : feeds) {
      if (const auto feed = each.lock()) feed->advance();
    }
    lock.lock();
  }
}

}  // namespace ringkv
