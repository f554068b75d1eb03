// A lock's key in a Store. It uses the calls with callbacks, so that no request can keep the lock's steps
// from noticing a release or the end of the lease. A release waits only for the write that takes the lock.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "client/api/lock/lease.h"
#include "client/api/lock/lock_state.h"
#include "ringkv/store.h"

namespace ringkv {

class StoredLeaseKey final : public LeaseKey {
 public:
  StoredLeaseKey(Waiter& waiter, std::shared_ptr<LockState> state)
      : waiter_(waiter), state_(std::move(state)) {}

  Steps<Result<GetResult>> get(const GetOptions& options) override;
  Steps<Result<WatchResult>> watch(const WatchOptions& options) override;
  Steps<Result<PutReceipt>> put(const std::string& value, const PutOptions& options) override;
  Steps<Result<PutReceipt>> remove(const PutOptions& options) override;

  BootTime now() const override { return BootClock::now(); }
  Steps<bool> sleep_until(BootTime time) override;
  bool is_interrupted() const override;

 private:
  template <class T, class Start>
  Steps<Result<T>> await(std::chrono::milliseconds timeout, Start start, bool is_interruptible = true);

  Waiter& waiter_;
  const std::shared_ptr<LockState> state_;  // The callback of an abandoned request may outlive the lock.
  Store& store_ = state_->store();
  const std::string& name_ = state_->name();
};

}  // namespace ringkv
