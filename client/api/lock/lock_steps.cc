#include "client/api/lock/lock_steps.h"

#include <random>
#include <string>

#include "base/text.h"
#include "client/api/calls/awaited_store.h"
#include "client/api/lock/lease.h"
#include "client/api/lock/stored_lease_key.h"
#include "ringkv/units.h"

namespace ringkv {
namespace {

std::string new_holder_id() {
  std::random_device random;
  std::uniform_int_distribution<uint64_t> bits;
  return hex(bits(random)) + hex(bits(random));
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

// Deletes the key that a failed acquisition may have written. Any code but UNKNOWN_OUTCOME says that no key
// is left, so acquire() returns it only afterwards.
Steps<Status> abandon_lease(Lease& lease, LockState& state, const Status& why) {
  state.change([&](LockFacts& facts) {
    facts.is_giving_back = true;
    if (why.code() == StatusCode::kUnknownOutcome) facts.acquisition = why;
  });
  const Status released = co_await lease.give_back(state.options().timeout);
  state.change([&](LockFacts& facts) {
    if (!facts.acquisition) facts.acquisition = released.ok() ? why : released;
  });
  co_return released;
}

// Returns true at a release, and false if the lease is lost first.
Steps<bool> renew_lease(Lease& lease, LockState& state) {
  while (true) {
    Status status = co_await lease.renew();
    bool is_released = false;
    state.change([&](LockFacts& facts) {
      is_released = facts.is_release_wanted;
      if (is_released) return;
      // A caller may have seen the lease run out since renew() read the clock.
      if (status.ok() && !facts.is_held())
        status = condition_failed(lock_subject(state.name()) + "the lease was not renewed in time", 0);
      if (status.ok()) {
        facts.held_until = lease.held_until();
      } else {
        facts.loss = status;
      }
    });
    if (is_released) co_return true;
    if (status.ok()) continue;
    if (state.options().on_lost) state.options().on_lost(status);
    co_return false;
  }
}

Steps<Status> keep_lease(Waiter& waiter, Lease& lease, LockState& state) {
  state.change([&](LockFacts& facts) {
    facts.acquisition = Status();
    facts.token = lease.token();
    facts.held_until = lease.held_until();
  });
  const bool was_kept = co_await renew_lease(lease, state);

  // The holder of a lost lock may still be stopping its work, so the key stays until the release.
  co_await state.wait_until(waiter, BootTime::max(),
                            [](const LockFacts& facts) { return facts.is_release_wanted; });
  state.change([](LockFacts& facts) { facts.is_giving_back = true; });
  const std::chrono::milliseconds patience =
      was_kept ? state.options().timeout : std::chrono::milliseconds(0);
  co_return co_await lease.give_back(patience);
}

}  // namespace

Status begin_lock(LockState& state, std::optional<std::chrono::milliseconds> wait) {
  Status status = check_lock_options(state.options(), wait);
  if (!status.ok()) return status;
  state.change([&](LockFacts& facts) {
    if (facts.has_begun) {
      status = invalid_argument(lock_subject(state.name()) +
                                "acquire can be called only once; make a new lock object");
    } else if (facts.is_release_wanted) {
      status = lock_wait_cancelled(state.name());
    } else {
      facts.has_begun = true;
    }
  });
  return status;
}

Steps<Status> hold_lock(Waiter& waiter, std::shared_ptr<LockState> state,
                        std::optional<std::chrono::milliseconds> wait) {
  StoredLeaseKey key(waiter, state);
  Lease lease(key, state->name(), state->options(), new_holder_id());
  const Status taken = co_await lease.take(wait);
  Steps<Status> rest = taken.ok() ? keep_lease(waiter, lease, *state) : abandon_lease(lease, *state, taken);
  const Status released = co_await rest;
  state->change([&](LockFacts& facts) { facts.release = released; });
  co_return released;
}

Steps<Result<uint64_t>> lock_acquisition(Waiter& waiter, std::shared_ptr<LockState> state) {
  const bool has_ended = co_await state->wait_until(
      waiter, BootTime::max(), [](const LockFacts& facts) { return facts.acquisition.has_value(); });
  if (!has_ended) {
    state->change([](LockFacts& facts) { facts.is_release_wanted = true; });
    co_return lock_wait_cancelled(state->name());
  }
  co_return state->read([](const LockFacts& facts) -> Result<uint64_t> {
    if (facts.acquisition && !facts.acquisition->ok()) return *facts.acquisition;
    return facts.token;
  });
}

Steps<Status> lock_loss(Waiter& waiter, std::shared_ptr<const LockState> state, BootTime end) {
  co_await state->wait_until(waiter, end, [](const LockFacts& facts) { return !facts.is_held(); });
  co_return check_is_held(*state);
}

Steps<Status> lock_release(Waiter& waiter, std::shared_ptr<LockState> state) {
  state->change([](LockFacts& facts) { facts.is_release_wanted = true; });
  const bool has_ended = co_await state->wait_until(
      waiter, BootTime::max(), [](const LockFacts& facts) { return !facts.has_begun || facts.release; });
  if (!has_ended) co_return write_cancelled();
  co_return state->read([](const LockFacts& facts) { return facts.release.value_or(Status()); });
}

Status check_is_held(const LockState& state) {
  const auto not_held = [&state](const char* why) {
    return condition_failed(lock_subject(state.name()) + why, 0);
  };
  return state.read([&](const LockFacts& facts) {
    if (facts.is_held()) return Status();
    if (facts.loss) return *facts.loss;
    if (!facts.held_until) return not_held("it has not been acquired");
    return not_held(facts.is_release_wanted ? "it has been released" : "the lease was not renewed in time");
  });
}

}  // namespace ringkv
