// Runs commands whose keys depend on each other. It reads all keys at one moment, runs the commands on
// copies, and writes their changes on the condition that no key has changed.
#pragma once

#include <memory>

#include "ports/redis/atomic/atomic_batch.h"

namespace ringkv {

std::unique_ptr<AtomicBatch> resp_copy_batch();

}  // namespace ringkv
