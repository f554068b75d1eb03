// The calls of a store as asynchronous operations of Boost.Asio (docs/embedding.md#asio). No other header of
// ringkv needs Boost.
//
//   const ringkv::AsioStore sessions = ringkv::AsioStore(io.get_executor(), *db).bucket("sessions");
//   const ringkv::Result<ringkv::GetResult> got = co_await sessions.get("ada");
//
// Each call takes the arguments of the blocking call in ringkv/store.h, and then a completion token. The
// default is use_awaitable. The handler gets what the blocking call returns, and runs on its own executor, or
// else on that of the AsioStore. So do the functions that a call takes. If one of those throws, the call
// fails with INVALID_ARGUMENT. No call waits on a thread, but each pauses it for 1 ms while the store's queue
// is full. On a pool of threads, call run_alone, transact and anything that you cancel from a strand.
//
// A cancelled call ends with StatusReason::kWaitCancelled. The code is UNKNOWN_OUTCOME if a write has been
// sent, and otherwise UNAVAILABLE. Only a terminal cancellation ends a write.
//
// The store must stay alive while the executor runs calls. The execution context may end while some are under
// way.
#pragma once

// It checks the version of Boost.
#include "ringkv/asio_operation.h"
// These need the includes above.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/experimental/parallel_group.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "ringkv/bucket.h"
#include "ringkv/db.h"

#pragma GCC visibility push(default)
namespace ringkv {

// This is Transaction for the function of AsioStore::transact. It is valid until that function has ended.
class AsioTransaction {
 public:
  AsioTransaction(asio_detail::Place place, Transaction& transaction)
      : place_(std::move(place)), transaction_(transaction) {}

  template <class Token = boost::asio::use_awaitable_t<>>
  auto get(std::string_view key, std::string_view bucket = {}, Token&& token = {}) {
    return asio_detail::initiate_call<Result<GetResult>>(
        place_, asio_detail::kCancelsRead, std::forward<Token>(token), &AsyncCall::get_in,
        std::ref(transaction_), std::string(key), std::string(bucket));
  }
  void put(std::string_view key, std::string_view value, const EntryOptions& options = {}) {
    transaction_.put(key, value, options);
  }
  void remove(std::string_view key, const EntryOptions& options = {}) { transaction_.remove(key, options); }
  void update(std::string_view key, const std::vector<Operation>& operations,
              const EntryOptions& options = {}) {
    transaction_.update(key, operations, options);
  }

 private:
  const asio_detail::Place place_;
  Transaction& transaction_;
};

// A handle that is cheap to copy. Any thread may use it, and a call doesn't need it once it has been made.
class AsioStore {
  using Awaited = boost::asio::use_awaitable_t<>;

  // The calls below need the types that these return, so they come first.
  template <class T, class Token, class... Arguments>
  auto read(Token&& token, Arguments... arguments) const {
    return asio_detail::initiate_call<T>(place_, asio_detail::kCancelsRead, std::forward<Token>(token),
                                         std::move(arguments)...);
  }
  template <class T, class Token, class... Arguments>
  auto write(Token&& token, Arguments... arguments) const {
    return asio_detail::initiate_call<T>(place_, asio_detail::kCancelsWrite, std::forward<Token>(token),
                                         std::move(arguments)...);
  }
  template <class Options>
  Options named(Options options) const {
    return bucket_.named(std::move(options));
  }

 public:
  AsioStore(const boost::asio::any_io_executor& executor, Store& store)
      : place_{&store, executor,
               &boost::asio::use_service<asio_detail::Operations>(
                   boost::asio::query(executor, boost::asio::execution::context))},
        bucket_(store, "") {}

  const boost::asio::any_io_executor& get_executor() const { return place_.executor; }

  // Returns a handle whose calls go to this bucket, unless their options name another.
  AsioStore bucket(std::string name) const {
    AsioStore handle = *this;
    handle.bucket_ = place_.store->bucket(std::move(name));
    return handle;
  }
  const std::string& name() const { return bucket_.name(); }

