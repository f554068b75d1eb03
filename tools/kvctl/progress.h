// How far a long command has come, on standard error: a bar on a terminal, else a line every few seconds.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace ringkv::tools {

struct Amount {
  uint64_t lines = 0;
  uint64_t bytes = 0;
  const char* noun = "line";  // for what `lines` counts
};

class Progress {
 public:
  // `bytes_total` 0: unknown.
  explicit Progress(std::string verb, uint64_t bytes_total = 0);
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // Cheap to call for each line. If the total is known, the share that is done and the time left are shown
  // too.
  void update(const Amount& done);

  // The same for work that is not counted in lines. `share_done` is 0 to 1, or nothing if it is unknown.
  void update(const std::string& done, std::optional<double> share_done);

  // Whether an update would be shown now, or is needed for the estimate of the time left.
  bool would_show() const { return !first_share_ || Clock::now() >= due_at(); }

  // The share begins at 0 again, so the time left is estimated anew.
  void begin_phase() { first_share_.reset(); }

  // "61234 lines, 48.1 MiB in 3.2 s: 19135 lines/s"
  std::string summary(const Amount& done) const;

  // Before anything else is written to the terminal.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  void note_first(std::optional<double> share_done);
  Clock::time_point due_at() const;
  bool is_due();
  void show_share(const std::string& done, std::optional<double> share_done);
  void show(const std::string& bar, const std::string& done);

  const std::string verb_;
  const uint64_t bytes_total_;
  const bool terminal_;
  const Clock::time_point start_ = Clock::now();
  Clock::time_point shown_ = start_;
  bool bar_there_ = false;
  // The time left is estimated from the pace since the first update, because resumed work doesn't begin at 0.
  std::optional<double> first_share_;
  Clock::time_point first_share_at_;
};

}  // namespace ringkv::tools
