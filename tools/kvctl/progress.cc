#include "tools/kvctl/progress.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <iostream>
#include <sstream>

#include "ringkv/text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kBarEvery{200};
constexpr std::chrono::seconds kLineEvery{5};
constexpr uint64_t kBarWidth = 20;

std::string bar(uint64_t done, uint64_t total) {
  const uint64_t filled = std::min(kBarWidth, kBarWidth * done / total);
  return "[" + std::string(filled, '#') + std::string(kBarWidth - filled, '.') + "] ";
}

std::string time_left(double seconds) {
  const auto rounded = [](double amount) { return std::to_string(std::llround(std::min(amount, 1e9))); };
  if (seconds < 100) return rounded(std::max(seconds, 1.0)) + " s";
  return seconds < 100 * 60 ? rounded(seconds / 60) + " min" : rounded(seconds / 3600) + " h";
}

}  // namespace

Progress::Progress(std::string verb, uint64_t bytes_total)
    : verb_(std::move(verb)), bytes_total_(bytes_total), terminal_(::isatty(STDERR_FILENO) != 0) {}

void Progress::update(const Amount& done) {
  std::optional<double> share_done;
  if (bytes_total_ > 0) share_done = static_cast<double>(done.bytes) / static_cast<double>(bytes_total_);
  note_first(share_done);
  if (is_due()) show_share(summary(done), share_done);
}

void Progress::update(const std::string& done, std::optional<double> share_done) {
  note_first(share_done);
  if (is_due()) show_share(done, share_done);
}

void Progress::note_first(std::optional<double> share_done) {
  if (first_share_ || !share_done) return;
  first_share_ = share_done;
  first_share_at_ = Clock::now();
}

void Progress::show_share(const std::string& done, std::optional<double> share_done) {
  if (!share_done) return show("", done);
  const double share = std::clamp(*share_done, 0.0, 1.0);
  const auto percent = static_cast<uint64_t>(share * 100);
  std::string text = done + " (" + std::to_string(percent) + " % done";
  if (const double gained = share - first_share_.value_or(share); gained > 0 && share < 1) {
    const double seconds = std::chrono::duration<double>(Clock::now() - first_share_at_).count();
    text += ", " + time_left(seconds * (1 - share) / gained) + " left";
  }
  show(bar(percent, 100), text + ")");
}

Progress::Clock::time_point Progress::due_at() const {
  return shown_ + (terminal_ ? kBarEvery : std::chrono::milliseconds(kLineEvery));
}

bool Progress::is_due() {
  const auto now = Clock::now();
  if (now < due_at()) return false;
  shown_ = now;
  return true;
}

void Progress::show(const std::string& bar, const std::string& done) {
  if (!terminal_) {
    std::cerr << verb_ << ' ' << done << std::endl;
    return;
  }
  // A line that wraps could not be erased, so on a narrow terminal the bar goes first, and then the text's
  // start.
  std::string line = bar + done;
  winsize window{};
  if (::ioctl(STDERR_FILENO, TIOCGWINSZ, &window) == 0 && window.ws_col > 0 && line.size() >= window.ws_col)
    line = done.substr(done.size() - std::min<size_t>(done.size(), window.ws_col - 1));
  std::cerr << "\r\x1b[K" << line << std::flush;
  bar_there_ = true;
}

std::string Progress::summary(const Amount& done) const {
  const double seconds = std::max(std::chrono::duration<double>(Clock::now() - start_).count(), 1e-3);
  std::ostringstream out;
  out.precision(1);
  out << std::fixed << counted(done.lines, done.noun) << ", " << human_bytes(done.bytes) << " in " << seconds
      << " s: " << static_cast<uint64_t>(static_cast<double>(done.lines) / seconds) << ' ' << done.noun
      << "s/s";
  return out.str();
}

void Progress::clear() {
  if (bar_there_) std::cerr << "\r\x1b[K" << std::flush;
  bar_there_ = false;
}

}  // namespace ringkv::tools
