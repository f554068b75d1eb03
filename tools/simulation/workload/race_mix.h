// Which calls race in a run with --races.
#pragma once

#include <cstdint>

namespace ringkv::simulation {

enum class RaceMix : uint8_t {
  kAll,
  kFirstUpdates,  // A bucket is left after the burst that has its first updates. No node restarts.
  kPuts,          // There are only puts, deletes and gets.
  kUpdates,       // There are only updates and gets.
};

}  // namespace ringkv::simulation
