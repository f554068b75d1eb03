#include "tools/ringlab/closed_loop.h"

#include <condition_variable>
#include <mutex>

namespace ringkv::ringlab {
namespace {

class ClosedLoop {
 public:
  ClosedLoop(const LoopSettings& settings, const SendRequest& send, LoopFigures& figures)
      : send_(send),
        from_(Clock::now() + settings.warm_up),
        until_(from_ + settings.duration),
        figures_(figures),
        in_flight_(settings.in_flight) {}

  void send_one() {
    send_([this, begun = Clock::now()](const Status& status) {
      if (goes_on_after(begun, status)) send_one();
    });
  }

  Status wait() {
    std::unique_lock lock(mutex_);
    ended_.wait(lock, [this] { return in_flight_ == 0; });
    return failure_;
  }

 private:
  using Clock = std::chrono::steady_clock;

  bool goes_on_after(Clock::time_point begun, const Status& status) {
    const Clock::time_point now = Clock::now();
    const std::lock_guard lock(mutex_);
    if (failure_.ok()) failure_ = status;
    if (now >= from_)
      figures_.latency_us.add(static_cast<uint64_t>((now - begun) / std::chrono::microseconds(1)));
    if (now >= from_ && now < until_) ++figures_.answered;
    if (now < until_ && failure_.ok()) return true;
    if (--in_flight_ == 0) ended_.notify_one();
    return false;
  }

  const SendRequest& send_;
  const Clock::time_point from_;
  const Clock::time_point until_;
  std::mutex mutex_;  // guards all below
  std::condition_variable ended_;
  LoopFigures& figures_;
  uint32_t in_flight_;
  Status failure_;
};

}  // namespace

Status run_closed_loop(const LoopSettings& settings, const SendRequest& send, LoopFigures& figures) {
  ClosedLoop loop(settings, send, figures);
  for (uint32_t i = 0; i < settings.in_flight; ++i) loop.send_one();
  return loop.wait();
}

}  // namespace ringkv::ringlab
