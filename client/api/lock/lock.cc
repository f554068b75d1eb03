#include "ringkv/lock.h"

#include <algorithm>
#include <utility>

#include "client/api/lock/lease.h"
#include "client/api/lock/lock_steps.h"
#include "client/api/lock/lock_thread.h"

namespace ringkv {

Lock::Lock(Store& store, std::string name, LockOptions options)
    : thread_(new LockThread(store, std::move(name), std::move(options))) {}

Lock::~Lock() {
  if (thread_->is_inherited()) return;
  (void)thread_->release();
  delete thread_;
}

Result<uint64_t> Lock::acquire(std::optional<std::chrono::milliseconds> wait) {
  if (thread_->is_inherited()) return forbidden(check().message());
  return thread_->acquire(wait);
}

Status Lock::release() { return thread_->is_inherited() ? Status() : thread_->release(); }

uint64_t Lock::token() const {
  if (thread_->is_inherited()) return 0;
  return thread_->state()->read([](const LockFacts& facts) { return facts.token; });
}

std::chrono::milliseconds Lock::remaining() const {
  if (thread_->is_inherited()) return {};
  return thread_->state()->read([](const LockFacts& facts) {
    const BootTime now = BootClock::now();
    return std::chrono::ceil<std::chrono::milliseconds>(facts.is_held() ? facts.held_until.value_or(now) - now
                                                                        : BootClock::duration());
  });
}

Status Lock::check() const {
  if (!thread_->is_inherited()) return check_is_held(*thread_->state());
  return condition_failed(
      lock_subject(thread_->state()->name()) + "it was made before a fork, and belongs to the parent", 0);
}

bool Lock::wait_lost(std::optional<std::chrono::milliseconds> wait) const {
  if (thread_->is_inherited()) return true;
  const BootTime end = wait ? BootClock::now() + std::clamp(*wait, std::chrono::milliseconds(0), kLockWaitMax)
                            : BootTime::max();
  return !lock_loss(*std::make_shared<Waiter>(), thread_->state(), end).run().ok();
}

}  // namespace ringkv
