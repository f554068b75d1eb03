// Runs one call of a store on an event loop of the program, without blocking a thread. ringkv/asio.h is built
// on it, and an adapter for another event loop can be too.
//
// Each call does what the blocking call of the same name does. It copies the arguments that it needs later.
// `done` is called once, from a step that the scheduler runs, and may destroy the AsyncCall. The functions
// that a call takes run in such steps too. If one throws, the call fails with INVALID_ARGUMENT.
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/atomic.h"
#include "ringkv/group_watch.h"
#include "ringkv/lock.h"
#include "ringkv/mirror.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {
class Waiter;  // It is declared here so that the shared library doesn't export it.
}  // namespace ringkv

#pragma GCC visibility push(default)
namespace ringkv {

// Neither function may run its argument before it returns. A call never uses both at the same time.
class Scheduler {
 public:
  virtual ~Scheduler() = default;

  // Any thread may call this.
  virtual void post(std::function<void()> step) = 0;
  // Calls `wake` at that time, on any thread. It may drop the function of an earlier call.
  virtual void set_timer(std::chrono::steady_clock::time_point time, std::function<void()> wake) = 0;
};

class AsyncCall {
 public:
  template <class T>
  using Done = std::function<void(T)>;

  // Both must outlive this object, which makes only one call.
  AsyncCall(Store& store, Scheduler& scheduler);
  // A call that has not ended is dropped without its `done`. None of its steps may be running.
  ~AsyncCall();
  AsyncCall(const AsyncCall&) = delete;
  AsyncCall& operator=(const AsyncCall&) = delete;

  // Ends the call soon, with StatusReason::kWaitCancelled unless its result comes first. The code is
  // UNKNOWN_OUTCOME if a write has been sent, and otherwise UNAVAILABLE. Any thread may call this.
  void cancel();

  void put(std::string_view key, std::string_view value, const PutOptions& options,
           Done<Result<PutReceipt>> done);
  void get(std::string_view key, const GetOptions& options, Done<Result<GetResult>> done);
  void remove(std::string_view key, const PutOptions& options, Done<Result<PutReceipt>> done);
  void exists(std::string_view key, const GetOptions& options, Done<Result<bool>> done);
  void modify(std::string key, Store::Modifier function, ModifyOptions options,
              Done<Result<PutReceipt>> done);
  void update(std::string_view key, const std::vector<Operation>& operations, const UpdateOptions& options,
              Done<Result<UpdateResult>> done);
  void increment(std::string key, int64_t amount, UpdateOptions options, Done<Result<int64_t>> done);
  void atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options,
              Done<Result<AtomicResult>> done);

  void get_many(std::vector<std::string> keys, GetOptions options, Done<std::vector<Result<GetResult>>> done);
  void put_many(std::vector<PutEntry> entries, PutOptions options,
                Done<std::vector<Result<PutReceipt>>> done);
  void scan(const ScanOptions& options, Done<Result<ScanPage>> done);
  // Calls `visit` with each entry, until that returns false.
  void scan_all(ScanOptions options, std::function<bool(ScanEntry&)> visit, Done<Status> done);
  void count(const CountOptions& options, Done<Result<uint64_t>> done);

  void watch(std::string_view key, const WatchOptions& options, Done<Result<WatchResult>> done);
  void watch_group(const GroupWatchOptions& options, Done<Result<GroupChanges>> done);
  void mirror(const MirrorOptions& options, Done<Result<Mirror>> done);
  void changes(Mirror& mirror, std::chrono::milliseconds wait, Done<Result<Mirror::Keys>> done);

  // Begins one run of a transaction, which ends with a call of `ended`. It returns a function that asks the
  // run to end early.
  using TransactionRun = std::function<std::function<void()>(
      Transaction&, std::function<void(std::exception_ptr, Status)> ended)>;
  void transact(TransactionRun run, TransactOptions options, Done<Status> done);
  // This is Transaction::get. It must end before the run does.
  void get_in(Transaction& transaction, std::string key, std::string bucket, Done<Result<GetResult>> done);

  // `holder` is a second, unused call. It renews the lock, and calls `released` when the lock has ended.
  void acquire(Lock& lock, std::optional<std::chrono::milliseconds> wait, AsyncCall& holder,
               Done<Status> released, Done<Result<uint64_t>> done);
  // Gives the result of Lock::check as soon as the lock is not held.
  void wait_lost(const Lock& lock, Done<Status> done);
  void release(Lock& lock, Done<Status> done);

  // The store must be a Db.
  void leave(std::chrono::milliseconds timeout, Done<Status> done);

 private:
  Store& store_;
  const std::shared_ptr<Waiter> waiter_;
};

}  // namespace ringkv
#pragma GCC visibility pop
