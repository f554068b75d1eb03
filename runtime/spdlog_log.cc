#include <poll.h>
#include <spdlog/pattern_formatter.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <mutex>
#include <utility>

#include "base/environment/forks.h"
#include "base/text.h"
#include "ringkv/log.h"
#include "runtime/log_writer.h"
#include "util/local_path.h"

namespace ringkv {
namespace {

using SteadyClock = std::chrono::steady_clock;

// A line that goes on coming is mentioned this often with its count.
constexpr std::chrono::seconds kRepeatsMentionedEvery{10};
// For a reader of standard error that is merely slow.
constexpr int kReaderPatienceMs = 100;

spdlog::level::level_enum level_of(LogSeverity severity) {
  switch (severity) {
    case LogSeverity::kDebug:
      return spdlog::level::debug;
    case LogSeverity::kInfo:
      return spdlog::level::info;
    case LogSeverity::kWarning:
      return spdlog::level::warn;
    case LogSeverity::kError:
      return spdlog::level::err;
  }
  return spdlog::level::info;
}

std::string formatted_log_line(const std::string& node, spdlog::level::level_enum level,
                               std::string_view text) {
  spdlog::memory_buf_t line;
  spdlog::pattern_formatter("%Y-%m-%dT%H:%M:%S.%eZ %l %n %v", spdlog::pattern_time_type::utc)
      .format(spdlog::details::log_msg(node, level, text), line);
  return {line.data(), line.size()};
}

}  // namespace

struct LogFile::Impl {
  explicit Impl(LogTarget to) : target(std::move(to)) {}

  void emit(spdlog::level::level_enum level, std::string_view text) const {
    std::string line = formatted_log_line(target.node, level, text);
    if (file) return file->append(std::move(line));
    std::fwrite(line.data(), 1, line.size(), stderr);
    std::fflush(stderr);
  }

  // Lines come from the node's loop, which would stand still with a pipe that nobody reads.
  bool has_room() const {
    pollfd standard_error{.fd = STDERR_FILENO, .events = POLLOUT};
    return !target.file.empty() || ::poll(&standard_error, 1, dropped == 0 ? kReaderPatienceMs : 0) != 0;
  }

  void say(spdlog::level::level_enum level, std::string_view line) {
    if (dropped > 0 && has_room())
      emit(spdlog::level::warn, cat("log: ", std::exchange(dropped, 0),
                                    " lines were dropped, because nothing was reading standard error"));
    if (dropped == 0 && has_room()) return emit(level, line);
    ++dropped;
  }

  void mention_repeats() {
    if (repeats > 0)
      say(last_level, cat("log: last message repeated ", repeats == 1 ? "once" : cat(repeats, " times")));
    repeats = 0;
    mentioned = SteadyClock::now();
  }

  const LogTarget target;
  ForkSafeMutex mutex;              // guards all below
  std::unique_ptr<LogWriter> file;  // null for standard error
  std::string last_line;
  spdlog::level::level_enum last_level = spdlog::level::info;
  uint64_t repeats = 0;
  uint64_t dropped = 0;  // since the last line that was written
  SteadyClock::time_point mentioned = SteadyClock::now();
};

LogFile::LogFile(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

LogFile::~LogFile() {
  const std::lock_guard lock(impl_->mutex);
  impl_->mention_repeats();
}

Result<std::unique_ptr<LogFile>> LogFile::open(const LogTarget& target) {
  if (Status status = check_local_path(target.file); !status.ok()) return status;
  std::unique_ptr<LogFile> log(new LogFile(std::make_unique<Impl>(target)));
  if (target.file.empty()) return log;
  Result<std::unique_ptr<LogWriter>> file = LogWriter::open(
      absolute_path(target.file), [node = target.node](LogSeverity severity, std::string_view text) {
        return formatted_log_line(node, level_of(severity), text);
      });
  if (!file.ok()) return file.status();
  log->impl_->file = *std::move(file);
  return log;
}

void LogFile::write(LogSeverity severity, std::string_view room, std::string_view message) {
  const std::lock_guard lock(impl_->mutex);
  const spdlog::level::level_enum level = level_of(severity);
  std::string line = cat(room, ": ", message);
  if (line == impl_->last_line && level == impl_->last_level) {
    ++impl_->repeats;
    if (SteadyClock::now() - impl_->mentioned >= kRepeatsMentionedEvery) impl_->mention_repeats();
    return;
  }
  impl_->mention_repeats();
  impl_->say(level, line);
  impl_->last_line = std::move(line);
  impl_->last_level = level;
}

void LogFile::reopen() {
  const std::lock_guard lock(impl_->mutex);
  impl_->mention_repeats();
  if (impl_->file) impl_->file->reopen();
}

}  // namespace ringkv
