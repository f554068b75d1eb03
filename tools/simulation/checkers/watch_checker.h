// Checks what is special about watches and waiting scans. The key checker also judges each of their answers.
#pragma once

#include <chrono>
#include <optional>

#include "tools/simulation/history/disk_losses.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Nodes read a watched key again every 10 s, which would hide a lost notice from a larger bound.
inline constexpr Duration kNewsHeardWithin = std::chrono::seconds(3);

// The promise is named "watch". An answer is confirmed, and `changed` agrees with the cursors and the values.
// A value that a watcher has seen go does not come back, unless it expires or a disk has lost something. In a
// run without faults, a wait ends within kNewsHeardWithin of an acknowledged put that it waits for.
// The last two rules also hold for mirrors, under the name "mirror".
std::optional<Violation> check_watches(const History& history, const RingFacts& ring,
                                       const DiskLosses& losses);

}  // namespace ringkv::simulation
