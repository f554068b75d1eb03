// A store as the steps of one call see it. If their Waiter blocks, each request is the store's blocking call,
// which may take a shortcut. Otherwise it is the call with a callback, and a cancellation ends the wait for
// it.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "base/requests/wait_rules.h"
#include "client/api/calls/steps.h"
#include "client/api/calls/waiter.h"
#include "ringkv/atomic.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

// Returns the result of a write whose answer nobody awaits any more.
Status write_cancelled();

// Calls `send` with a callback, and waits until that is called. `send` may return a WaitHandle. After a
// cancellation the result is that of `cancelled`, unless nothing was sent.
template <class T, class Send>
Steps<Result<T>> answer_to(Waiter& waiter, Send send, Status (*cancelled)() = &wait_cancelled) {
  struct Answer {
    std::optional<Result<T>> result;
    std::atomic<bool> has_come = false;
  };
  if (waiter.is_cancelled()) co_return wait_cancelled();
  const auto answer = std::make_shared<Answer>();
  Store::Callback<T> callback = [answer, woken = waiter.shared_from_this()](Result<T> result) {
    answer->result.emplace(std::move(result));
    answer->has_come = true;
    woken->wake();
  };
  WaitHandle request;
  if constexpr (std::is_void_v<decltype(send(callback))>) {
    send(std::move(callback));
  } else {
    request = send(std::move(callback));
  }
  // The first wait also moves the next step to the scheduler if the answer is there already.
  do {
    co_await waiter.until();
  } while (!answer->has_come && !waiter.is_cancelled());
  if (answer->has_come && answer->result) co_return *std::move(answer->result);
  request.cancel();
  co_return cancelled();
}

class AwaitedStore {
 public:
  explicit AwaitedStore(Store& store, std::shared_ptr<Waiter> waiter = std::make_shared<Waiter>())
      : store_(store), waiter_(std::move(waiter)) {}

  Store& store() const { return store_; }
  Waiter& waiter() const { return *waiter_; }

  Steps<Result<GetResult>> get(std::string_view key, const GetOptions& options) const;
  Steps<Result<PutReceipt>> put(std::string_view key, std::string_view value,
                                const PutOptions& options) const;
  Steps<Result<PutReceipt>> remove(std::string_view key, const PutOptions& options) const;
  Steps<Result<UpdateResult>> update(std::string_view key, const std::vector<Operation>& operations,
                                     const UpdateOptions& options) const;
  Steps<Result<AtomicResult>> atomic(const std::vector<AtomicEntry>& entries,
                                     const AtomicOptions& options) const;
  Steps<Result<int64_t>> increment(std::string_view key, int64_t amount, UpdateOptions options) const;
  Steps<Result<ClientReply>> ask(const ClientRequest& request) const;

 private:
  Store& store_;
  std::shared_ptr<Waiter> waiter_;
};

}  // namespace ringkv
