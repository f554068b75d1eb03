// The metrics of an open store, its coordinator and its background work.
#pragma once

#include "base/statistics/metrics.h"
#include "node/data_plane/life.h"

namespace ringkv {

void add_metrics(const Life& life, Metrics& metrics);
// This may wait for a lock of the storage engine, so /metrics leaves it out.
void add_engine_metrics(const Life& life, Metrics& metrics);

}  // namespace ringkv
