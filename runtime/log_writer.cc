#include "runtime/log_writer.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstring>
#include <deque>
#include <mutex>
#include <system_error>
#include <utility>

#include "base/environment/forks.h"
#include "base/text.h"
#include "runtime/threads.h"
#include "util/file_io.h"

namespace ringkv {

struct LogWriter::State {
  static constexpr size_t kQueuedBytesMax = size_t{1} << 20;
  static constexpr std::chrono::milliseconds kLineWait{100};
  static constexpr std::chrono::seconds kCloseWait{2};

  // This avoids stdio, because exit() flushes every FILE, and would hang with the volume.
  FileDescriptor open_file() const {
    for (size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
      ::mkdir(path.substr(0, end).c_str(), 0755);
    return FileDescriptor::open(path, O_WRONLY | O_CREAT | O_APPEND);
  }

  std::string last_error() const {
    const char* cause = std::strerror(errno);
    return cat("log file ", path, ": ", cause);
  }

  // The descriptor keeps its number, so it is valid in a child whenever the fork happens.
  void reopen_file() {
    const FileDescriptor next = open_file();
    if (!next || ::dup3(next.number(), file.number(), O_CLOEXEC) < 0)
      write(format(LogSeverity::kError, "log: " + last_error()));
  }

  void write(std::string line) {
    if (lost > 0) {
      line.insert(
          0, format(LogSeverity::kWarning,
                    cat("log: ", lost, " lines were dropped, because writes to this file hung or failed")));
    }
    if (write_fully(file.number(), line))
      lost = 0;
    else if (lost++ == 0)
      (void)write_fully(STDERR_FILENO, format(LogSeverity::kError, "log: " + last_error()));
  }

  std::string take_oldest() {
    std::string line = std::move(queue.front());
    queue.pop_front();
    queued_bytes -= line.size();
    return line;
  }

  void run() {
    for (std::unique_lock lock(mutex); is_busy || !is_closed;) {
      if (std::exchange(must_reopen, false)) {
        lock.unlock();
        reopen_file();
        lock.lock();
      } else if (!queue.empty()) {
        std::string line = take_oldest();
        lost += std::exchange(dropped, 0);
        lock.unlock();
        write(std::move(line));
        lock.lock();
      } else {
        is_busy = false;
        changed.notify_all();
        changed.wait(lock, [this] { return is_busy || is_closed; });
      }
    }
  }

  // Returns whether the thread has done all its work.
  bool wake_and_wait(std::unique_lock<std::mutex>& lock, std::chrono::milliseconds limit) {
    changed.notify_all();
    return changed.wait_for(lock, limit, [this] { return !is_busy; });
  }

  std::string path;
  Format format;
  FileDescriptor file;
  ProcessMark process;
  std::thread thread;
  uint64_t lost = 0;  // since the last line that was written

  std::mutex mutex;  // guards all below
  std::condition_variable changed;
  std::deque<std::string> queue;
  size_t queued_bytes = 0;
  uint64_t dropped = 0;  // not yet counted in `lost`
  bool must_reopen = false;
  bool is_busy = false;
  bool is_closed = false;
};

LogWriter::LogWriter(std::shared_ptr<State> state) : state_(std::move(state)) {}

Result<std::unique_ptr<LogWriter>> LogWriter::open(const std::string& path, Format format) {
  auto state = std::make_shared<State>();
  state->path = path;
  state->format = std::move(format);
  state->file = state->open_file();
  if (!state->file) return invalid_argument(state->last_error());
  try {
    state->thread = start_thread("ringkv-log", [state] { state->run(); });
  } catch (const std::system_error& error) {
    return unavailable(cat("log file ", path, ": its thread can't start: ", error.what()));
  }
  return std::unique_ptr<LogWriter>(new LogWriter(std::move(state)));
}

LogWriter::~LogWriter() {
  if (state_->process.is_inherited()) return;  // The missing thread's reference keeps the state alive.
  std::unique_lock lock(state_->mutex);
  state_->is_closed = true;
  if (!state_->wake_and_wait(lock, State::kCloseWait)) state_->thread.detach();
  lock.unlock();
  if (state_->thread.joinable()) state_->thread.join();
}

void LogWriter::append(std::string line) {
  if (state_->process.is_inherited()) return state_->write(std::move(line));
  std::unique_lock lock(state_->mutex);
  state_->queued_bytes += line.size();
  for (; state_->queued_bytes > State::kQueuedBytesMax && !state_->queue.empty(); ++state_->dropped)
    state_->take_oldest();
  state_->queue.push_back(std::move(line));
  if (!std::exchange(state_->is_busy, true)) state_->wake_and_wait(lock, State::kLineWait);
}

void LogWriter::reopen() {
  if (state_->process.is_inherited()) return state_->reopen_file();
  std::unique_lock lock(state_->mutex);
  state_->must_reopen = true;
  if (!std::exchange(state_->is_busy, true)) state_->wake_and_wait(lock, State::kLineWait);
}

}  // namespace ringkv
