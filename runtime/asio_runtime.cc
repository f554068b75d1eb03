#include "runtime/asio_runtime.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/steady_timer.hpp>
#include <ctime>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "runtime/asio_context.h"
#include "runtime/asio_transport.h"
#include "runtime/brief_spin.h"
#include "runtime/brief_work_pace.h"
#include "runtime/socket_poller.h"
#include "runtime/task_inbox.h"
#include "runtime/threads.h"
#include "runtime/work_lane.h"

namespace ringkv {
namespace {

using Task = std::function<void()>;

// A turn ends after so many posted tasks even when more are ready: callers that never pause must not keep
// answers back.
constexpr size_t kTasksATurn = 512;

constexpr std::chrono::microseconds kSpin{50};

// The loop's thread takes the sockets back when no caller has come for this long.
constexpr Duration kCallersComeWithin = std::chrono::milliseconds(5);
// A caller first looks for news, such as a closed connection, if nobody has for this long.
constexpr Duration kSocketsAreFreshFor = std::chrono::microseconds(200);
// When calls overlap, the loop's thread serves them better. It then keeps the sockets for this long.
constexpr Duration kKeepSocketsFor = std::chrono::milliseconds(20);

}  // namespace

struct AsioRuntime::Impl {
  using Lock = std::unique_lock<std::mutex>;
  // The thread that runs a turn.
  enum class Runner : uint8_t { kLoop, kCaller, kWritingCaller, kCommitThread };
  struct Job {
    Task work;
    Task then;
  };

  Impl(std::string thread_name, unsigned workers) : name(std::move(thread_name)), read_workers(workers) {
    // This makes Asio open its descriptors now. A lack of them must not throw on the loop's thread.
    try {
      const boost::asio::steady_timer timer(asio.io);
    } catch (const boost::system::system_error& error) {
      throw std::system_error(error.code().value(), std::system_category(), "creating the event loop");
    }
  }

  WorkLane& lane(Lane which) { return lanes[static_cast<size_t>(which)]; }

  void start(LoopHandler& loop_handler) {
    const Lock lock(mutex);
    CHECK(!loop.joinable() && !stopped);
    handler = &loop_handler;
    transport.on_tick(now());  // it must know the time before the first connection ends
    transport.count_stalls(&now);
    ticked_at = now();
    plan_tick();
    lane(Lane::kCommit).start(name + "-commit", std::min(read_workers, 1U), [this] { stand_in_for_loop(); });
    lane(Lane::kRead).start(name + "-read", read_workers);
    loop = start_thread(name, [this] { turn_until_finished(); });
  }

  Status ensure_connector() {
    if (connector.joinable()) return {};
    try {
      connector = start_thread(name + "-connect", [this] {
        const auto keep_running = boost::asio::make_work_guard(asio.io);
        asio.io.run();
      });
    } catch (const std::system_error& error) {
      return unavailable(cat("can't start the thread that makes connections: ", error.what()));
    }
    return {};
  }

  void turn_until_finished() {
    SocketPoller::Events room;
    Lock lock(mutex);
    while (!stopping || unfinished_before_stop > 0 || transport.is_ending()) {
      if (caller_wants_sockets && !has_work() && is_idle()) leave_sockets_to_callers(lock);
      turn(lock, room, std::nullopt, Runner::kLoop);
    }
  }

  bool has_work() const { return inbox.has_tasks() || transport.has_deferred(); }

  void turn(Lock& lock, SocketPoller::Events& room, std::optional<Duration> timeout, Runner runner) {
    if (has_work()) timeout = Duration();
    // A caller keeps the lock, and runs no posted tasks. So it never runs another call's callback.
    if (runner != Runner::kCaller) lock.unlock();
    if (timeout != Duration() && stays_awake.exchange(false, std::memory_order_relaxed))
      spin_until(kSpin, [this] { return inbox.has_posted(); });
    const std::span<const SocketPoller::Event> events = inbox.wait_in_poller(room, timeout);
    if (runner != Runner::kCaller) lock.lock();
    polled_at = now();
    turn_began_at = polled_at;
    for (const SocketPoller::Event& event : events) transport.on_ready(event);
    if (runner != Runner::kCaller && inbox.has_tasks()) {
      transport.end_rest();
      inbox.run(kTasksATurn);
    }
    if (polled_at >= ticks_at) tick();
    transport.run_deferred();
    end_turn(lock, runner);
  }

  void end_turn(Lock& lock, Runner runner) {
    const Time began_at = turn_began_at;
    takes_brief_work =
        runner == Runner::kWritingCaller || (runner == Runner::kLoop && brief_pace.is_quick(began_at));
    hand_over_and_send();
    if (brief_job) do_brief_job(lock, runner);
    if (turn_durations != nullptr) turn_durations->add(now() - began_at);
    plan_tick();
  }

