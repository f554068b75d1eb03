// Appends lines to a log file on a thread of its own, so that a volume that hangs can't stop the caller.
//
// The caller waits briefly for each line, so a crash right afterwards doesn't lose it. If that wait runs out,
// no caller waits until the thread has caught up. A full queue drops its oldest lines.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "ringkv/options.h"
#include "ringkv/status.h"

namespace ringkv {

// Calls must not overlap. The child of a fork() lacks the thread, and writes directly.
class LogWriter {
 public:
  // Turns a message of the writer itself into a line. The thread may call it after the writer is destroyed.
  using Format = std::function<std::string(LogSeverity, std::string_view)>;

  static Result<std::unique_ptr<LogWriter>> open(const std::string& path, Format format);
  // Waits for the queued lines, but abandons a thread that hangs.
  ~LogWriter();

  void append(std::string line);
  void reopen();

 private:
  struct State;
  explicit LogWriter(std::shared_ptr<State> state);

  const std::shared_ptr<State> state_;  // shared with the thread, which may outlive this object
};

}  // namespace ringkv
