// A lock for processes on any number of machines. It is a key with a ttl, the lease, in a consistent bucket
// (docs/locks.md).
//
//   ringkv::Lock lock(store, "nightly-report", {.bucket = "locks"});
//   const ringkv::Result<uint64_t> token = lock.acquire();
//   if (!token.ok()) return token.status();
//   while (lock.held() && has_work()) work(*token);
//
// A Lock stands for one acquisition, and renews its lease on a thread of its own. It counts as lost when
// three quarters of the lease have passed since it sent its last successful write. A holder can be paused
// just after it has checked the lock, so whatever the lock protects should refuse tokens below the highest
// one it has seen.
//
// If AsioStore::acquire has taken it, the lock has no thread. That call's executor then renews it, calls
// `on_lost`, and deletes the key after release() or the destructor, which don't wait for that.
//
// Any thread may call a Lock. The store must live until the Lock is released or destroyed. After fork(), only
// the parent holds the lock. The child's copy is not held, and releasing or destroying it does nothing.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {
class LockThread;  // It is declared here so that the shared library doesn't export it.
}  // namespace ringkv

#pragma GCC visibility push(default)
namespace ringkv {

inline constexpr std::chrono::milliseconds kLeaseMin = std::chrono::seconds(1);
inline constexpr std::chrono::milliseconds kLeaseDefault = std::chrono::seconds(20);
inline constexpr std::chrono::milliseconds kLeaseMax = std::chrono::hours(1);
inline constexpr std::chrono::milliseconds kLockWaitMax = std::chrono::hours(365 * 24);
inline constexpr size_t kLockOwnerBytesMax = 256;

struct LockOptions {
  std::string bucket = {};  // It must be consistent.
  // If the holder dies, others wait for at most this long. The holder survives an outage of half as long.
  std::chrono::milliseconds lease = kLeaseDefault;
  std::string owner = {};  // Tells people who holds the lock. Empty: the process id and the host's name.
  // The limit for one request, for settling a write of unknown outcome after the wait, and for release().
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  // The lock's thread calls this once if the lease is lost before release(). It must not throw, and must not
  // release or destroy the lock.
  std::function<void(const Status& why)> on_lost = {};
};

class Lock {
 public:
  // Sends nothing. acquire() reports options that are out of range.
  Lock(Store& store, std::string name, LockOptions options = {});
  ~Lock();  // Releases the lock.
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  // Takes the lock and returns its fencing token, which is higher than that of every earlier holder. It waits
  // through outages too, and for ever if `wait` is nothing. It can be called once.
  //
  // CONDITION_FAILED: another holder still had the lock when the wait ended.
  // UNKNOWN_OUTCOME: the lock is not held, but it may be blocked for one lease. The lock's thread deletes
  // the key if it finds it within `timeout`, and release() waits for that.
  // UNAVAILABLE with StatusReason::kWaitCancelled: release() was called, and has left no key.
  Result<uint64_t> acquire(std::optional<std::chrono::milliseconds> wait = std::nullopt);

  // Stops renewing and deletes the key, if it is still this holder's. It also ends another thread's
  // acquire(). After an error the lock is not held either, but others may have to wait until the lease
  // expires. Later calls return the same status.
  Status release();

  uint64_t token() const;  // It is 0 until acquire() has succeeded.

  // These three read the clock, so they are right just after a pause too. A lost lock is never held again.
  bool held() const { return remaining().count() > 0; }
  // The time for which the lock stays held without another renewal. It is 0 if the lock is not held.
  std::chrono::milliseconds remaining() const;
  // OK while the lock is held. Otherwise it is CONDITION_FAILED, and the message says why.
  Status check() const;

  // Returns true as soon as the lock is not held, and false if it still is after `wait`.
  bool wait_lost(std::optional<std::chrono::milliseconds> wait = std::nullopt) const;

 private:
  friend class AsyncCall;

  LockThread* const thread_;  // It is owned, except in the child of a fork().
};

}  // namespace ringkv
#pragma GCC visibility pop
