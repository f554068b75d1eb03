// What the Redis port needs to know about its node, beyond the DoorSurroundings of all ports.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/ring/token.h"
#include "node/doors/present_ring.h"

namespace ringkv {

class RespPrograms;
class SlowLog;

struct RespSettings {
  PresentRing ring = &no_present_ring;
  TokenFunction token = &token_of;
  std::string node_name = {};
  bool cross_key = false;  // as Options::resp_cross_key
  // Returns an empty text while /readyz gives 200.
  std::function<std::string()> why_not_ready = [] { return std::string(); };
  RespPrograms* programs = nullptr;  // Scripts need this object. It outlives the port.
  SlowLog* slow_log = nullptr;       // The log outlives the port.
  bool strict_select = false;        // as Options::resp_strict_select
  // Returns the Redis address that this node advertises.
  std::function<std::string()> own_address = [] { return std::string(); };
  // Returns the Redis addresses of the ready members of this site that can be reached. If there is none, it
  // returns this node's address.
  std::function<std::vector<std::string>()> sentinel_candidates = [] { return std::vector<std::string>(); };
};

}  // namespace ringkv
