#include "runtime/asio_runtime.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/steady_timer.hpp>
#include <ctime>
#include <mutex>
#include <optional>
#include <span>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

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

constexpr std::chrono::microseconds kSpin{50};

// The loop's thread takes the sockets back when no caller has come for this long.
constexpr Duration kCallersComeWithin = std::chrono::milliseconds(5);
// A caller first looks for news, such as a closed connection, if nobody has for this long.
constexpr Duration kSocketsAreFreshFor = std::chrono::microseconds(200);
// When calls overlap, the loop's thread serves them better. It then keeps the sockets for this long.
constexpr Duration kKeepSocketsFor = std::chrono::milliseconds(20);

thread_local Time last_clock_reading;

}  // namespace

struct AsioRuntime::Impl {
  using Lock = std::unique_lock<std::mutex>;
  using Events = std::span<const SocketPoller::Event>;
  // This state names the thread that waits for the sockets and runs the turns that they cause. In any state,
  // a caller that finds the loop idle may also run one turn for its own task.
  //
  // The loop's thread enters and leaves the last two states. Callers choose between the first two.
  enum class Runner : uint8_t {
    kLoop,
    kLoopUntilIdle,  // A caller has asked for the sockets.
    kCallers,        // The loop's thread waits only for a post.
    kCommitThread,   // The loop's thread does a brief job. If that takes too long, the commit thread turns.
  };
  struct Job {
    BriefWork kind;
    Task work;
    Task then;
  };

  class LoopTurns final : public Turns {
   public:
    Position position() const override { return {number, last_clock_reading}; }
    Time now() const override { return Impl::now(); }
    void postpone(Task step) override { postponed.push_back(std::move(step)); }
    bool has_steps() const { return !postponed.empty() || !due.empty(); }

    uint64_t number = 1;
    std::vector<Task> postponed;
    std::vector<Task> due;  // These were postponed before the latest wait for events.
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

  bool has_work() const { return inbox.has_tasks() || transport.has_deferred() || turns.has_steps(); }
  void post_own(Task task) { inbox.post(TaskInbox::Origin::kRuntime, std::move(task)); }
  bool is_run_by_loop() const { return runner == Runner::kLoop || runner == Runner::kLoopUntilIdle; }

  // --- The loop's thread

  void turn_until_finished() {
    SocketPoller::Events room;
    Lock lock(mutex);
    while (!stopping || unfinished_before_stop > 0 || transport.is_ending()) {
      if (runner == Runner::kLoopUntilIdle && !has_work() && is_idle()) leave_sockets_to_callers(lock);
      CHECK(is_run_by_loop());
      const Time began_at = wait_and_serve(lock, room, std::nullopt);
      const bool may_sync = brief_pace.allows(BriefWork::kSync, began_at) && !has_work();
      if (!brief_pace.allows(BriefWork::kWrite, began_at)) {
        hand_over_and_send();
      } else if (std::optional<Job> job = hand_over_and_take_brief_job(may_sync)) {
        do_job_on_loop_thread(lock, *job);
      }
      end_turn(began_at);
    }
  }

  void do_job_on_loop_thread(Lock& lock, Job& job) {
    runner = Runner::kCommitThread;
    do_brief_work(lock, job);
    CHECK(runner == Runner::kCommitThread);
    runner = Runner::kLoop;
    // The next turn first polls the sockets, and so sees whether input has arrived during the sync.
    if (job.kind == BriefWork::kSync) return leave_brief_job_to_loop(job);
    finish_brief_job(job);
  }

  // Two threads that wait for the same sockets would wake each other, so the loop's thread steps aside.
  void leave_sockets_to_callers(Lock& lock) {
    runner = Runner::kLoop;
    if (now() < keeps_sockets_until) return;
    runner = Runner::kCallers;
    lock.unlock();
    bool was_posted_to = false;
    do {
      was_posted_to = inbox.wait_for_post(kCallersComeWithin);
    } while (!was_posted_to && caller_has_come.exchange(false));
    lock.lock();
    CHECK(runner == Runner::kCallers);
    runner = Runner::kLoop;
    if (was_posted_to) keeps_sockets_until = now() + kKeepSocketsFor;
  }

  // --- The commit thread

  void stand_in_for_loop() {
    SocketPoller::Events room;
    Lock lock(mutex);
    while (runner == Runner::kCommitThread) {
      const Time began_at = wait_and_serve(lock, room, kLoopTick);
      hand_over_and_send();
      end_turn(began_at);
    }
    poller.wake();  // The last turn may have taken a wake-up that was meant for the loop's thread.
  }

  // --- A caller's thread. It runs no posted tasks, so it never runs another call's callback.

  enum class Call : uint8_t { kAwaitsSockets, kWrites };

