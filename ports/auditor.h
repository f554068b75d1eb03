// Turns audit events into the lines of the audit log. Each line is one JSON object in ASCII:
//
//   {"time", "node", "who", "from", "door", "action", "target", "outcome", "detail"?, "count"?}
//
// The first refusal of a host is written at once. Further refusals of that host are combined into one line
// per second. That line shows the latest refusal, and has the number of refusals in `count`. Dumps are
// combined in the same way, once a minute, if they differ only in their port. A queue polls with such scans.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/security/audit_event.h"
#include "base/statistics/metrics.h"
#include "base/time.h"

namespace ringkv {

class Auditor {
 public:
  using WriteLine = std::function<void(std::string json_line)>;

  // The number of hosts whose refusals are counted separately. All further hosts share one count.
  static constexpr size_t kHostsMax = 256;
  // The pages of one dump share a line. This holds for so many dumps at once. Each page of a further dump
  // gets a line of its own.
  static constexpr size_t kDumpsMax = 256;
  static constexpr size_t kFieldBytesMax = 4096;

  // `write` may be empty.
  Auditor(const Clock& clock, std::string node, WriteLine write)
      : clock_(clock), node_(std::move(node)), write_(std::move(write)) {}

  // `detail` has the settings of a change.
  void record(AuditEvent event, std::string_view detail = {});

  void on_tick(Time now);
  // Writes the events that have only been counted so far.
  void flush();

  void add_to(Metrics& metrics) const;

 private:
  struct Repeats {
    Time next_line_at;
    uint64_t count = 0;
    AuditEvent latest = {};
  };

  using RepeatsByName = std::map<std::string, Repeats>;

  void record_refusal(AuditEvent event);
  void record_repeatable(RepeatsByName& all, const std::string& name, Duration pause, AuditEvent event);
  void write_repeats(RepeatsByName& all, Duration pause, Time now);
  void write(const AuditEvent& event, std::string_view detail, uint64_t count) const;

  const Clock& clock_;
  const std::string node_;
  const WriteLine write_;
  RepeatsByName repeats_;  // of refusals, by host
  RepeatsByName dumps_;
  std::map<std::string, uint64_t> refusals_ = {{"client", 0}, {"http", 0}, {"peer", 0}, {"resp", 0}};
};

}  // namespace ringkv
