// What the Redis port needs to know about its node, beyond the DoorSurroundings of all ports.
#pragma once

#include <functional>
#include <string>

#include "base/ring/token.h"
#include "base/statistics/process_usage.h"
#include "ports/present_ring.h"
#include "ports/redis/sentinel/candidates.h"

namespace ringkv {

class ClientWarnings;
struct RespCounts;
class RespPrograms;
class SlowLog;

struct RespKeyspace {
  double keys = 0;
  double expiring_keys = 0;
};

struct RespSettings {
  PresentRing ring = &no_present_ring;
  TokenFunction token = &token_of;
  std::string node_name = {};
  bool cross_key = false;  // as Options::resp_cross_key
  // Returns an empty text while /readyz gives 200.
  std::function<std::string()> why_not_ready = [] { return std::string(); };
  RespPrograms* programs = nullptr;  // Scripts need this object. It outlives the port.
  SlowLog* slow_log = nullptr;       // The log outlives the port.
  bool strict_select = true;         // as Options::resp_strict_select
  // Returns the Redis address that this node advertises.
  std::function<std::string()> own_address = [] { return std::string(); };
  std::function<SentinelView()> sentinel_view = [] { return SentinelView(); };
  // Returns an empty text while the node is ready and not cut off.
  std::function<std::string()> why_clients_should_leave = [] { return std::string(); };
  std::function<RespKeyspace(const BucketDescription&)> estimate_size = {};
  RespCounts* counts = nullptr;  // They outlive the port, and so do the warnings.
  ClientWarnings* warnings = nullptr;
  std::function<ProcessUsage()> process = [] { return ProcessUsage(); };
};

}  // namespace ringkv
