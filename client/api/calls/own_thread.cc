#include "client/api/calls/own_thread.h"

#include <deque>
#include <utility>

namespace ringkv {
namespace {

// What a thread is within call_back_in_turn(), for as long as this lives. It stays what it was, too.
struct Borrowed {
  explicit Borrowed(const Store& for_store) : store(for_store), outer(std::exchange(innermost, this)) {}
  ~Borrowed() { innermost = outer; }
  Borrowed(const Borrowed&) = delete;
  Borrowed& operator=(const Borrowed&) = delete;

  static inline thread_local Borrowed* innermost = nullptr;

  const Store& store;
  Borrowed* const outer;
  std::deque<std::function<void()>> callbacks;
};

thread_local const Store* loop_of = nullptr;

Borrowed* borrowed_for(const Store& store) {
  Borrowed* borrowed = Borrowed::innermost;
  while (borrowed != nullptr && &borrowed->store != &store) borrowed = borrowed->outer;
  return borrowed;
}

}  // namespace

void become_thread_of(const Store& store) { loop_of = &store; }

bool is_thread_of(const Store& store) { return loop_of == &store || borrowed_for(store) != nullptr; }

Status check_may_wait_for(const Store& store) {
  if (!is_thread_of(store)) return {};
  return invalid_argument(
      "a callback can't make a blocking call on its own store, because that would deadlock: use the overload "
      "that takes a callback, or call from another thread");
}

void call_back_in_turn(const Store& store, std::function<void()> callback) {
  if (Borrowed* borrowed = borrowed_for(store)) return borrowed->callbacks.push_back(std::move(callback));
  Borrowed borrowed(store);
  borrowed.callbacks.push_back(std::move(callback));
  for (; !borrowed.callbacks.empty(); borrowed.callbacks.pop_front()) borrowed.callbacks.front()();
}

}  // namespace ringkv