  void hand_over_and_send() {
    handler->on_turn_end();
    takes_brief_work = false;
    transport.flush();
    // Only now: where cores are few, a thread that is woken takes this one's, and what the turn has to send
    // would wait for its work.
    for (WorkLane& one : lanes) one.wake();
  }

  // The lock is free during the work, so that another thread can run turns if the disk hangs.
  void do_brief_job(Lock& lock, Runner runner) {
    Job job = *std::exchange(brief_job, std::nullopt);
    loop_is_working = runner == Runner::kLoop;
    ++unfinished_before_stop;
    lock.unlock();
    const Duration took = time_of(job.work);
    job.work = nullptr;
    lock.lock();
    loop_is_working = false;
    brief_pace.note(took, now());
    // Other calls may have come meanwhile, and a caller must not run their callbacks.
    const bool is_for_loop = runner == Runner::kWritingCaller && (stopping || !is_idle());
    if (is_for_loop) inbox.post([this, then = std::exchange(job.then, nullptr)] { finish(then); });
    lane(Lane::kCommit).give_back();
    if (is_for_loop) return;
    finish(job.then);
    hand_over_and_send();
  }

  static Duration time_of(const Task& work) {
    const Time began_at = now();
    work();
    return now() - began_at;
  }

  // Runs on the commit thread.
  void stand_in_for_loop() {
    SocketPoller::Events room;
    Lock lock(mutex);
    while (loop_is_working) turn(lock, room, kLoopTick, Runner::kCommitThread);
    poller.wake();  // The last turn may have taken a wake-up that was meant for the loop's thread.
  }

  // Two threads that wait for the same sockets would wake each other, so the loop's thread steps aside.
  void leave_sockets_to_callers(Lock& lock) {
    caller_wants_sockets = false;
    if (now() < keeps_sockets_until) return;
    callers_have_sockets = true;
    lock.unlock();
    bool was_posted_to = false;
    do {
      was_posted_to = inbox.wait_for_post(kCallersComeWithin);
    } while (!was_posted_to && caller_has_come.exchange(false));
    lock.lock();
    callers_have_sockets = false;
    if (was_posted_to) keeps_sockets_until = now() + kKeepSocketsFor;
  }

  bool run_on_this_thread(const Task& task, Runner runner) {
    Lock lock(mutex, std::try_to_lock);
    if (!lock || !is_idle || stopping || has_work() || !is_idle()) return false;
    if (callers_have_sockets) {
      call_with_sockets(lock, task);
    } else {
      caller_wants_sockets = runner == Runner::kCaller;
      turn_with(lock, task, runner);
    }
    if (transport.has_deferred()) inbox.post([] {});
    return true;
  }

  void turn_with(Lock& lock, const Task& task, Runner runner) {
    turn_began_at = now();
    transport.end_rest();
    task();
    end_turn(lock, runner);
  }

  // If another call is posted meanwhile, the loop's thread goes on with both.
  void call_with_sockets(Lock& lock, const Task& task) {
    SocketPoller::Events room;
    caller_has_come = true;
    if (now() - polled_at > kSocketsAreFreshFor) turn(lock, room, Duration(), Runner::kCaller);
    turn_with(lock, task, Runner::kCaller);
    while (!is_idle() && !inbox.has_tasks()) turn(lock, room, std::nullopt, Runner::kCaller);
  }

  // Sets the timer after a tick, and sets it earlier if a turn has ended the loop's rest.
  void plan_tick() {
    if (ticks_at <= ticked_at + kLoopTick) return;
    const Time time = now();
    if (ticks_at <= time + kLoopTick) return;
    const Time due_at = transport.has_deadlines() ? Time::min() : handler->tick_due_at();
    if (const Time next = next_tick_at(ticked_at, due_at, time, handler->rest_max()); next < ticks_at) {
      ticks_at = next;
      poller.set_alarm(next);
    }
    if (ticks_at > ticked_at + kLoopTick) transport.rest_until(ticks_at);
  }

  void tick() {
    const Time time = now();
    transport.on_tick(time);
    handler->on_tick(time);
    ticked_at = now();
    ticks_at = Time::max();
  }

  // Makes stop() wait for the continuation.
  Task awaited(Task then) {
    if (stopping) return then;
    ++unfinished_before_stop;
    return [this, then = std::move(then)] { finish(then); };
  }

  void finish(const Task& then) {
    --unfinished_before_stop;
    then();
  }

  void run(Lane which, Task work, Task then) {
    lane(which).push([this, work = std::move(work), next = awaited(std::move(then))]() mutable {
      work();
      work = nullptr;
      inbox.post(std::move(next));
    });
  }

