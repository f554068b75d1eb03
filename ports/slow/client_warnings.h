// Tells the operator why an application's requests fail, or soon will. Many applications hide such errors.
//
// It keeps the latest kinds of trouble for `kvctl health`, and writes them to the log at a bounded rate.
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/log.h"
#include "base/time.h"

namespace ringkv {

inline constexpr std::string_view kClientWarningsSource = "clients";
inline constexpr const char* kUnnamedCommand = "a command";

// Requests are of one kind if they agree in `command`, `bucket` and `cause`. For kUnnamedCommand they must
// also agree in `subject`.
struct Refusal {
  std::string command;  // such as "LPUSH", or "ZADD in a script"
  std::string cause;    // with its remedy
  std::optional<std::string> bucket = {};
  std::string subject = {};  // a key, or other text of the client that only readers may see
  std::string client = {};
};

class ClientWarnings {
 public:
  static constexpr size_t kKindsMax = 32;
  static constexpr size_t kLinesEachMinuteMax = 10;
  // A kind is forgotten when it has not occurred for this long.
  static constexpr Duration kSpan = std::chrono::minutes(15);

  ClientWarnings(const Clock& clock, Log& log) : clock_(clock), log_(log) {}

  void on_refused(Refusal refusal);
  void on_nearly_full(std::string_view bucket, std::string_view key, uint32_t percent);
  void on_tick(Time now);

  // Returns a sentence for each kind, the most frequent first. The node is its subject.
  std::vector<std::string> lines(std::string_view node, bool shows_subjects) const;

 private:
  struct Kind {
    Refusal latest;        // Without a command, it is about a key that is nearly full.
    uint32_t percent = 0;  // of that key
    uint64_t count = 0;
    uint64_t logged_count = 0;
    Time first_at;
    Time last_at;
    Time may_log_at;
  };

  Kind& count(const std::string& name, Refusal refusal);
  std::string sentence_of(const Kind& kind, std::string_view node, bool shows_subject) const;

  const Clock& clock_;
  Log& log_;
  std::map<std::string, Kind> kinds_;
  Time looks_at_;
  Time minute_ends_at_;
  size_t lines_in_minute_ = 0;
};

}  // namespace ringkv
