// The metrics of an open store, its coordinator and its background work.
#pragma once

#include "base/metrics.h"
#include "node/data_plane/life.h"

namespace ringkv {

void add_metrics(const Life& life, Metrics& metrics);

}  // namespace ringkv
