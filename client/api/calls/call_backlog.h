// Calls on their way from any thread to a store's loop. Every other bound is kept by the loop, and threads
// can call faster than it looks: so this one is kept by the callers (I13).
//
// A call that is refused is still answered on the loop, as callbacks expect, so refusals wait too: they stay
// few because their callers are held up. Not until there is room: a caller may hold what a callback waits
// for.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "base/requests/client_message.h"

namespace ringkv {

class CallBacklog {
 public:
  static constexpr size_t kCallsMax = 65'536;
  static constexpr size_t kBytesMax = size_t{256} << 20;

  using Done = std::function<void(ClientReply)>;
  using Serve = std::function<void(ClientRequest&&, Done&&)>;

  // It describes a call whose callback has kept the loop for at least kSlowCallback.
  struct SlowCallback {
    std::string_view operation;
    std::string bucket;
    std::string key;  // or a scan's prefix; only its first bytes
    Duration took = {};
  };
  static constexpr Duration kSlowCallback = std::chrono::milliseconds(100);
  using OnSlowCallback = std::function<void(const SlowCallback&)>;

  explicit CallBacklog(Serve serve, size_t calls_max = kCallsMax, OnSlowCallback on_slow_callback = {});

  // For a millisecond, where it is full. Before task_for(), by every thread but the loop's.
  void hold_up_caller() const;

  // Any thread. The task must be run once, on the loop: it serves the call, or answers OVERLOADED (of a
  // repeated write: UNKNOWN_OUTCOME).
  std::function<void()> task_for(ClientRequest&& request, Done&& done);

  // On the loop. Whether every call whose task has run has been answered.
  bool is_idle() const { return unanswered_ == 0; }

 private:
  bool is_full(size_t calls, size_t bytes) const { return calls >= calls_max_ || bytes >= kBytesMax; }
  void leave(size_t bytes);
  void serve_and_time(ClientRequest&& request, Done&& done);

  const Serve serve_;
  const size_t calls_max_;
  const OnSlowCallback on_slow_callback_;
  std::atomic<size_t> calls_ = 0;
  std::atomic<size_t> bytes_ = 0;
  size_t unanswered_ = 0;  // of the loop
};

}  // namespace ringkv
