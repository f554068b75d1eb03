// Carries answers from a store's thread to the one thread that has sent the requests.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

namespace ringkv {

template <class Answer>
class AnswerQueue {
 public:
  using Clock = std::chrono::steady_clock;

  void add(Answer answer) {
    std::unique_lock lock(mutex_);
    answers_.push_back(std::move(answer));
    const bool wakes = answers_.size() == wanted_;
    lock.unlock();
    if (wakes) added_.notify_one();
  }

  std::vector<Answer> take_arrived() {
    const std::lock_guard lock(mutex_);
    return std::exchange(answers_, {});
  }

  // Waits for one answer, but not beyond `deadline`. It then waits briefly for more of the `awaited` ones,
  // because a commit answers many requests, and waking this thread for each would slow the store's down.
  std::vector<Answer> take(size_t awaited, std::optional<Clock::time_point> deadline = std::nullopt) {
    const auto has_enough = [this] { return answers_.size() >= wanted_; };
    std::unique_lock lock(mutex_);
    wanted_ = 1;
    if (!deadline) {
      added_.wait(lock, has_enough);
    } else if (!added_.wait_until(lock, *deadline, has_enough)) {
      return {};
    }
    wanted_ = std::min(awaited, kGroupMax);
    added_.wait_for(lock, kGroupWait, has_enough);
    wanted_ = 0;
    return std::exchange(answers_, {});
  }

 private:
  static constexpr size_t kGroupMax = 64;
  static constexpr std::chrono::microseconds kGroupWait{300};

  std::mutex mutex_;
  std::condition_variable added_;
  std::vector<Answer> answers_;
  size_t wanted_ = 0;  // by the waiting thread
};

}  // namespace ringkv
