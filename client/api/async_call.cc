// A single request is sent before the function returns, so its arguments are not copied. The other calls keep
// theirs in a coroutine of this file.
#include "ringkv/async_call.h"

#include <utility>

#include "base/requests/page_growth.h"
#include "base/text.h"
#include "client/api/admin/leave.h"
#include "client/api/calls/awaited_store.h"
#include "client/api/keys/batch.h"
#include "client/api/keys/modify.h"
#include "client/api/keys/transact.h"
#include "client/api/lock/lock_steps.h"
#include "client/api/lock/lock_thread.h"
#include "ringkv/db.h"

namespace ringkv {
namespace {

Status failure_of_function(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& exception) {
    return invalid_argument(cat("the call's function has thrown an exception: ", exception.what()));
  } catch (...) {
    return invalid_argument("the call's function has thrown an exception");
  }
}

// Keeps the arguments while the steps that `make` returns for them run.
template <class T, class Make, class... Arguments>
Steps<T> keeping(Make make, Arguments... arguments) {
  co_return co_await make(arguments...);
}

// Turns an exception into a failure.
template <class T>
Steps<T> catching(Steps<T> steps) {
  try {
    co_return co_await steps;
  } catch (...) {
    co_return failure_of_function(std::current_exception());
  }
}

template <class T>
Steps<T> failing_with(Status why) {
  co_return why;
}

Steps<Status> visit_all(const AwaitedStore& store, ScanOptions& options,
                        const std::function<bool(ScanEntry&)>& visit) {
  for (size_t entries_of_page = 0;;) {
    ScanOptions of_page = options;
    of_page.limit = next_page_limit(options, entries_of_page);
    const auto send = [&](auto done) { return store.store().scan(of_page, std::move(done)); };
    Result<ScanPage> page = co_await answer_to<ScanPage>(store.waiter(), send);
    if (!page.ok()) co_return page.status();
    for (ScanEntry& entry : page->entries) {
      if (!visit(entry)) co_return Status();
    }
    if (page->after.empty()) co_return Status();
    entries_of_page = page->entries.size();
    options.after = std::move(page->after);
    options.wait = {};
  }
}

// The run uses the transaction, so even a cancelled call must wait for its end.
Steps<Status> await_run(Waiter& waiter, const AsyncCall::TransactionRun& run, Transaction& transaction) {
  struct End {
    Status status;
    std::atomic<bool> has_come = false;
  };
  const auto end = std::make_shared<End>();
  std::function<void()> stop = run(
      transaction, [end, woken = waiter.shared_from_this()](const std::exception_ptr& thrown, Status status) {
        end->status = thrown ? failure_of_function(thrown) : std::move(status);
        end->has_come = true;
        woken->wake();
      });
  while (!end->has_come) {
    if (waiter.is_cancelled() && stop) std::exchange(stop, nullptr)();
    co_await waiter.until();
  }
  co_return waiter.is_cancelled() ? wait_cancelled() : end->status;
}

Steps<Status> transact_with(const AwaitedStore& store, const AsyncCall::TransactionRun& run,
                            const TransactOptions& options) {
  const TransactionSteps function = [&](Transaction& transaction) {
    return await_run(store.waiter(), run, transaction);
  };
  co_return co_await run_transaction(store, function, options);
}

Steps<Status> await_loss(Waiter& waiter, std::shared_ptr<const LockState> state) {
  const Status loss = co_await lock_loss(waiter, state, BootTime::max());
  co_return loss.ok() ? wait_cancelled() : loss;
}

}  // namespace

AsyncCall::AsyncCall(Store& store, Scheduler& scheduler)
    : store_(store), waiter_(std::make_shared<Waiter>(scheduler)) {}

AsyncCall::~AsyncCall() { waiter_->abandon(); }

void AsyncCall::cancel() { waiter_->cancel(); }

void AsyncCall::put(std::string_view key, std::string_view value, const PutOptions& options,
                    Done<Result<PutReceipt>> done) {
  const auto send = [&](auto answered) { store_.put(key, value, options, std::move(answered)); };
  waiter_->start(answer_to<PutReceipt>(*waiter_, send, &write_cancelled), std::move(done));
}

void AsyncCall::get(std::string_view key, const GetOptions& options, Done<Result<GetResult>> done) {
  const auto send = [&](auto answered) { store_.get(key, options, std::move(answered)); };
  waiter_->start(answer_to<GetResult>(*waiter_, send), std::move(done));
}

void AsyncCall::remove(std::string_view key, const PutOptions& options, Done<Result<PutReceipt>> done) {
  const auto send = [&](auto answered) { store_.remove(key, options, std::move(answered)); };
  waiter_->start(answer_to<PutReceipt>(*waiter_, send, &write_cancelled), std::move(done));
}

void AsyncCall::exists(std::string_view key, const GetOptions& options, Done<Result<bool>> done) {
  const auto send = [&](auto answered) { store_.start_exists(key, options, std::move(answered)); };
  waiter_->start(answer_to<bool>(*waiter_, send), std::move(done));
}

void AsyncCall::modify(std::string key, Store::Modifier function, ModifyOptions options,
                       Done<Result<PutReceipt>> done) {
  waiter_->start(
      catching(keeping<Result<PutReceipt>>(&read_and_modify, AwaitedStore(store_, waiter_), std::move(key),
                                           std::move(function), std::move(options))),
      std::move(done));
}

void AsyncCall::update(std::string_view key, const std::vector<Operation>& operations,
                       const UpdateOptions& options, Done<Result<UpdateResult>> done) {
  const auto send = [&](auto answered) { store_.update(key, operations, options, std::move(answered)); };
  waiter_->start(answer_to<UpdateResult>(*waiter_, send, &write_cancelled), std::move(done));
}

