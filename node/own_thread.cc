#include "node/own_thread.h"

#include <deque>
#include <utility>

namespace ringkv {
namespace {

struct Role {
  const Store* store = nullptr;
  std::deque<std::function<void()>>* callbacks = nullptr;  // within call_back_in_turn()
};

thread_local Role role;

class BorrowedThread {
 public:
  explicit BorrowedThread(Role meanwhile) : before_(std::exchange(role, meanwhile)) {}
  ~BorrowedThread() { role = before_; }
  BorrowedThread(const BorrowedThread&) = delete;
  BorrowedThread& operator=(const BorrowedThread&) = delete;

 private:
  const Role before_;
};

}  // namespace

void become_thread_of(const Store& store) { role = {.store = &store}; }

bool is_thread_of(const Store& store) { return role.store == &store; }

Status check_may_wait_for(const Store& store) {
  if (!is_thread_of(store)) return {};
  return invalid_argument(
      "a callback can't wait for its own store, which waits for the callback: make the call that takes a "
      "callback, or make it from another thread");
}

void call_back_in_turn(const Store& store, std::function<void()> callback) {
  if (is_thread_of(store) && role.callbacks != nullptr) return role.callbacks->push_back(std::move(callback));
  std::deque<std::function<void()>> callbacks = {std::move(callback)};
  const BorrowedThread borrowed({&store, &callbacks});
  for (; !callbacks.empty(); callbacks.pop_front()) callbacks.front()();
}

}  // namespace ringkv
