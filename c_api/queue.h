// The completion queue. A store's callback only saves its result and reports its tag. The result becomes a
// handle later, on the thread that calls ringkv_queue_next.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/environment/forks.h"
#include "c_api/errors.h"
#include "c_api/store_handle.h"

namespace ringkv::c_api {

// A start that runs out of memory frees its tag, although its request may still be answered. The serial
// number distinguishes that answer from the answer to a later call with the same tag.
struct CallId {
  uint64_t tag = 0;
  uint64_t serial = 0;
};

// Queues the tags of finished calls. The descriptor is readable exactly while the queue has a tag. Any thread
// may use this class.
class FinishedTags {
 public:
  FinishedTags();
  ~FinishedTags();

  int descriptor() const { return descriptor_; }
  void push(CallId call);
  std::optional<CallId> pop();

 private:
  const int descriptor_;
  std::mutex mutex_;
  std::deque<CallId> tags_;
};

// Like require_ok(), but it throws RINGKV_CLOSED or RINGKV_CANCELLED for a call that was ended in that way.
void require_answer(const Status& status, const ClosableStore* store = nullptr);

}  // namespace ringkv::c_api

struct ringkv_queue_t {
  struct Call {
    std::function<void*()> take_result;  // It throws the call's error.
    ringkv_code_t unexpected;            // as in guarded()
    uint64_t serial;
    ringkv::WaitHandle wait = {};
  };

  // `submit` passes its callback to the store. `convert` makes a new handle from a T. `store` may be null.
  template <class T, class Submit, class Convert>
  void start(uint64_t tag, const std::shared_ptr<ringkv::c_api::ClosableStore>& store, const Submit& submit,
             Convert convert, ringkv_code_t unexpected = RINGKV_INTERNAL) {
    const auto result = std::make_shared<std::optional<ringkv::Result<T>>>();
    const ringkv::c_api::CallId id{tag, ++last_serial};
    const auto done = [result, id, tags = finished](ringkv::Result<T> answer) {
      result->emplace(std::move(answer));
      tags->push(id);
    };
    auto take_result = [result, store, convert = std::move(convert)]() -> void* {
      ringkv::c_api::require_answer((*result)->status(), store.get());
      return convert(*std::move(**result));
    };
    Call& call = add(tag, {std::move(take_result), unexpected, id.serial});
    try {
      if constexpr (std::is_void_v<decltype(submit(done))>) {
        submit(done);
      } else {
        call.wait = submit(done);
      }
    } catch (...) {
      calls.erase(tag);
      throw;
    }
  }
  Call& add(uint64_t tag, Call call);

  const ringkv::ProcessMark process;
  // The callbacks share this, because they may outlive the queue.
  const std::shared_ptr<ringkv::c_api::FinishedTags> finished =
      std::make_shared<ringkv::c_api::FinishedTags>();
  std::map<uint64_t, Call> calls;
  uint64_t last_serial = 0;
};
