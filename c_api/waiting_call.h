// Runs a watch, a count or a waiting scan on the caller's thread, in a way that another thread can end.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

#include "c_api/cancellation.h"
#include "c_api/errors.h"
#include "c_api/store_handle.h"
#include "ringkv/store.h"

namespace ringkv::c_api {

// `start` gets the store and a callback, and returns the WaitHandle of its request. This function throws
// RINGKV_CLOSED or RINGKV_CANCELLED as soon as the store is closed or `by_caller` is cancelled.
template <class T, class Start>
T run_waiting_call(ClosableStore& closable, Cancellation& by_caller, const Start& start) {
  // The callback shares this state, because it still runs after a cancelled call has returned.
  struct Call : Wakeup {
    std::optional<Result<T>> result;
    std::atomic<bool> has_result = false;
  };
  const auto call = std::make_shared<Call>();
  const Cancellation::Subscription on_close(closable.closing(), call);
  const Cancellation::Subscription on_cancel(by_caller, call);
  const auto end_if_unwanted = [&] {
    closable.require_open();
    if (by_caller.is_cancelled()) refuse_cancelled_wait();
  };
  end_if_unwanted();

  const std::shared_ptr<Store> store = closable.borrow();
  WaitHandle request = start(*store, Store::Callback<T>([call](Result<T> result) {
    call->result.emplace(std::move(result));
    call->has_result = true;
    call->wake();
  }));
  call->sleep();
  if (!call->has_result) {
    request.cancel();
    closable.require_open();
    refuse_cancelled_wait();
  }
  if (!call->result->ok()) end_if_unwanted();
  return value_of(*std::move(call->result));
}

}  // namespace ringkv::c_api
