// A lock's key in a Store. It uses the calls with callbacks, so that no request can keep the lock's thread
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
  StoredLeaseKey(Store& store, std::string name, std::shared_ptr<LockState> state)
      : store_(store), name_(std::move(name)), state_(std::move(state)) {}

  Result<GetResult> get(const GetOptions& options) override;
  Result<WatchResult> watch(const WatchOptions& options) override;
  Result<PutReceipt> put(const std::string& value, const PutOptions& options) override;
  Result<PutReceipt> remove(const PutOptions& options) override;

  BootTime now() const override { return BootClock::now(); }
  void sleep_until(BootTime time) override;
  bool is_interrupted() const override;

 private:
  template <class T, class Start>
  Result<T> await(std::chrono::milliseconds timeout, const Start& start, bool is_interruptible = true);

  Store& store_;
  const std::string name_;
  const std::shared_ptr<LockState> state_;  // The callback of an abandoned request may outlive the lock.
};

}  // namespace ringkv
