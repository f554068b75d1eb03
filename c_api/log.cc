// The two ways in which a C caller gets a peer's log: a function, or a queue.
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/environment/forks.h"
#include "base/text.h"
#include "c_api/errors.h"
#include "c_api/settings.h"
#include "ringkv/c.h"
#include "ringkv/options.h"

namespace ringkv::c_api {

struct LogLine {
  LogSeverity severity = LogSeverity::kInfo;
  std::string module;
  std::string message;
};

// A bounded queue whose writers never wait for its reader.
class LogQueue {
 public:
  void push(LogLine line) {
    const std::lock_guard lock(mutex_);
    if (closed_) return;
    // Once lines are dropped, none are taken until the reader has caught up, so the gap is in one place.
    if (dropped_ > 0 || lines_.size() >= kLinesMax) {
      ++dropped_;
    } else {
      lines_.push_back(std::move(line));
    }
    changed_.notify_one();
  }

  // Returns nothing once the queue is closed and empty.
  std::optional<LogLine> pop() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return closed_ || dropped_ > 0 || !lines_.empty(); });
    if (!lines_.empty()) {
      LogLine line = std::move(lines_.front());
      lines_.pop_front();
      return line;
    }
    if (dropped_ == 0) return std::nullopt;
    return LogLine{
        LogSeverity::kWarning, "log",
        cat(std::exchange(dropped_, 0), " lines were dropped, because the log was read too slowly")};
  }

  void close() {
    const std::lock_guard lock(mutex_);
    closed_ = true;
    changed_.notify_all();
  }

 private:
  static constexpr size_t kLinesMax = 10'000;

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::deque<LogLine> lines_;
  uint64_t dropped_ = 0;
  bool closed_ = false;
};

}  // namespace ringkv::c_api

struct ringkv_log_queue_t {
  // A child of fork() must not touch the queue, because a thread of the parent may have held its mutex.
  bool is_usable() const { return !process.is_inherited(); }

  ringkv::ProcessMark process;
  // The peers that log to the queue share it, so they may outlive this handle.
  std::shared_ptr<ringkv::c_api::LogQueue> lines = std::make_shared<ringkv::c_api::LogQueue>();
  std::optional<ringkv::c_api::LogLine> current;
};

ringkv_log_queue_t* ringkv_log_queue_create() { return ringkv::c_api::create<ringkv_log_queue_t>(); }

int ringkv_log_queue_next(ringkv_log_queue_t* queue, int* severity, const char** module,
                          const char** message) {
  if (!queue || !severity || !module || !message || !queue->is_usable()) return 0;
  queue->current.reset();
  ringkv::c_api::guarded(nullptr, [&] { queue->current = queue->lines->pop(); });
  if (!queue->current) return 0;
  *severity = static_cast<int>(queue->current->severity);
  *module = queue->current->module.c_str();
  *message = queue->current->message.c_str();
  return 1;
}

void ringkv_log_queue_close(ringkv_log_queue_t* queue) {
  if (queue != nullptr && queue->is_usable()) queue->lines->close();
}

void ringkv_log_queue_free(ringkv_log_queue_t* queue) {
  if (queue == nullptr || !queue->is_usable()) return;
  queue->lines->close();
  delete queue;
}

ringkv_code_t ringkv_options_set_log(ringkv_options_t* options, ringkv_log_function_t log, void* argument) {
  return ringkv::c_api::set(options, __func__, [&](ringkv::Options& to) {
    ringkv::c_api::required(log, "log");
    to.log = [log, argument](ringkv::LogSeverity severity, std::string_view module,
                             std::string_view message) {
      log(argument, static_cast<int>(severity), std::string(module).c_str(), std::string(message).c_str());
    };
  });
}

ringkv_code_t ringkv_options_set_log_queue(ringkv_options_t* options, ringkv_log_queue_t* queue) {
  return ringkv::c_api::set(options, __func__, [&](ringkv::Options& to) {
    to.log = [lines = ringkv::c_api::required(queue, "queue").lines](
                 ringkv::LogSeverity severity, std::string_view module, std::string_view message) {
      lines->push({severity, std::string(module), std::string(message)});
    };
  });
}

ringkv_code_t ringkv_options_set_audit_queue(ringkv_options_t* options, ringkv_log_queue_t* queue) {
  return ringkv::c_api::set(options, __func__, [&](ringkv::Options& to) {
    to.audit = [lines = ringkv::c_api::required(queue, "queue").lines](std::string_view json) {
      lines->push({ringkv::LogSeverity::kInfo, "audit.entry", std::string(json)});
    };
  });
}