void AsyncCall::increment(std::string key, int64_t amount, UpdateOptions options,
                          Done<Result<int64_t>> done) {
  waiter_->start(
      keeping<Result<int64_t>>(std::mem_fn(&AwaitedStore::increment), AwaitedStore(store_, waiter_),
                               std::move(key), amount, std::move(options)),
      std::move(done));
}

void AsyncCall::atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options,
                       Done<Result<AtomicResult>> done) {
  const auto send = [&](auto answered) { store_.atomic(entries, options, std::move(answered)); };
  waiter_->start(answer_to<AtomicResult>(*waiter_, send, &write_cancelled), std::move(done));
}

void AsyncCall::get_many(std::vector<std::string> keys, GetOptions options,
                         Done<std::vector<Result<GetResult>>> done) {
  waiter_->start(keeping<std::vector<Result<GetResult>>>(&get_batch, AwaitedStore(store_, waiter_),
                                                         std::move(keys), std::move(options)),
                 std::move(done));
}

void AsyncCall::put_many(std::vector<PutEntry> entries, PutOptions options,
                         Done<std::vector<Result<PutReceipt>>> done) {
  waiter_->start(keeping<std::vector<Result<PutReceipt>>>(&put_batch, AwaitedStore(store_, waiter_),
                                                          std::move(entries), std::move(options)),
                 std::move(done));
}

void AsyncCall::scan(const ScanOptions& options, Done<Result<ScanPage>> done) {
  const auto send = [&](auto answered) { return store_.scan(options, std::move(answered)); };
  waiter_->start(answer_to<ScanPage>(*waiter_, send), std::move(done));
}

void AsyncCall::scan_all(ScanOptions options, std::function<bool(ScanEntry&)> visit, Done<Status> done) {
  waiter_->start(catching(keeping<Status>(&visit_all, AwaitedStore(store_, waiter_), std::move(options),
                                          std::move(visit))),
                 std::move(done));
}

void AsyncCall::count(const CountOptions& options, Done<Result<uint64_t>> done) {
  const auto send = [&](auto answered) { return store_.count(options, std::move(answered)); };
  waiter_->start(answer_to<uint64_t>(*waiter_, send), std::move(done));
}

void AsyncCall::watch(std::string_view key, const WatchOptions& options, Done<Result<WatchResult>> done) {
  const auto send = [&](auto answered) { return store_.watch(key, options, std::move(answered)); };
  waiter_->start(answer_to<WatchResult>(*waiter_, send), std::move(done));
}

void AsyncCall::watch_group(const GroupWatchOptions& options, Done<Result<GroupChanges>> done) {
  const auto send = [&](auto answered) { return store_.watch_group(options, std::move(answered)); };
  waiter_->start(answer_to<GroupChanges>(*waiter_, send), std::move(done));
}

void AsyncCall::mirror(const MirrorOptions& options, Done<Result<Mirror>> done) {
  const auto send = [&](auto answered) { return store_.mirror(options, std::move(answered)); };
  waiter_->start(answer_to<Mirror>(*waiter_, send), std::move(done));
}

void AsyncCall::changes(Mirror& mirror, std::chrono::milliseconds wait, Done<Result<Mirror::Keys>> done) {
  const auto send = [&](auto answered) { return mirror.changes(wait, std::move(answered)); };
  waiter_->start(answer_to<Mirror::Keys>(*waiter_, send), std::move(done));
}

void AsyncCall::transact(TransactionRun run, TransactOptions options, Done<Status> done) {
  waiter_->start(catching(keeping<Status>(&transact_with, AwaitedStore(store_, waiter_), std::move(run),
                                          std::move(options))),
                 std::move(done));
}

void AsyncCall::get_in(Transaction& transaction, std::string key, std::string bucket,
                       Done<Result<GetResult>> done) {
  waiter_->start(keeping<Result<GetResult>>(&get_in_transaction, AwaitedStore(store_, waiter_),
                                            std::ref(transaction.state_), std::move(key), std::move(bucket)),
                 std::move(done));
}

void AsyncCall::acquire(Lock& lock, std::optional<std::chrono::milliseconds> wait, AsyncCall& holder,
                        Done<Status> released, Done<Result<uint64_t>> done) {
  const std::shared_ptr<LockState>& state = lock.thread_->state();
  const Status begun =
      lock.thread_->is_inherited() ? forbidden(lock.check().message()) : begin_lock(*state, wait);
  if (!begun.ok()) {
    holder.waiter_->start(failing_with<Status>(begun), std::move(released));
    return waiter_->start(failing_with<Result<uint64_t>>(begun), std::move(done));
  }
  holder.waiter_->start(hold_lock(*holder.waiter_, state, wait), std::move(released));
  waiter_->start(lock_acquisition(*waiter_, state), std::move(done));
}

void AsyncCall::wait_lost(const Lock& lock, Done<Status> done) {
  if (lock.thread_->is_inherited())
    return waiter_->start(failing_with<Status>(lock.check()), std::move(done));
  waiter_->start(await_loss(*waiter_, lock.thread_->state()), std::move(done));
}

void AsyncCall::release(Lock& lock, Done<Status> done) {
  if (lock.thread_->is_inherited())
    return waiter_->start(failing_with<Status>(lock.check()), std::move(done));
  waiter_->start(lock_release(*waiter_, lock.thread_->state()), std::move(done));
}

void AsyncCall::leave(std::chrono::milliseconds timeout, Done<Status> done) {
  if (dynamic_cast<Db*>(&store_) == nullptr)
    return waiter_->start(failing_with<Status>(only_peer_leaves()), std::move(done));
  waiter_->start(keeping<Status>(&leave_cluster, AwaitedStore(store_, waiter_), timeout), std::move(done));
}

}  // namespace ringkv
