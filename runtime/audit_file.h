// Writes the lines of the audit log on a thread of its own, so that a slow or full disk never delays a
// request. Lines that can't be queued or written are lost, and the log says how many.
//
// The thread and the file come into being with the first line. The file has mode 0600. A full one is renamed
// to FILE.1, and older ones to FILE.2 and so on.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/environment/log.h"
#include "ringkv/status.h"

namespace ringkv {

class AuditFile {
 public:
  struct Settings {
    std::filesystem::path path = {};                     // empty: no file is written
    std::function<void(std::string_view)> on_line = {};  // is called on the thread, without the newline
    uint64_t file_bytes_max = uint64_t{64} << 20;
    unsigned old_files_max = 8;
    size_t queued_bytes_max = size_t{16} << 20;
  };

  AuditFile(Settings settings, Log& log);
  ~AuditFile();  // closes
  AuditFile(const AuditFile&) = delete;
  AuditFile& operator=(const AuditFile&) = delete;

  // Any thread may call these two, and they never wait for the disk.
  void append(std::string line);
  // Later lines go to a file that is opened anew under the same name.
  void reopen();

  // Writes what is queued, and syncs the file. Later lines are dropped.
  void close();

 private:
  void run();
  void write(const std::vector<std::string>& lines);
  Status write_lines(std::string_view text);
  Status open_file();
  Status rotate();
  void close_file();
  void report(const Status& status, uint64_t lost_lines);

  const Settings settings_;
  Log& log_;

  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<std::string> queue_;
  size_t queued_bytes_ = 0;
  uint64_t overflowed_lines_ = 0;
  bool must_reopen_ = false;
  bool is_closed_ = false;
  std::thread thread_;

  // Only the thread uses these.
  int descriptor_ = -1;
  bool is_regular_ = false;  // A pipe or a terminal is never rotated.
  uint64_t file_bytes_ = 0;
  uint64_t lost_lines_ = 0;
  bool is_failing_ = false;  // The log has been told of a failure, and not yet of its end.
  std::chrono::steady_clock::time_point complain_from_{};
};

}  // namespace ringkv
