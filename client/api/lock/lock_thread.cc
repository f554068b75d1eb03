#include "client/api/lock/lock_thread.h"

#include <pthread.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "base/text.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/request_timeout.h"
#include "client/api/calls/start_thread.h"
#include "client/api/lock/lease.h"
#include "client/api/lock/lock_steps.h"

namespace ringkv {
namespace {

thread_local const LockThread* own_lock_thread = nullptr;

LockOptions with_defaults(LockOptions options) {
  if (options.owner.empty()) {
    std::array<char, 128> host{};
    ::gethostname(host.data(), host.size() - 1);
    options.owner = cat("pid ", ::getpid(), " on ", host.data());
  }
  options.timeout = std::chrono::duration_cast<std::chrono::milliseconds>(timeout_from(options.timeout));
  return options;
}

}  // namespace

LockThread::LockThread(Store& store, std::string name, LockOptions options)
    : state_(std::make_shared<LockState>(store, std::move(name), with_defaults(std::move(options)))) {}

Result<uint64_t> LockThread::acquire(std::optional<std::chrono::milliseconds> wait) {
  if (Status status = start(wait); !status.ok()) return status;
  return lock_acquisition(*std::make_shared<Waiter>(), state_).run();
}

Status LockThread::start(std::optional<std::chrono::milliseconds> wait) {
  // This is refused, because the lock has begun. Another thread may hold the mutex, and wait for this one.
  if (own_lock_thread == this) return begin_lock(*state_, wait);
  if (Status status = check_may_wait_for(state_->store()); !status.ok()) return status;
  const std::lock_guard guard(thread_mutex_);
  if (Status status = begin_lock(*state_, wait); !status.ok()) return status;
  Status status = start_thread(thread_, lock_subject(state_->name()), [this, wait] { run(wait); });
  if (!status.ok()) state_->change([](LockFacts& facts) { facts.has_begun = false; });
  return status;
}

Status LockThread::release() {
  const std::string subject = lock_subject(state_->name());
  if (own_lock_thread == this)
    return invalid_argument(subject + "on_lost can't release the lock, because that would deadlock");
  state_->change([](LockFacts& facts) { facts.is_release_wanted = true; });
  const std::lock_guard guard(thread_mutex_);
  if (thread_.joinable()) thread_.join();
  return state_->read([&](const LockFacts& facts) {
    if (!facts.has_begun || facts.release) return facts.release.value_or(Status());
    return unknown_outcome(subject + "its executor will release it; AsioStore::release waits for that");
  });
}

void LockThread::run(std::optional<std::chrono::milliseconds> wait) {
  own_lock_thread = this;
  ::pthread_setname_np(::pthread_self(), "ringkv-lock");
  (void)hold_lock(*std::make_shared<Waiter>(), state_, wait).run();
}

}  // namespace ringkv