  // ---- Single keys

  template <class Token = Awaited>
  auto put(std::string_view key, std::string_view value, PutOptions options = {}, Token&& token = {}) const {
    return write<Result<PutReceipt>>(std::forward<Token>(token), &AsyncCall::put, std::string(key),
                                     std::string(value), named(std::move(options)));
  }
  template <class Token = Awaited>
  auto get(std::string_view key, GetOptions options = {}, Token&& token = {}) const {
    return read<Result<GetResult>>(std::forward<Token>(token), &AsyncCall::get, std::string(key),
                                   named(std::move(options)));
  }
  template <class Token = Awaited>
  auto remove(std::string_view key, PutOptions options = {}, Token&& token = {}) const {
    return write<Result<PutReceipt>>(std::forward<Token>(token), &AsyncCall::remove, std::string(key),
                                     named(std::move(options)));
  }
  template <class Token = Awaited>
  auto exists(std::string_view key, GetOptions options = {}, Token&& token = {}) const {
    return read<Result<bool>>(std::forward<Token>(token), &AsyncCall::exists, std::string(key),
                              named(std::move(options)));
  }
  template <class Token = Awaited>
  auto update(std::string_view key, std::vector<Operation> operations, UpdateOptions options = {},
              Token&& token = {}) const {
    return write<Result<UpdateResult>>(std::forward<Token>(token), &AsyncCall::update, std::string(key),
                                       std::move(operations), named(std::move(options)));
  }
  template <class Token = Awaited>
  auto increment(std::string_view key, int64_t amount = 1, UpdateOptions options = {},
                 Token&& token = {}) const {
    return write<Result<int64_t>>(std::forward<Token>(token), &AsyncCall::increment, std::string(key), amount,
                                  named(std::move(options)));
  }
  template <class Token = Awaited>
  auto atomic(std::vector<AtomicEntry> entries, AtomicOptions options = {}, Token&& token = {}) const {
    return write<Result<AtomicResult>>(std::forward<Token>(token), &AsyncCall::atomic,
                                       static_cast<std::vector<AtomicEntry>>(std::move(entries)),
                                       named(std::move(options)));
  }
  template <class Function, class Token = Awaited>
  auto modify(std::string_view key, Function&& function, ModifyOptions options = {},
              Token&& token = {}) const {
    return write<Result<PutReceipt>>(std::forward<Token>(token), &AsyncCall::modify, std::string(key),
                                     Store::Modifier(std::forward<Function>(function)),
                                     named(std::move(options)));
  }

  // `function` is a coroutine that takes an AsioTransaction& and returns awaitable<Status>.
  template <class Function, class Token = Awaited>
  auto transact(Function&& function, TransactOptions options = {}, Token&& token = {}) const {
    const auto start = [](auto& operation, auto kept, TransactOptions complete) {
      operation.call().transact(runs_of(operation, std::move(kept)), std::move(complete),
                                operation.completion());
    };
    return asio_detail::initiate<Status>(place_, asio_detail::kCancelsWrite, std::forward<Token>(token),
                                         start, std::forward<Function>(function), named(std::move(options)));
  }

  // ---- Many keys

