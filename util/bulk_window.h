// Keeps many requests to a store in flight, for all bulk work. It owns the bounds, the order on a key and the
// retries. Its user says how a job sends its request, and what an answer means.
//
// A job has one request in flight at a time. It counts against the limits until it is done, also while it
// pauses or waits for its key, so the limits also bound the user's memory.
//
// OVERLOADED halves the number of keys that may be in flight, and other answers raise it again. The patience
// with OVERLOADED belongs to the whole window: it runs only while the store gives no other answer.
//
// One thread makes all calls, and the window works only during them. The store's callbacks just hand their
// answers over, so they may outlive the window.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "ringkv/status.h"
#include "util/answer_queue.h"
#include "util/request_retry.h"

namespace ringkv {

// A job that exceeds a limit by itself is sent alone.
struct BulkLimits {
  uint64_t keys_max = 256;
  uint64_t bytes_max = uint64_t{8} << 20;
};

struct BulkWeight {
  uint64_t keys = 1;
  uint64_t bytes = 0;
};

// The window's user returns this for each answer, to say how the job goes on.
enum class BulkStep : uint8_t {
  kDone,
  kRepeat,    // It is sent again after a pause.
  kContinue,  // It is sent again without a pause, and this request has its own retries.
};

// A request is answered with a Result<Value>. Tests replace the queue, which also supplies the clock.
template <class Job, class Value, template <class> class Queue = AnswerQueue>
class BulkWindow {
 public:
  using TimePoint = RequestRetry::TimePoint;
  // It must be called exactly once. Any thread may do that, also before Send has returned.
  using Reply = std::function<void(Result<Value>)>;
  using Send = std::function<void(Job& job, Reply reply)>;
  // `may_repeat` says that the answer is a temporary failure, and that the rule allows another try. A job
  // that repeats without it must bound its tries itself.
  using OnAnswer = std::function<BulkStep(Job& job, Result<Value> answer, bool may_repeat)>;

  BulkWindow(const BulkLimits& limits, const RetryRule& rule, Send send, OnAnswer on_answer)
      : rule_(rule), send_(std::move(send)), on_answer_(std::move(on_answer)), limits_(limits) {}

  // These two never send or wait, so OnAnswer may call them. Any other caller of add() then calls
  // wait_for_room(). Jobs with the same `order_key` run one after another, in the order of these calls.
  void add(Job job, BulkWeight weight, std::optional<std::string> order_key = std::nullopt);
  void set_keys_max(uint64_t keys_max) { limits_.keys_max = keys_max; }

  // These send requests and handle answers. Send and OnAnswer must not call them.
  void wait_for_room() {
    work_while([this] { return lacks_room(); });
  }
  // Waits until no job waits for its key. Such a job would otherwise wait until the next call.
  void wait_for_followers() {
    work_while([this] { return held_.jobs > in_flight_.jobs + ready_.size() + paused_.size(); });
  }
  void wait_until(TimePoint time) {
    work_while([time] { return Clock::now() < time; }, time);
  }
  void drain() {
    work_while([this] { return has_jobs(); });
  }

  // The calls above are loops over these. A caller that must not block waits by itself, until an answer has
  // come or until next_try_at(), and then calls poll().
  void poll();
  void await_answers(std::optional<TimePoint> deadline = std::nullopt);
  bool lacks_room() const { return !ready_.empty() || is_full(); }
  bool has_jobs() const { return !slots_.empty(); }
  std::optional<TimePoint> next_try_at() const {
    return paused_.empty() ? std::nullopt : std::optional(paused_.begin()->first);
  }

 private:
  using Id = uint64_t;
  using Answer = std::pair<Id, Result<Value>>;
  using Clock = typename Queue<Answer>::Clock;

  struct Slot {
    Job job;
    BulkWeight weight;
    std::optional<std::string> order_key;
    RequestRetry retry;
    std::optional<Id> follower = {};  // the next job with the same key
  };

  struct Total {
    uint64_t jobs = 0;
    uint64_t keys = 0;
    uint64_t bytes = 0;

    void add(BulkWeight weight) { *this = {jobs + 1, keys + weight.keys, bytes + weight.bytes}; }
    void remove(BulkWeight weight) { *this = {jobs - 1, keys - weight.keys, bytes - weight.bytes}; }
  };

  bool is_full() const {
    return held_.jobs > 0 && (held_.keys >= limits_.keys_max || held_.bytes >= limits_.bytes_max);
  }
  uint64_t keys_allowed() const { return std::min(limits_.keys_max, keys_tolerated_); }
  bool may_send(BulkWeight weight) const {
    return in_flight_.jobs == 0 || (in_flight_.keys + weight.keys <= keys_allowed() &&
                                    in_flight_.bytes + weight.bytes <= limits_.bytes_max);
  }

  template <class Condition>
  void work_while(const Condition& goes_on, std::optional<TimePoint> deadline = std::nullopt);
  void advance(std::vector<Answer> answers);
  void handle(Id id, Result<Value> answer, TimePoint now);
  std::optional<TimePoint> next_try(Slot& slot, const Status& status, TimePoint now);
  void finish(Id id);

