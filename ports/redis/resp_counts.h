// Counts the commands that the Redis port refuses or can't run atomically. Some client libraries hide both
// from their applications.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/statistics/metrics.h"

namespace ringkv {

struct RespCall;
struct RespSession;

inline constexpr const char* kRespUnknownCommand = "(unknown)";

// All other names come from the table of commands, which bounds the maps.
struct RespCounts {
  std::map<std::string, uint64_t> refused = {{kRespUnknownCommand, 0}};
  std::map<std::string, uint64_t> not_atomic = {{"mset", 0}};

  void add_to(Metrics& metrics) const;
};

// Also records the command among the failed requests, with `subject` as its key.
void resp_count_refused(const RespSession& session, std::string_view command, std::string_view subject = {},
                        std::string_view reason = "the Redis port does not support this command or option");
// If the error is a refusal (resp_refusals.h), this tells the operator of it.
void resp_warn_if_refusal(const RespSession& session, std::string_view error, std::string_view command);
// Does both for the encoded reply of a command that has run, if that is a refusal. A command that does
// not fit its key's value is only recorded among the failed requests.
void resp_check_reply(const RespSession& session, const RespCall& call, std::string_view reply);
// Call this for a write to several keys that runs key by key. It counts only in a consistent bucket.
void resp_count_not_atomic(const RespSession& session, std::string_view command);

}  // namespace ringkv
