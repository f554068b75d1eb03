#include "runtime/audit_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/threads.h"
#include "util/file_io.h"
#include "util/store_user.h"

namespace ringkv {
namespace {

// After each batch the thread lets lines gather, so that a busy loop rarely has to wake it.
constexpr std::chrono::milliseconds kGatherLinesFor{5};

}  // namespace

AuditFile::AuditFile(Settings settings, Log& log) : settings_(std::move(settings)), log_(log) {}

AuditFile::~AuditFile() { close(); }

void AuditFile::append(std::string line) {
  const std::lock_guard lock(mutex_);
  if (is_closed_) return;
  try {
    if (!thread_.joinable()) thread_ = start_thread("ringkv-audit", [this] { run(); });
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
    // The line waits in the queue, for the next line's try or for close().
  }
  if (queued_bytes_ + line.size() > settings_.queued_bytes_max) {
    ++overflowed_lines_;
    return;
  }
  queued_bytes_ += line.size();
  queue_.push_back(std::move(line));
  if (queue_.size() == 1) wake_.notify_one();
}

void AuditFile::reopen() {
  const std::lock_guard lock(mutex_);
  must_reopen_ = true;
  wake_.notify_one();
}

void AuditFile::close() {
  {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
  }
  wake_.notify_one();
  if (thread_.joinable()) thread_.join();
  if (!queue_.empty()) run();
}

void AuditFile::run() {
  for (bool is_last = false; !is_last;) {
    std::unique_lock lock(mutex_);
    wake_.wait(lock, [this] { return !queue_.empty() || must_reopen_ || is_closed_; });
    const std::vector<std::string> lines = std::exchange(queue_, {});
    queued_bytes_ = 0;
    const uint64_t overflowed = std::exchange(overflowed_lines_, 0);
    const bool reopens = std::exchange(must_reopen_, false);
    is_last = is_closed_;
    lock.unlock();

    if (reopens && descriptor_ >= 0) {
      close_file();
      report(open_file(), 0);
    }
    if (!settings_.path.empty() && !lines.empty()) write(lines);
    if (settings_.on_line) std::for_each(lines.begin(), lines.end(), std::cref(settings_.on_line));
    if (overflowed > 0) report(overloaded("lines come faster than they are taken"), overflowed);
    if (!is_last) std::this_thread::sleep_for(kGatherLinesFor);
  }
  close_file();
}

void AuditFile::write(const std::vector<std::string>& lines) {
  Status status = descriptor_ < 0 ? open_file() : Status();
  size_t written = 0;
  while (status.ok() && written < lines.size()) {
    std::string text;
    size_t end = written;
    for (; end < lines.size(); ++end) {
      const uint64_t bytes_before = file_bytes_ + text.size();
      if (is_regular_ && bytes_before > 0 && bytes_before + lines[end].size() >= settings_.file_bytes_max)
        break;
      text.append(lines[end]).push_back('\n');
    }
    status = text.empty() ? rotate() : write_lines(text);
    if (status.ok()) written = end;
  }
  if (!status.ok()) close_file();
  report(status, lines.size() - written);
}

Status AuditFile::write_lines(std::string_view text) {
  // Another program may have truncated the file.
  const off_t start = is_regular_ ? ::lseek(descriptor_, 0, SEEK_END) : 0;
  if (start >= 0 && write_fully(descriptor_, text)) {
    file_bytes_ = static_cast<uint64_t>(start) + text.size();
    return {};
  }
  Status failure = file_error("write", settings_.path);
  // Half a line would spoil the next one too.
  if (is_regular_ && start >= 0 && ::ftruncate(descriptor_, start) == 0)
    file_bytes_ = static_cast<uint64_t>(start);
  return failure;
}

Status AuditFile::open_file() {
  // Without O_NONBLOCK, opening a named pipe would wait for a reader.
  descriptor_ = ::open(settings_.path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0600);
  struct stat facts{};
  if (descriptor_ < 0 || ::fstat(descriptor_, &facts) != 0 || ::fcntl(descriptor_, F_SETFL, O_APPEND) != 0)
    return file_error("open", settings_.path);
  if (facts.st_size == 0 && S_ISREG(facts.st_mode)) give_to_store_user(settings_.path);
  is_regular_ = S_ISREG(facts.st_mode);
  file_bytes_ = static_cast<uint64_t>(facts.st_size);
  return {};
}

Status AuditFile::rotate() {
  close_file();
  std::error_code error;
  // If the name is a symbolic link, its target is rotated.
  const std::string newest = std::filesystem::canonical(settings_.path, error).string();
  for (unsigned number = settings_.old_files_max; number > 0 && !error; --number) {
    const std::string from = number == 1 ? newest : cat(newest, ".", number - 1);
    const std::string to = cat(newest, ".", number);
    if (std::rename(from.c_str(), to.c_str()) != 0 && errno != ENOENT) return file_error("rotate", from);
  }
  if (Status status = open_file(); !status.ok() || file_bytes_ == 0) return status;
  return unavailable(cat("can't rotate ", settings_.path.string()));
}

void AuditFile::close_file() {
  if (descriptor_ < 0) return;
  ::fdatasync(descriptor_);
  ::close(std::exchange(descriptor_, -1));
}

// Complains at most once a minute.
void AuditFile::report(const Status& status, uint64_t lost_lines) {
  lost_lines_ += lost_lines;
  if (status.ok()) {
    if (std::exchange(is_failing_, false))
      log_.warning("audit", cat("the audit log is written again; lines lost so far: ", lost_lines_));
    return;
  }
  const auto now = std::chrono::steady_clock::now();
  if (now < complain_from_) return;
  complain_from_ = now + std::chrono::minutes(1);
  is_failing_ = true;
  log_.error("audit", cat("the audit log can't be written: ", status.message(),
                          "; requests go on; lines lost so far: ", lost_lines_));
}

}  // namespace ringkv
