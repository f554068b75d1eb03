// The arguments of the verbs that show and drive the members' background work. A `timeout` is for each
// member.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace ringkv::tools {

struct HintsVerb {
  bool all = false;
};

struct LagVerb {
  bool all = false;
};

struct TransfersVerb {
  bool all = false;
};

struct ThrottleVerb {
  uint64_t bytes_per_second = 0;  // 0: auto
};

struct RepairVerb {
  std::optional<uint32_t> partition;  // nothing: all
  bool accept_loss = false;
  std::chrono::milliseconds timeout{0};
  bool strict = true;
};

struct PurgeVerb {
  std::chrono::milliseconds timeout{0};
  bool strict = true;
};

struct CompactVerb {
  std::string node;  // empty: all members
  std::chrono::milliseconds timeout{0};
  bool strict = true;
};

struct ScrubVerb {
  std::optional<std::chrono::milliseconds> timeout = {};
  bool strict = true;
};

struct TasksVerb {
  bool all = false;
};

struct PauseTasksVerb {
  bool pause = true;  // Otherwise it resumes them.
};

}  // namespace ringkv::tools