  bool run_on_this_thread(const Task& task, Call call) {
    Lock lock(mutex, std::try_to_lock);
    if (!lock || !is_idle || stopping || has_work() || !is_idle()) return false;
    if (runner == Runner::kCallers) {
      call_with_sockets(task);
    } else if (call == Call::kWrites) {
      if (is_run_by_loop()) runner = Runner::kLoop;
      turn_with_write(lock, task);
    } else {
      if (is_run_by_loop()) runner = Runner::kLoopUntilIdle;
      turn_with(task);
    }
    if (transport.has_deferred() || turns.has_steps()) post_own([] {});
    return true;
  }

  void turn_with(const Task& task) {
    const Time began_at = begin_turn_with(task);
    hand_over_and_send();
    end_turn(began_at);
  }

  void turn_with_write(Lock& lock, const Task& task) {
    const Time began_at = begin_turn_with(task);
    if (std::optional<Job> job = hand_over_and_take_brief_job(/*may_sync=*/true)) {
      do_brief_work(lock, *job);
      const bool have_other_calls_come = stopping || !is_idle();
      if (have_other_calls_come) {
        leave_brief_job_to_loop(*job);
      } else {
        finish_brief_job(*job);
      }
    }
    end_turn(began_at);
  }

  // If another call is posted meanwhile, the loop's thread goes on with both.
  void call_with_sockets(const Task& task) {
    SocketPoller::Events room;
    caller_has_come = true;
    if (now() - polled_at > kSocketsAreFreshFor) turn_for_sockets(room, Duration());
    turn_with(task);
    while (!is_idle() && !inbox.has_tasks()) turn_for_sockets(room, std::nullopt);
  }

  // The caller keeps the lock while it waits.
  void turn_for_sockets(SocketPoller::Events& room, std::optional<Duration> timeout) {
    const Time began_at = begin_turn_with(wait_for_events(room, has_work() ? Duration() : timeout));
    run_due_work(began_at);
    hand_over_and_send();
    end_turn(began_at);
  }

  // --- The parts of a turn, for any thread

  // Waits without the lock, and then runs all that is ready. Returns the time at which the turn began.
  Time wait_and_serve(Lock& lock, SocketPoller::Events& room, std::optional<Duration> timeout) {
    if (!turns.due.empty()) return resume_postponed_work();
    if (has_work()) timeout = Duration();
    lock.unlock();
    const Events events = wait_for_events(room, timeout);
    lock.lock();
    turns.due.swap(turns.postponed);
    const Time began_at = begin_turn_with(events);
    if (inbox.has_tasks()) {
      transport.end_rest();
      inbox.run();
    }
    run_due_work(began_at);
    return began_at;
  }

  // This is a turn of its own, so that the answers of the turn before don't wait for it.
  Time resume_postponed_work() {
    return begin_turn_with([this] {
      for (const Task& step : std::exchange(turns.due, {})) step();
      transport.run_deferred();
    });
  }

  Events wait_for_events(SocketPoller::Events& room, std::optional<Duration> timeout) {
    if (timeout != Duration() && stays_awake.exchange(false, std::memory_order_relaxed))
      spin_until(kSpin, [this] { return inbox.has_posted(); });
    return inbox.wait_in_poller(room, timeout);
  }

  Time begin_turn_with(Events events) {
    ++turns.number;
    polled_at = now();
    if (!events.empty()) note_arrival();
    for (const SocketPoller::Event& event : events) transport.on_ready(event);
    return polled_at;
  }

  Time begin_turn_with(const Task& task) {
    ++turns.number;
    const Time began_at = now();
    transport.end_rest();
    task();
    return began_at;
  }

  void run_due_work(Time time) {
    if (time >= ticks_at) tick();
    transport.run_deferred();
  }

  void hand_over_and_send() {
    handler->on_turn_end();
    send();
  }

  void send() {
    transport.flush();
    // Only now: where cores are few, a thread that is woken takes this one's, and what the turn has to send
    // would wait for its work.
    for (WorkLane& one : lanes) one.wake();
  }

  void end_turn(Time began_at) {
    if (turn_durations != nullptr) turn_durations->add(now() - began_at);
    plan_tick();
  }

  // --- Brief jobs. The thread that takes one has borrowed the commit lane.

  std::optional<Job> hand_over_and_take_brief_job(bool may_sync) {
    std::optional<Job> job;
    takes_sync = may_sync;
    place_for_brief_job = &job;
    handler->on_turn_end();
    place_for_brief_job = nullptr;
    send();
    return job;
  }

  // The lock is free during the work, so that another thread can run turns if the disk hangs.
  void do_brief_work(Lock& lock, Job& job) {
    ++unfinished_before_stop;
    lock.unlock();
    const Duration took = time_of(job.work);
    job.work = nullptr;
    lock.lock();
    brief_pace.note(job.kind, took, now());
  }

  void finish_brief_job(const Job& job) {
    lane(Lane::kCommit).give_back();
    finish(job.then);
    hand_over_and_send();
  }

  // The post comes first, so that the continuations keep the order of the lane.
  void leave_brief_job_to_loop(Job& job) {
    post_own([this, then = std::exchange(job.then, nullptr)] { finish(then); });
    lane(Lane::kCommit).give_back();
  }

