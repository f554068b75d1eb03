// The invariants of docs/internals/invariants.md, held against what clients saw (I1 to I6, answers in time)
// and against what a node keeps (its leaves against its data). Each judges alone; the first broken promise is
// named.
#pragma once

#include <optional>

#include "base/ring/ring_description.h"
#include "replication/replica/wholeness.h"
#include "storage/engine/memory_engine.h"
#include "storage/record_store.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Every request was answered once its deadline had passed, and with nothing that this workload can't cause.
std::optional<Violation> check_answers(const History& history, const RingFacts& ring);

// Checks that, the promises of ranges and watches, and I1 to I6 over each key.
std::optional<Violation> check_history(const History& history, const RingFacts& ring);

// L6: gets are switched to the next owners only when each has what it gains. Else it refuses them, which is
// no wrong answer, and no history shows it. Of a node that has lost nothing since the change began.
std::optional<Violation> check_gainer(const Ring& switched, NodeId node, const Wholeness& wholeness);

// Recomputes every leaf and its count of markers from the data. Only while nothing is being written.
std::optional<Violation> check_leaves(const RecordStore& store, const RingDescription& ring,
                                      const MemoryDisk& disk);

}  // namespace ringkv::simulation
