#include "client/api/lock/lock_thread.h"

#include <pthread.h>
#include <unistd.h>

#include <array>
#include <random>
#include <utility>

#include "base/text.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/request_timeout.h"
#include "client/api/calls/start_thread.h"
#include "client/api/lock/stored_lease_key.h"
#include "ringkv/units.h"

namespace ringkv {
namespace {

thread_local const LockThread* own_lock_thread = nullptr;

std::string new_holder_id() {
  std::random_device random;
  std::uniform_int_distribution<uint64_t> bits;
  return hex(bits(random)) + hex(bits(random));
}

LockOptions with_defaults(LockOptions options) {
  if (options.owner.empty()) {
    std::array<char, 128> host{};
    ::gethostname(host.data(), host.size() - 1);
    options.owner = cat("pid ", ::getpid(), " on ", host.data());
  }
  options.timeout = std::chrono::duration_cast<std::chrono::milliseconds>(timeout_from(options.timeout));
  return options;
}

Status check_lock_options(const LockOptions& options, std::optional<std::chrono::milliseconds> wait) {
  if (options.lease < kLeaseMin || options.lease > kLeaseMax) {
    return invalid_argument(
        cat("a lock's lease must be between ", duration_text(kLeaseMin), " and ", duration_text(kLeaseMax)));
  }
  if (wait && (wait->count() < 0 || *wait > kLockWaitMax))
    return invalid_argument(cat("the wait for a lock must be between 0 and ", duration_text(kLockWaitMax)));
  if (options.owner.size() > kLockOwnerBytesMax)
    return invalid_argument(cat("a lock's owner must have at most ", kLockOwnerBytesMax, " bytes"));
  if (options.timeout.count() <= 0) return invalid_argument("the timeout must be longer than 0");
  return {};
}

}  // namespace

LockThread::LockThread(Store& store, std::string name, LockOptions options)
    : store_(store), name_(std::move(name)), options_(with_defaults(std::move(options))) {}

Result<uint64_t> LockThread::acquire(std::optional<std::chrono::milliseconds> wait) {
  if (Status status = check_lock_options(options_, wait); !status.ok()) return status;
  if (Status status = start(wait); !status.ok()) return status;
  state_->wait_until(BootTime::max(), [](const LockFacts& facts) { return facts.acquisition.has_value(); });
  return state_->read([](const LockFacts& facts) -> Result<uint64_t> {
    if (facts.acquisition && !facts.acquisition->ok()) return *facts.acquisition;
    return facts.token;
  });
}

Status LockThread::start(std::optional<std::chrono::milliseconds> wait) {
  const auto used = [this] {
    return invalid_argument(lock_subject(name_) + "acquire can be called only once; make a new lock object");
  };
  if (own_lock_thread == this) return used();
  const std::lock_guard guard(thread_mutex_);
  if (has_started_) return used();
  if (state_->read([](const LockFacts& facts) { return facts.is_release_wanted; }))
    return lock_wait_cancelled(name_);
  if (Status status = check_may_wait_for(store_); !status.ok()) return status;

  Status status = start_thread(thread_, lock_subject(name_), [this, wait] { run(wait); });
  has_started_ = status.ok();
  return status;
}

Status LockThread::release() {
  if (own_lock_thread == this)
    return invalid_argument(lock_subject(name_) +
                            "on_lost can't release the lock, because that would deadlock");
  state_->change([](LockFacts& facts) { facts.is_release_wanted = true; });
  const std::lock_guard guard(thread_mutex_);
  if (thread_.joinable()) thread_.join();
  return released_;
}

void LockThread::run(std::optional<std::chrono::milliseconds> wait) {
  own_lock_thread = this;
  ::pthread_setname_np(::pthread_self(), "ringkv-lock");
  StoredLeaseKey key(store_, name_, state_);
  Lease lease(key, name_, options_, new_holder_id());

  const Status taken = lease.take(wait);
  if (!taken.ok()) return abandon(lease, taken);
  state_->change([&](LockFacts& facts) {
    facts.acquisition = taken;
    facts.token = lease.token();
    facts.held_until = lease.held_until();
  });
  const bool was_lost = !keep(lease);

  // The holder of a lost lock may still be stopping its work, so the key stays until the release.
  state_->wait_until(BootTime::max(), [](const LockFacts& facts) { return facts.is_release_wanted; });
  state_->change([](LockFacts& facts) { facts.is_giving_back = true; });
  released_ = lease.give_back(was_lost ? std::chrono::milliseconds(0) : options_.timeout);
}

// Deletes the key that a failed acquisition may have written. Any code but UNKNOWN_OUTCOME says that no key
// is left, so acquire() returns it only afterwards.
void LockThread::abandon(Lease& lease, const Status& why) {
  state_->change([&](LockFacts& facts) {
    facts.is_giving_back = true;
    if (why.code() == StatusCode::kUnknownOutcome) facts.acquisition = why;
  });
  released_ = lease.give_back(options_.timeout);
  state_->change([&](LockFacts& facts) {
    if (!facts.acquisition) facts.acquisition = released_.ok() ? why : released_;
  });
}

// Returns true at a release, and false if the lease is lost first.
bool LockThread::keep(Lease& lease) {
  while (true) {
    Status status = lease.renew();
    bool is_released = false;
    state_->change([&](LockFacts& facts) {
      is_released = facts.is_release_wanted;
      if (is_released) return;
      // A caller may have seen the lease run out since renew() read the clock.
      if (status.ok() && !facts.is_held())
        status = condition_failed(lock_subject(name_) + "the lease was not renewed in time", 0);
      if (status.ok()) {
        facts.held_until = lease.held_until();
      } else {
        facts.loss = status;
      }
    });
    if (is_released) return true;
    if (status.ok()) continue;
    if (options_.on_lost) options_.on_lost(status);
    return false;
  }
}

}  // namespace ringkv
