#include "client/api/keys/modify_turn.h"

#include <deque>
#include <map>
#include <mutex>
#include <utility>

#include "base/environment/forks.h"

namespace ringkv {
namespace {

// A line exists only while a call is in it.
struct ModifyLines {
  ForkSafeMutex mutex;
  std::map<ModifyTurn::Name, std::deque<Waiter*>> by_name;
};

// It is never destroyed, because other threads may still call while the process exits.
ModifyLines& modify_lines() {
  static auto* const kLines = new ModifyLines();
  return *kLines;
}

}  // namespace

ModifyTurn::~ModifyTurn() {
  if (waiter_ == nullptr) return;
  ModifyLines& lines = modify_lines();
  const std::lock_guard lock(lines.mutex);
  const auto line = lines.by_name.find(name_);
  const bool was_first = line->second.front() == waiter_.get();
  std::erase(line->second, waiter_.get());
  if (line->second.empty()) {
    lines.by_name.erase(line);
  } else if (was_first) {
    line->second.front()->wake();
  }
}

bool ModifyTurn::is_contended() const {
  ModifyLines& lines = modify_lines();
  const std::lock_guard lock(lines.mutex);
  return lines.by_name.contains(name_);
}

Steps<bool> ModifyTurn::await(Waiter& waiter, Duration patience) {
  if (waiter_ != nullptr) co_return is_first();
  {
    ModifyLines& lines = modify_lines();
    const std::lock_guard lock(lines.mutex);
    lines.by_name[name_].push_back(&waiter);
    waiter_ = waiter.shared_from_this();
  }
  const Waiter::TimePoint end = std::chrono::steady_clock::now() + patience;
  while (!is_first()) {
    if (waiter.is_cancelled() || std::chrono::steady_clock::now() >= end) co_return false;
    co_await waiter.until(end);
  }
  co_return true;
}

bool ModifyTurn::is_first() const {
  ModifyLines& lines = modify_lines();
  const std::lock_guard lock(lines.mutex);
  return lines.by_name.at(name_).front() == waiter_.get();
}

}  // namespace ringkv