  void note_arrival() { has_arrival.store(true, std::memory_order_relaxed); }

  // Makes the continuation of a sync report whether anything has arrived since this call.
  Task watching_arrivals(Task then) {
    has_arrival.store(false, std::memory_order_relaxed);
    return [this, then = std::move(then)] {
      if (has_arrival.load(std::memory_order_relaxed)) brief_pace.note_arrival_during_sync(now());
      then();
    };
  }

  static Duration time_of(const Task& work) {
    const Time began_at = now();
    work();
    return now() - began_at;
  }

  // --- Ticks, lanes and the end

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
      post_own(std::move(next));
    });
  }

  void run_brief(BriefWork kind, Task&& work, Task&& then) {
    if (kind == BriefWork::kSync) then = watching_arrivals(std::move(then));
    const bool is_wanted = place_for_brief_job != nullptr && (kind == BriefWork::kWrite || takes_sync);
    if (is_wanted && !stopping && lane(Lane::kCommit).try_borrow()) {
      *place_for_brief_job = {kind, std::move(work), std::move(then)};
      return;
    }
    const auto took = std::make_shared<Duration>();
    run(
        Lane::kCommit, [took, work = std::move(work)] { *took = time_of(work); },
        [this, kind, took, then = std::move(then)] {
          brief_pace.note(kind, *took, now());
          then();
        });
  }

  void stop() {
    CHECK(std::this_thread::get_id() != loop.get_id());
    if (!std::exchange(stopped, true) && loop.joinable()) {
      inbox.post(TaskInbox::Origin::kProgram, [this] { stopping = true; });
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
    const Time time(std::chrono::seconds(since_boot.tv_sec) +
                    std::chrono::duration_cast<Duration>(std::chrono::nanoseconds(since_boot.tv_nsec)));
    last_clock_reading = time;
    return time;
  }

  const std::string name;
  const unsigned read_workers;
  SocketPoller poller;
  LoopTurns turns;  // It needs the loop's lock.
  TaskInbox inbox{poller, turns};
  AsioContext asio{.post = [this](Task task) { post_own(std::move(task)); },
                   .io = boost::asio::io_context(),
                   .ensure_running = [this] { return ensure_connector(); }};
  std::array<WorkLane, 2> lanes;
  std::atomic<bool> caller_has_come = false;  // since the loop's thread last looked
  std::atomic<bool> stays_awake = false;
  std::atomic<bool> has_arrival = false;  // a program's post or a socket's event, since the last sync began
  std::thread loop;
  std::thread connector;
  bool stopped = false;  // of whoever owns the runtime

  // The thread that holds this lock is "on the loop". The lock guards the handler and everything below.
  std::mutex mutex;
  AsioTransport transport{asio, poller};
  LoopHandler* handler = nullptr;
  DurationHistogram* turn_durations = nullptr;
  Time polled_at;
  Time ticked_at;
  Time ticks_at = Time::max();  // while the timer is set
  bool stopping = false;
  size_t unfinished_before_stop = 0;

  Runner runner = Runner::kLoop;
  std::function<bool()> is_idle;
  Time keeps_sockets_until;
  BriefWorkPace brief_pace;
  std::optional<Job>* place_for_brief_job = nullptr;  // during an on_turn_end() whose thread takes one
  bool takes_sync = false;                            // That thread would also take a sync.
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
void AsioRuntime::post(std::function<void()> task) {
  impl_->note_arrival();
  impl_->inbox.post(TaskInbox::Origin::kProgram, std::move(task));
}
bool AsioRuntime::run_on_this_thread(const std::function<void()>& task) {
  return impl_->run_on_this_thread(task, Impl::Call::kAwaitsSockets);
}
bool AsioRuntime::write_on_this_thread(const std::function<void()>& task) {
  return impl_->run_on_this_thread(task, Impl::Call::kWrites);
}
Transport& AsioRuntime::transport() { return impl_->transport; }
Turns& AsioRuntime::turns() { return impl_->turns; }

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

// A reading is a system call, so it is used again for a short while.
Duration AsioRuntime::thread_time() const {
  constexpr Duration kReusedFor = std::chrono::microseconds(100);
  thread_local Time reused_until = Time::min();
  thread_local Duration reading{};
  const Time time = now();
  if (time < reused_until) return reading;
  timespec used{};
  if (clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used) != 0) return Clock::thread_time();
  reused_until = time + kReusedFor;
  reading = std::chrono::seconds(used.tv_sec) + Duration(used.tv_nsec / 1000);
  return reading;
}

void AsioRuntime::run(Lane lane, std::function<void()> work, std::function<void()> then) {
  impl_->run(lane, std::move(work), std::move(then));
}

void AsioRuntime::run_brief(BriefWork kind, std::function<void()> work, std::function<void()> then) {
  impl_->run_brief(kind, std::move(work), std::move(then));
}

}  // namespace ringkv
