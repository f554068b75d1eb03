// Counts the commands that the Redis port refuses or can't run atomically. Some client libraries hide both
// from their applications.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/statistics/metrics.h"

namespace ringkv {

struct RespSession;

inline constexpr const char* kRespUnknownCommand = "(unknown)";

// All other names come from the table of commands, which bounds the maps.
struct RespCounts {
  std::map<std::string, uint64_t> refused = {{kRespUnknownCommand, 0}};
  std::map<std::string, uint64_t> not_atomic = {{"mset", 0}};

  void add_to(Metrics& metrics) const;
};

// Also records the command among the failed requests, with `subject` as its key.
void resp_count_refused(const RespSession& session, std::string_view command, std::string_view subject = {});
// Call this for a write to several keys that runs key by key. It counts only in a consistent bucket.
void resp_count_not_atomic(const RespSession& session, std::string_view command);

}  // namespace ringkv