  void run_brief(Task&& work, Task&& then) {
    if (takes_brief_work && !stopping && lane(Lane::kCommit).try_borrow()) {
      brief_job = {std::move(work), std::move(then)};
      return;
    }
    const auto took = std::make_shared<Duration>();
    run(
        Lane::kCommit, [took, work = std::move(work)] { *took = time_of(work); },
        [this, took, then = std::move(then)] {
          brief_pace.note(*took, now());
          then();
        });
  }

  void stop() {
    CHECK(std::this_thread::get_id() != loop.get_id());
    if (!std::exchange(stopped, true) && loop.joinable()) {
      inbox.post([this] { stopping = true; });
      loop.join();
    }
    asio.io.stop();
    if (connector.joinable()) connector.join();
    for (WorkLane& one : lanes) one.stop();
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
  SocketPoller poller;
  TaskInbox inbox{poller};
  AsioContext asio{.post = [this](Task task) { inbox.post(std::move(task)); },
                   .io = boost::asio::io_context(),
                   .ensure_running = [this] { return ensure_connector(); }};
  std::array<WorkLane, 2> lanes;
  std::atomic<bool> caller_has_come = false;  // since the loop's thread last looked
  std::atomic<bool> stays_awake = false;
  std::thread loop;
  std::thread connector;
  bool stopped = false;  // of whoever owns the runtime

  // The thread that holds this lock is "on the loop". The lock guards the handler and everything below.
  std::mutex mutex;
  AsioTransport transport{asio, poller};
  LoopHandler* handler = nullptr;
  DurationHistogram* turn_durations = nullptr;
  Time turn_began_at;
  Time polled_at;
  Time ticked_at;
  Time ticks_at = Time::max();  // while the timer is set
  bool stopping = false;
  size_t unfinished_before_stop = 0;

  bool takes_brief_work = false;
  BriefWorkPace brief_pace;
  std::optional<Job> brief_job;  // The commit lane has been borrowed for it.
  bool loop_is_working = false;  // The loop's thread does such a job.

  std::function<bool()> is_idle;
  bool caller_wants_sockets = false;
  bool callers_have_sockets = false;
  Time keeps_sockets_until;
};

AsioRuntime::AsioRuntime(std::string thread_name, unsigned read_workers)
    : impl_(std::make_unique<Impl>(std::move(thread_name), read_workers)) {}
AsioRuntime::~AsioRuntime() { stop(); }

void AsioRuntime::set_transport_handler(TransportHandler& handler) { impl_->transport.set_handler(handler); }
void AsioRuntime::set_stream_opener(StreamOpener open) {
  impl_->transport.set_stream_opener(std::move(open));
}
void AsioRuntime::set_stalls_of_dialed(Stalls stalls) { impl_->transport.set_stalls_of_dialed(stalls); }
void AsioRuntime::time_turns(DurationHistogram& durations) { impl_->turn_durations = &durations; }
void AsioRuntime::stay_awake_briefly() { impl_->stays_awake.store(true, std::memory_order_relaxed); }
void AsioRuntime::admit_callers(std::function<bool()> is_idle) { impl_->is_idle = std::move(is_idle); }
void AsioRuntime::start(LoopHandler& handler) { impl_->start(handler); }
void AsioRuntime::stop() { impl_->stop(); }
void AsioRuntime::post(std::function<void()> task) { impl_->inbox.post(std::move(task)); }
bool AsioRuntime::run_on_this_thread(const std::function<void()>& task) {
  return impl_->run_on_this_thread(task, Impl::Runner::kCaller);
}
bool AsioRuntime::write_on_this_thread(const std::function<void()>& task) {
  return impl_->run_on_this_thread(task, Impl::Runner::kWritingCaller);
}
Transport& AsioRuntime::transport() { return impl_->transport; }

Result<Address> AsioRuntime::listen(const Address& address, const Listener& listener,
                                    std::function<void(const std::string&)> warn) {
  if (Status status = impl_->ensure_connector(); !status.ok()) return status;
  return impl_->transport.listen(address, listener, std::move(warn));
}
Status AsioRuntime::listen_locally(const std::string& path, const Listener& listener,
                                   std::function<void(const std::string&)> warn) {
  if (Status status = impl_->ensure_connector(); !status.ok()) return status;
  return impl_->transport.listen_locally(path, listener, std::move(warn));
}
void AsioRuntime::set_local_socket(std::string path) { impl_->transport.set_local_socket(std::move(path)); }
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

Duration AsioRuntime::thread_time() const {
  timespec used{};
  if (clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used) != 0) return Clock::thread_time();
  return std::chrono::seconds(used.tv_sec) + Duration(used.tv_nsec / 1000);
}

void AsioRuntime::run(Lane lane, std::function<void()> work, std::function<void()> then) {
  impl_->run(lane, std::move(work), std::move(then));
}

void AsioRuntime::run_brief(std::function<void()> work, std::function<void()> then) {
  impl_->run_brief(std::move(work), std::move(then));
}

}  // namespace ringkv
