// Some calls of Admin report on one member. These functions add the answers of all members up to one report
// of the cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/admin.h"

#pragma GCC visibility push(default)
namespace ringkv {

// In each of them `unknown` names the members that gave no answer: nothing is said of those.

struct HintsOfAll {
  uint64_t hints = 0;
  uint64_t bytes = 0;
  std::vector<HintInfo> peers;
  std::vector<std::string> unknown;
};
HintsOfAll together(const Asked<std::vector<HintInfo>>& asked);

struct LagOfAll {
  struct Pair {
    LagInfo lag;
    std::optional<uint64_t> hint_bytes;  // that `from` keeps for `to`; nothing: it wasn't told
  };
  std::vector<Pair> pairs;
  std::vector<std::string> unknown;
};
LagOfAll together(const Asked<std::vector<LagInfo>>& lags, const Asked<std::vector<HintInfo>>& hints);

struct TransfersOfAll {
  std::vector<TransferReport> members;
  std::vector<std::string> unknown;
};
TransfersOfAll together(const Asked<TransferReport>& asked);

struct TasksOfAll {
  struct Member {
    std::string name;
    TaskReport report;
  };
  std::vector<Member> members;
  std::vector<std::string> unknown;
};
TasksOfAll together(const Asked<TaskReport>& asked);

// Sums. Of a repair `partial` covers unknown members too; problems and reasons begin with the member's name.
struct RepairOfAll {
  RepairReport sum;
  std::vector<std::string> unknown;
};
RepairOfAll together(const Asked<RepairReport>& asked);

struct PurgeOfAll {
  PurgeReport sum;
  std::vector<std::string> unknown;
};
PurgeOfAll together(const Asked<PurgeReport>& asked);

struct CompactOfAll {
  CompactReport sum;
  std::vector<std::string> unknown;
};
CompactOfAll together(const Asked<CompactReport>& asked);

struct ScrubOfAll {
  ScrubReport sum;
  std::vector<std::string> unknown;
};
ScrubOfAll together(const Asked<ScrubReport>& asked);

struct HotKeysOfAll {
  struct Entry {
    HotKey key;
    double share = 0;    // of all requests, 0 to 1
    std::string remedy;  // "none", "cache" or "split"
    std::string advice;  // the remedy in a sentence
  };

  double seconds = 0;
  uint64_t requests = 0;
  std::vector<Entry> keys;  // at most 20, each with at least 10 requests and 0.5 % of all, hottest first
  std::vector<std::string> unknown;
};
HotKeysOfAll together(const Asked<HotKeyReport>& asked);

}  // namespace ringkv
#pragma GCC visibility pop
