#include "runtime/task_inbox.h"

#include <utility>

namespace ringkv {

void TaskInbox::post(Origin origin, std::function<void()> task) {
  {
    const std::lock_guard lock(mutex_);
    posted_.emplace_back(origin, std::move(task));
    if (posted_.size() > 1) return;
    has_posted_ = true;
  }
  posted_to_.notify_one();
  if (sleepers_ > 0) poller_.wake();
}

std::span<const SocketPoller::Event> TaskInbox::wait_in_poller(SocketPoller::Events& room,
                                                               std::optional<Duration> timeout) {
  ++sleepers_;
  const std::span<const SocketPoller::Event> events = poller_.wait(room, has_posted_ ? Duration() : timeout);
  --sleepers_;
  return events;
}

bool TaskInbox::wait_for_post(Duration timeout) {
  std::unique_lock lock(mutex_);
  return posted_to_.wait_for(lock, timeout, [this] { return !posted_.empty(); });
}

void TaskInbox::take_posted() {
  {
    const std::lock_guard lock(mutex_);
    taken_.swap(posted_);
    has_posted_ = false;
  }
  for (auto& [origin, task] : taken_) queues_[static_cast<size_t>(origin)].tasks.push_back(std::move(task));
  taken_.clear();
}

void TaskInbox::run() {
  for (Queue& queue : queues_) run(queue);
}

void TaskInbox::run(Queue& queue) {
  for (size_t ran = 0; ran < kTasksATurn; ++ran) {
    if (queue.tasks.empty() && has_posted_) take_posted();
    if (queue.tasks.empty() || queue.slice.must_yield([this, &queue] { run(queue); })) return;
    const std::function<void()> task = std::move(queue.tasks.front());
    queue.tasks.pop_front();
    task();
  }
}

}  // namespace ringkv
