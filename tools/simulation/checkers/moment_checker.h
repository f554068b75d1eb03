// Checks that a backup holds the state of one moment (I17). Answers after the moment don't count: a write
// that was under way then may be in the backup, even if it failed later.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/checkers/atomic_checker.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Some order of the calls that began before the moment must lead to `values`, which has the backup's value of
// each key. Returns what is wrong, or nothing.
std::optional<std::string> check_moment(std::vector<AtomicCall> calls,
                                        const std::vector<std::optional<int64_t>>& values, Step moment);

// A key of a plain bucket that is put once. It may be deleted after the put has been acknowledged.
struct NoteHistory {
  struct Write {
    Step invoked = kNever;
    Step acknowledged = kNever;
  };

  Write put = {};
  Write removal = {};
};

// No write that began after the moment may show. If `is_owed`, each write that was acknowledged before it
// must.
std::optional<std::string> check_note(const NoteHistory& note, bool is_in_backup, Step moment, bool is_owed);

}  // namespace ringkv::simulation