  template <class Token = Awaited>
  auto get_many(std::vector<std::string> keys, GetOptions options = {}, Token&& token = {}) const {
    return read<std::vector<Result<GetResult>>>(std::forward<Token>(token), &AsyncCall::get_many,
                                                std::move(keys), named(std::move(options)));
  }
  template <class Token = Awaited>
  auto put_many(std::vector<PutEntry> entries, PutOptions options = {}, Token&& token = {}) const {
    return write<std::vector<Result<PutReceipt>>>(std::forward<Token>(token), &AsyncCall::put_many,
                                                  std::move(entries), named(std::move(options)));
  }
  template <class Token = Awaited>
  auto scan(ScanOptions options = {}, Token&& token = {}) const {
    return read<Result<ScanPage>>(std::forward<Token>(token), &AsyncCall::scan, named(std::move(options)));
  }
  template <class Token = Awaited>
  auto count(CountOptions options = {}, Token&& token = {}) const {
    return read<Result<uint64_t>>(std::forward<Token>(token), &AsyncCall::count, named(std::move(options)));
  }
  // Calls `visit` with each ScanEntry& of all pages, until it returns false. The handler gets a Status.
  template <class Function, class Token = Awaited>
  auto scan_all(Function&& visit, ScanOptions options = {}, Token&& token = {}) const {
    return write<Status>(std::forward<Token>(token), &AsyncCall::scan_all, named(std::move(options)),
                         std::function<bool(ScanEntry&)>(std::forward<Function>(visit)));
  }

  // ---- Waiting for changes

  template <class Token = Awaited>
  auto watch(std::string_view key, WatchOptions options = {}, Token&& token = {}) const {
    return read<Result<WatchResult>>(std::forward<Token>(token), &AsyncCall::watch, std::string(key),
                                     named(std::move(options)));
  }
  template <class Token = Awaited>
  auto watch_group(GroupWatchOptions options, Token&& token = {}) const {
    return read<Result<GroupChanges>>(std::forward<Token>(token), &AsyncCall::watch_group,
                                      named(std::move(options)));
  }
  template <class Token = Awaited>
  auto mirror(MirrorOptions options, Token&& token = {}) const {
    return read<Result<Mirror>>(std::forward<Token>(token), &AsyncCall::mirror, named(std::move(options)));
  }
  template <class Token = Awaited>
  auto changes(Mirror& mirror, std::chrono::milliseconds wait = kWaitDefault, Token&& token = {}) const {
    return write<Result<Mirror::Keys>>(std::forward<Token>(token), &AsyncCall::changes, std::ref(mirror),
                                       wait);
  }

  // ---- Locks (ringkv/lock.h). A lock that is acquired here has no thread, and keeps the executor busy until
  // it is released or destroyed.

  // Returns a lock that is not acquired yet.
  Lock lock(std::string name, const LockOptions& options = {}) const {
    return bucket_.lock(std::move(name), options);
  }

  // A cancellation releases the lock.
  template <class Token = Awaited>
  auto acquire(Lock& lock, std::optional<std::chrono::milliseconds> wait = std::nullopt,
               Token&& token = {}) const {
    const auto start = [&lock, wait](auto& operation) {
      auto ignore = boost::asio::bind_executor(operation.executor(), [](const Status&) {});
      const auto holder = asio_detail::Operation<Status, decltype(ignore)>::begin(
          operation.place(), std::move(ignore), boost::asio::cancellation_type::none);
      operation.call().acquire(lock, wait, holder->call(), holder->completion(), operation.completion());
    };
    return asio_detail::initiate<Result<uint64_t>>(place_, asio_detail::kCancelsWrite,
                                                   std::forward<Token>(token), start);
  }
  // The handler gets the result of Lock::check as soon as the lock is not held.
  template <class Token = Awaited>
  auto wait_lost(const Lock& lock, Token&& token = {}) const {
    return read<Status>(std::forward<Token>(token), &AsyncCall::wait_lost, std::cref(lock));
  }
  template <class Token = Awaited>
  auto release(Lock& lock, Token&& token = {}) const {
    return write<Status>(std::forward<Token>(token), &AsyncCall::release, std::ref(lock));
  }

  // Of all processes that call this with one name, only the holder of that lock runs its job. `job` is a
  // coroutine that takes the fencing token and returns awaitable<void>. If the lock is lost, the job is
  // cancelled, and it runs again when this process has the lock again.
  //
  // The call ends when the job has returned or thrown, when it is cancelled, or when the lock can never be
  // acquired. It has then released the lock. The job's exception passes through.
  template <class Job>
  boost::asio::awaitable<Status> run_alone(std::string_view name, Job&& job, LockOptions options = {}) const {
    return run_while_held(*this, std::string(name), std::forward<Job>(job), named(std::move(options)));
  }

