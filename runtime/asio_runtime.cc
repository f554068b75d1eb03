#include "runtime/asio_runtime.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <condition_variable>
#include <ctime>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "base/check.h"
#include "runtime/asio_transport.h"
#include "runtime/brief_spin.h"
#include "runtime/threads.h"

namespace ringkv {
namespace {

namespace asio = boost::asio;
using Task = std::function<void()>;

// A turn ends after so many events even when more are ready: peers that never pause must not keep answers
// back.
constexpr size_t kEventsATurn = 512;

// Lets the threads of a runtime spin a few times after a caller has asked for that.
class Wakefulness {
 public:
  void ask() { asked_.store(kSpinsAsked, std::memory_order_relaxed); }

  void spin_until_set(const std::atomic<bool>& has_work) {
    const int asked = asked_.load(std::memory_order_relaxed);
    if (asked == 0) return;
    asked_.store(asked - 1, std::memory_order_relaxed);
    spin_until(kSpin, [&has_work] { return has_work.load(std::memory_order_relaxed); });
  }

 private:
  // The loop waits twice for one put, and the commit thread once.
  static constexpr int kSpinsAsked = 4;
  static constexpr std::chrono::microseconds kSpin{50};

  std::atomic<int> asked_ = 0;
};

// Threads with one queue.
class LaneThreads {
 public:
  void start(const std::string& name, unsigned threads, Wakefulness* wakefulness = nullptr) {
    wakefulness_ = wakefulness;
    for (unsigned i = 0; i < threads; ++i) {
      threads_.push_back(start_thread(name, [this] { work(); }));
    }
  }

  // A thread that sleeps takes it only after wake(). Both are called on the loop.
  void push(Task task) {
    CHECK(!threads_.empty());
    const std::lock_guard lock(mutex_);
    tasks_.push_back(std::move(task));
    ++unannounced_;
  }

  void wake() {
    if (unannounced_ > 0) has_tasks_.store(true, std::memory_order_relaxed);
    for (; unannounced_ > 0; --unannounced_) ready_.notify_one();
  }

  // Ends after what is queued.
  void stop() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    ready_.notify_all();
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
  }

 private:
  void work() {
    std::unique_lock lock(mutex_);
    for (;;) {
      ready_.wait(lock, [this] { return stopping_ || !tasks_.empty(); });
      if (tasks_.empty()) return;
      Task task = std::move(tasks_.front());
      tasks_.pop_front();
      has_tasks_.store(!tasks_.empty(), std::memory_order_relaxed);
      lock.unlock();
      task();
      task = nullptr;
      if (wakefulness_ != nullptr) wakefulness_->spin_until_set(has_tasks_);
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable ready_;
  std::deque<Task> tasks_;
  bool stopping_ = false;
  size_t unannounced_ = 0;
  std::atomic<bool> has_tasks_ = false;  // only a hint for a spinning thread
  Wakefulness* wakefulness_ = nullptr;
  std::vector<std::thread> threads_;
};

}  // namespace

struct AsioRuntime::Impl {
  Impl(std::string thread_name, unsigned workers)
      : name(std::move(thread_name)),
        read_workers(workers),
        // Only the loop touches sockets; others do nothing but post.
        context(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO),
        keep_running(asio::make_work_guard(context)),
        tick_timer(context),
        transport(context) {}

  void start(LoopHandler& loop_handler) {
    CHECK(!loop.joinable() && !stopped);
    handler = &loop_handler;
    transport.on_tick(now());  // it must know the time before the first connection ends
    transport.count_stalls(&now);
    lanes[static_cast<size_t>(Lane::kCommit)].start(name + "-commit", 1, &wakefulness);
    lanes[static_cast<size_t>(Lane::kRead)].start(name + "-read", read_workers);
    loop = start_thread(name, [this] { turn_until_finished(); });
  }

  void turn_until_finished() {
    ticked_at = now();
    plan_tick();
    while (!stopping || unfinished_before_stop > 0 || transport.is_ending()) {
      events = 1;
      wakefulness.spin_until_set(has_posted);
      context.run_one();
      note_work();
      while (events < kEventsATurn && context.poll_one() > 0) ++events;
      handler->on_turn_end();
      transport.flush();
      // Only now: where cores are few, a thread that is woken takes this one's, and what the turn has to send
      // would wait for its work.
      for (LaneThreads& lane : lanes) lane.wake();
      if (turn_began_at) turn_durations->add(now() - *turn_began_at);
      turn_began_at.reset();
      plan_tick();
    }
  }

  // run_one() both waits and runs the turn's first event, so the events that may take long call this first.
  void note_work() {
    if (turn_durations != nullptr && !turn_began_at) turn_began_at = now();
  }

