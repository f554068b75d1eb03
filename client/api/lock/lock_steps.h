// The life of a Lock, and the waits for its events. The life runs on the lock's own thread (lock_thread.h),
// or on the scheduler of an AsyncCall.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "client/api/calls/steps.h"
#include "client/api/calls/waiter.h"
#include "client/api/lock/lock_state.h"
#include "ringkv/status.h"

namespace ringkv {

// Checks the options and that the lock is unused. If it returns ok, the caller must run hold_lock().
Status begin_lock(LockState& state, std::optional<std::chrono::milliseconds> wait);
// Takes the lease, renews it until it is lost or released, and then gives it back. Returns how that has gone.
Steps<Status> hold_lock(Waiter& waiter, std::shared_ptr<LockState> state,
                        std::optional<std::chrono::milliseconds> wait);

// Returns the result of Lock::acquire. A cancellation releases the lock.
Steps<Result<uint64_t>> lock_acquisition(Waiter& waiter, std::shared_ptr<LockState> state);
// Returns the result of Lock::check as soon as the lock is not held, at `end`, or after a cancellation.
Steps<Status> lock_loss(Waiter& waiter, std::shared_ptr<const LockState> state, BootTime end);
// Asks for the release, and returns its result. A cancellation ends only the wait for it.
Steps<Status> lock_release(Waiter& waiter, std::shared_ptr<LockState> state);

Status check_is_held(const LockState& state);

}  // namespace ringkv