  // ---- The peer

  // This is Db::leave, so the store must be a Db.
  template <class Token = Awaited>
  auto leave(std::chrono::milliseconds timeout = kLeaveTimeoutDefault, Token&& token = {}) const {
    return write<Status>(std::forward<Token>(token), &AsyncCall::leave, timeout);
  }

 private:
  template <class Function>
  static boost::asio::awaitable<Status> run_once(std::shared_ptr<Function> function, asio_detail::Place place,
                                                 Transaction& transaction) {
    AsioTransaction calls(std::move(place), transaction);
    co_return co_await (*function)(calls);
  }

  template <class Operation, class Function>
  static AsyncCall::TransactionRun runs_of(const Operation& operation, Function function) {
    asio_detail::Place place = operation.place();
    if constexpr (std::is_convertible_v<typename Operation::Executor, boost::asio::any_io_executor>)
      place.executor = operation.executor();
    return [place, kept = std::make_shared<Function>(std::move(function))](Transaction& transaction,
                                                                           const auto& ended) {
      const auto signal = std::make_shared<boost::asio::cancellation_signal>();
      const auto on_end = [signal, ended](const std::exception_ptr& thrown, Status status) {
        ended(thrown, std::move(status));
      };
      boost::asio::co_spawn(place.executor, run_once(kept, place, transaction),
                            boost::asio::bind_cancellation_slot(signal->slot(), on_end));
      return std::function<void()>([signal] { signal->emit(boost::asio::cancellation_type::terminal); });
    };
  }

  // Returns true if the job has ended by itself, and false if it has been cancelled.
  template <class Job>
  static boost::asio::awaitable<bool> run_until_lost(const AsioStore& store, const Lock& lock, Job& job,
                                                     std::exception_ptr& thrown) {
    namespace asio = boost::asio;
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    auto both = asio::experimental::make_parallel_group(
        asio::co_spawn(executor, job(lock.token()), asio::deferred), store.wait_lost(lock, asio::deferred));
    const auto ends =
        co_await std::move(both).async_wait(asio::experimental::wait_for_one(), asio::use_awaitable);
    const bool has_job_ended_first = std::get<0>(ends)[0] == 0;
    if (has_job_ended_first) thrown = std::get<1>(ends);
    co_return has_job_ended_first;
  }

  template <class Job>
  static boost::asio::awaitable<Status> run_while_held(AsioStore store, std::string name, Job job,
                                                       LockOptions options) {
    namespace asio = boost::asio;
    const asio::cancellation_state cancellation = co_await asio::this_coro::cancellation_state;
    const auto is_cancelled = [&cancellation] {
      return cancellation.cancelled() != asio::cancellation_type::none;
    };
    while (!is_cancelled()) {
      Lock lock = store.lock(name, options);
      std::exception_ptr thrown;
      bool has_ended = false;
      const Result<uint64_t> token = co_await store.acquire(lock);
      if (token.ok() && !is_cancelled()) has_ended = co_await run_until_lost(store, lock, job, thrown);

      // The lock must be given back after a cancellation too.
      const bool throws = co_await asio::this_coro::throw_if_cancelled();
      co_await asio::this_coro::throw_if_cancelled(false);
      (void)co_await store.release(lock);
      co_await asio::this_coro::throw_if_cancelled(throws);

      if (is_cancelled()) break;
      if (thrown) std::rethrow_exception(thrown);
      if (has_ended) co_return Status();
      if (!token.ok() && token.status().code() != StatusCode::kUnknownOutcome) co_return token.status();
    }
    co_return unavailable("the job was cancelled").with_reason(StatusReason::kWaitCancelled);
  }

  asio_detail::Place place_;
  Bucket bucket_;
};

}  // namespace ringkv
#pragma GCC visibility pop