  // Sets the timer after a tick, and sets it earlier if a turn has ended the loop's rest.
  void plan_tick() {
    if (ticks_at <= ticked_at + kLoopTick) return;
    const Time time = now();
    if (ticks_at <= time + kLoopTick) return;
    const Time due_at = transport.has_deadlines() ? Time::min() : handler->tick_due_at();
    if (const Time next = next_tick_at(ticked_at, due_at, time); next < ticks_at) {
      ticks_at = next;
      tick_timer.expires_after(next - time);
      tick_timer.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled) tick();
      });
    }
    if (ticks_at > ticked_at + kLoopTick) transport.rest_until(ticks_at);
  }

  void tick() {
    note_work();
    const Time time = now();
    transport.on_tick(time);
    handler->on_tick(time);
    ticked_at = now();
    ticks_at = Time::max();
  }

  void post(Task task) {
    bool first = false;
    {
      const std::lock_guard lock(posted_mutex);
      first = posted.empty();
      posted.push_back(std::move(task));
    }
    if (!first) return;
    asio::post(context, [this] { run_posted(); });
    has_posted.store(true, std::memory_order_relaxed);
  }

  // A turn's worth; what is left comes before anything that is posted later.
  void run_posted() {
    note_work();
    transport.end_rest();
    if (running.empty()) {
      const std::lock_guard lock(posted_mutex);
      running.swap(posted);
      has_posted.store(false, std::memory_order_relaxed);
    }
    const size_t end = std::min(running.size(), ran + kEventsATurn);
    events += end - ran;
    for (; ran < end; ++ran) std::exchange(running[ran], nullptr)();
    if (ran < running.size()) return asio::post(context, [this] { run_posted(); });
    running.clear();
    ran = 0;
  }

  void run(Lane lane, Task work, Task then) {
    const bool awaited = !stopping;
    if (awaited) ++unfinished_before_stop;
    Task finish = [this, awaited, then = std::move(then)] {
      if (awaited) --unfinished_before_stop;
      then();
    };
    lanes[static_cast<size_t>(lane)].push(
        [this, work = std::move(work), finish = std::move(finish)]() mutable {
          work();
          work = nullptr;
          post(std::move(finish));
        });
  }

  void stop() {
    CHECK(std::this_thread::get_id() != loop.get_id());
    if (!std::exchange(stopped, true) && loop.joinable()) {
      post([this] { stopping = true; });
      loop.join();
    }
    for (LaneThreads& lane : lanes) lane.stop();
  }

  // Not steady_clock, which stands while the machine is suspended: on waking, the wall's clock would seem to
  // have jumped, and be "corrected" by what the others said before.
  static Time now() {
    timespec since_boot{};
    clock_gettime(CLOCK_BOOTTIME, &since_boot);
    return Time(std::chrono::seconds(since_boot.tv_sec) +
                std::chrono::duration_cast<Duration>(std::chrono::nanoseconds(since_boot.tv_nsec)));
  }

  const std::string name;
  const unsigned read_workers;
  asio::io_context context;
  asio::executor_work_guard<asio::io_context::executor_type> keep_running;
  asio::steady_timer tick_timer;
  AsioTransport transport;
  LoopHandler* handler = nullptr;
  DurationHistogram* turn_durations = nullptr;
  std::optional<Time> turn_began_at;
  Time ticked_at;
  Time ticks_at = Time::max();  // while the timer is set

  std::mutex posted_mutex;
  std::vector<Task> posted;              // under the mutex
  std::vector<Task> running;             // of the loop
  size_t ran = 0;                        // of those
  std::atomic<bool> has_posted = false;  // only a hint for the spinning loop
  Wakefulness wakefulness;

  size_t events = 0;      // of this turn; each posted task is one
  bool stopping = false;  // of the loop
  size_t unfinished_before_stop = 0;
  std::array<LaneThreads, 2> lanes;
  std::thread loop;
  bool stopped = false;  // of whoever owns the runtime
};

AsioRuntime::AsioRuntime(std::string thread_name, unsigned read_workers)
    : impl_(std::make_unique<Impl>(std::move(thread_name), read_workers)) {}
AsioRuntime::~AsioRuntime() { stop(); }

void AsioRuntime::set_transport_handler(TransportHandler& handler) { impl_->transport.set_handler(handler); }
void AsioRuntime::set_stream_opener(StreamOpener open) {
  impl_->transport.set_stream_opener(std::move(open));
}
void AsioRuntime::set_stalls_of_dialed(Stalls stalls) { impl_->transport.set_stalls_of_dialed(stalls); }
void AsioRuntime::time_turns(DurationHistogram& durations) {
  impl_->turn_durations = &durations;
  impl_->transport.set_on_input([impl = impl_.get()] { impl->note_work(); });
}
void AsioRuntime::start(LoopHandler& handler) { impl_->start(handler); }
void AsioRuntime::stop() { impl_->stop(); }
void AsioRuntime::post(std::function<void()> task) { impl_->post(std::move(task)); }
void AsioRuntime::stay_awake_briefly() { impl_->wakefulness.ask(); }
Transport& AsioRuntime::transport() { return impl_->transport; }

Result<Address> AsioRuntime::listen(const Address& address, const Listener& listener,
                                    std::function<void(const std::string&)> warn) {
  return impl_->transport.listen(address, listener, std::move(warn));
}
void AsioRuntime::stop_listening() { impl_->transport.stop_listening(); }
uint64_t AsioRuntime::connections_refused(ListenerId listener) const {
  return impl_->transport.connections_refused(listener);
}
Address AsioRuntime::bound_address(ListenerId listener) const {
  return impl_->transport.bound_address(listener);
}

Time AsioRuntime::now() const { return Impl::now(); }

WallMicros AsioRuntime::wall_now() const {
  const auto since_1970 = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<WallMicros>(std::chrono::duration_cast<std::chrono::microseconds>(since_1970).count());
}

void AsioRuntime::run(Lane lane, std::function<void()> work, std::function<void()> then) {
  impl_->run(lane, std::move(work), std::move(then));
}

}  // namespace ringkv
