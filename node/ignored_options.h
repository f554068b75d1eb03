// Warns of the options that take effect only when a cluster is founded, and that differ from the ring's. Each
// warning names the command that has the effect.
#pragma once

#include "base/environment/log.h"
#include "base/ring/ring_description.h"
#include "ringkv/admin.h"
#include "ringkv/options.h"

namespace ringkv {

void warn_of_ignored_options(const Options& options, const RingDescription& ring, NodeId self, Log& log);
// For a process whose store another one runs. Both have the same TLS options, and that one has warned of
// them.
void warn_of_ignored_options(const Options& options, Admin admin);

}  // namespace ringkv
