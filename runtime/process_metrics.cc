#include "runtime/process_metrics.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>

namespace ringkv {
namespace {

// The first 4 KiB, which hold all that is needed here.
std::string read_proc_file(const char* path) {
  const int descriptor = ::open(path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return {};
  std::string text(4096, '\0');
  text.resize(static_cast<size_t>(std::max<ssize_t>(0, ::read(descriptor, text.data(), text.size()))));
  ::close(descriptor);
  return text;
}

// Returns the number that follows `skipped` other words, or zero.
uint64_t number_after_words(std::string_view text, size_t skipped) {
  constexpr std::string_view kBlanks = " \t";
  size_t at = text.find_first_not_of(kBlanks);
  for (; skipped > 0; --skipped) at = text.find_first_not_of(kBlanks, text.find_first_of(kBlanks, at));
  uint64_t number = 0;
  if (at != std::string_view::npos) std::from_chars(text.data() + at, text.data() + text.size(), number);
  return number;
}

double seconds_by(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

// The first result is kept, because Prometheus takes any change of it for a restart.
uint64_t process_start_seconds() {
  static std::atomic<uint64_t> known = 0;
  if (known != 0) return known;
  const std::string stat = read_proc_file("/proc/self/stat");
  const size_t name_end = stat.rfind(')');  // the program's name may hold blanks
  if (name_end == std::string::npos) return 0;
  const auto ticks = static_cast<double>(number_after_words(std::string_view(stat).substr(name_end), 20));
  const double booted_at = seconds_by(CLOCK_REALTIME) - seconds_by(CLOCK_BOOTTIME);
  known = static_cast<uint64_t>(booted_at + ticks / static_cast<double>(::sysconf(_SC_CLK_TCK)));
  return known;
}

uint64_t resident_bytes() {
  return number_after_words(read_proc_file("/proc/self/statm"), 1) *
         static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

size_t open_descriptors() {
  struct stat folder{};
  if (::stat("/proc/self/fd", &folder) == 0 && folder.st_size > 0) return static_cast<size_t>(folder.st_size);
  const std::string status = read_proc_file("/proc/self/status");
  const size_t line = status.find("FDSize:");
  if (line == std::string::npos) return 0;
  return count_descriptors_below(number_after_words(std::string_view(status).substr(line), 1));
}

}  // namespace

size_t count_descriptors_below(size_t limit) {
  std::array<pollfd, 64> batch{};  // poll() refuses more entries than the process may open
  size_t open = 0;
  for (size_t first = 0; first < limit; first += batch.size()) {
    const size_t count = std::min(batch.size(), limit - first);
    for (size_t i = 0; i < count; ++i)
      batch[i] = {.fd = static_cast<int>(first + i), .events = 0, .revents = 0};
    if (::poll(batch.data(), count, 0) < 0) return 0;
    for (size_t i = 0; i < count; ++i) open += (batch[i].revents & POLLNVAL) == 0 ? 1 : 0;
  }
  return open;
}

ProcessUsage process_usage() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const auto micros = [](timeval time) {
    return static_cast<uint64_t>(time.tv_sec * 1'000'000 + time.tv_usec);
  };
  const uint64_t resident = resident_bytes();
  return {::getpid(), resident, std::max(resident, static_cast<uint64_t>(usage.ru_maxrss) << 10),
          micros(usage.ru_utime), micros(usage.ru_stime)};
}

void add_process_metrics(Metrics& metrics) {
  rlimit descriptors{};
  ::getrlimit(RLIMIT_NOFILE, &descriptors);
  metrics.counter("process_cpu_seconds_total", 0, "User and system CPU time of the process.").value =
      seconds_by(CLOCK_PROCESS_CPUTIME_ID);
  metrics.gauge("process_resident_memory_bytes", resident_bytes(), "Resident memory of the process.");
  metrics.gauge("process_open_fds", open_descriptors(), "Open file descriptors.");
  metrics.gauge("process_max_fds", descriptors.rlim_cur, "The limit of open file descriptors.");
  metrics.gauge("process_start_time_seconds", process_start_seconds(),
                "When the process started, in seconds since 1970.");
}

}  // namespace ringkv