  const RetryRule rule_;
  const Send send_;
  const OnAnswer on_answer_;
  const std::shared_ptr<Queue<Answer>> answers_ = std::make_shared<Queue<Answer>>();

  BulkLimits limits_;
  Id next_id_ = 0;
  // Each job is in flight, ready, paused, or the follower of another.
  std::unordered_map<Id, Slot> slots_;
  std::deque<Id> ready_;
  std::multimap<TimePoint, Id> paused_;
  std::unordered_map<std::string, Id> last_of_key_;
  Total held_;
  Total in_flight_;

  uint64_t keys_tolerated_ = std::numeric_limits<uint32_t>::max();  // in flight, by an overloaded store
  bool is_overloaded_ = false;                                      // as the last answer has said
  TimePoint served_at_;                                             // The patience with that begins here.
  TimePoint advanced_at_;
};

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::add(Job job, BulkWeight weight, std::optional<std::string> order_key) {
  const Id id = next_id_++;
  slots_.emplace(id, Slot{std::move(job), weight, order_key, RequestRetry(rule_)});
  held_.add(weight);
  if (order_key) {
    const auto [last, is_first] = last_of_key_.try_emplace(*std::move(order_key), id);
    if (!is_first) {
      slots_.at(std::exchange(last->second, id)).follower = id;
      return;
    }
  }
  ready_.push_back(id);
}

template <class Job, class Value, template <class> class Queue>
template <class Condition>
void BulkWindow<Job, Value, Queue>::work_while(const Condition& goes_on, std::optional<TimePoint> deadline) {
  poll();
  while (goes_on()) await_answers(deadline);
}

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::poll() {
  // The time that the user has spent elsewhere must not use up the patience. Under overload, a user that
  // waits by itself for the next try is back within the longest pause.
  const TimePoint now = Clock::now();
  const TimePoint expected_at = std::min<TimePoint>(advanced_at_ + rule_.pause_max, now);
  served_at_ = is_overloaded_ ? served_at_ + (now - expected_at) : now;
  advance(answers_->take_arrived());
}

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::await_answers(std::optional<TimePoint> deadline) {
  if (const std::optional<TimePoint> next = next_try_at())
    deadline = std::min(*next, deadline.value_or(TimePoint::max()));
  advance(answers_->take(in_flight_.jobs, deadline));
}

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::advance(std::vector<Answer> answers) {
  const TimePoint now = advanced_at_ = Clock::now();
  for (Answer& answer : answers) handle(answer.first, std::move(answer.second), now);
  while (!paused_.empty() && paused_.begin()->first <= now)
    ready_.push_back(paused_.extract(paused_.begin()).mapped());
  while (!ready_.empty()) {
    const Id id = ready_.front();
    Slot& slot = slots_.at(id);
    if (!may_send(slot.weight)) break;
    ready_.pop_front();
    in_flight_.add(slot.weight);
    send_(slot.job, [queue = answers_, id](Result<Value> answer) { queue->add({id, std::move(answer)}); });
  }
}

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::handle(Id id, Result<Value> answer, TimePoint now) {
  Slot& slot = slots_.at(id);
  in_flight_.remove(slot.weight);
  is_overloaded_ = answer.status().code() == StatusCode::kOverloaded;
  if (!is_overloaded_) served_at_ = now;
  const std::optional<TimePoint> repeat_at = next_try(slot, answer.status(), now);
  // Once the patience is over, the window opens again, so that the remaining jobs don't fail one by one.
  const bool slows_down = is_overloaded_ && repeat_at.has_value();
  keys_tolerated_ = slows_down ? keys_allowed() / 2 : keys_tolerated_ + slot.weight.keys;

  switch (on_answer_(slot.job, std::move(answer), repeat_at.has_value())) {
    case BulkStep::kDone:
      finish(id);
      break;
    case BulkStep::kRepeat:
      paused_.emplace(repeat_at.value_or(now + rule_.pause_min), id);
      break;
    case BulkStep::kContinue:
      slot.retry = RequestRetry(rule_);
      ready_.push_back(id);
      break;
  }
}

template <class Job, class Value, template <class> class Queue>
auto BulkWindow<Job, Value, Queue>::next_try(Slot& slot, const Status& status, TimePoint now)
    -> std::optional<TimePoint> {
  if (status.code() != StatusCode::kOverloaded) return slot.retry.after(status, now);
  const auto refused_for = std::chrono::duration_cast<RetryRule::Span>(now - served_at_);
  if (refused_for >= rule_.overload_patience) return std::nullopt;
  return now + rule_.pause_after(refused_for);
}

template <class Job, class Value, template <class> class Queue>
void BulkWindow<Job, Value, Queue>::finish(Id id) {
  const Slot& slot = slots_.at(id);
  held_.remove(slot.weight);
  if (slot.follower) {
    ready_.push_back(*slot.follower);
  } else if (slot.order_key) {
    last_of_key_.erase(*slot.order_key);
  }
  slots_.erase(id);
}

}  // namespace ringkv
