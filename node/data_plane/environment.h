// Everything outside a node, passed in: the real network, disk, clock and randomness, or simulated ones.
#pragma once

#include "base/environment/executor.h"
#include "base/environment/log.h"
#include "base/environment/random.h"
#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/time.h"
#include "storage/engine/engine.h"

namespace ringkv {

struct Environment {
  Clock& clock;
  Transport& transport;
  Executor& executor;
  Random& random;
  Log& log;
  EngineOpener open_engine;  // called off the loop
  Turns& turns = Turns::timeless();
};

}  // namespace ringkv
