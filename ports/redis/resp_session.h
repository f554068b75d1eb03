// The state that the commands of a connection to the Redis port can read and change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/environment/transport.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "client/api/calls/operation_ids.h"
#include "ports/redis/resp_selection.h"
#include "ports/redis/resp_settings.h"
#include "ports/redis/resp_watch.h"
#include "ports/redis/scripts/script_cache.h"
#include "ports/redis/sentinel/subscription.h"
#include "ports/request_door.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// The state that all connections of the port share.
struct RespPort {
  struct Totals {
    uint64_t connections = 0;
    uint64_t commands = 0;
    uint64_t errors = 0;
    uint64_t input_bytes = 0;
    uint64_t output_bytes = 0;
    uint64_t hits = 0;  // These two count the keys that commands have only read.
    uint64_t misses = 0;
  };

  const DoorSurroundings node;
  const RespSettings settings;
  const Time opened_at;
  OperationIds operation_ids;
  uint64_t connections = 0;
  ScriptCache scripts = {};
  Time next_select_warning = Time::min();
  Totals totals = {};
};

struct RespSession {
  // Returns nullptr unless a bucket is selected and this node's ring has it.
  const BucketDescription* known_bucket() const {
    const RingDescription* ring = port.settings.ring();
    return ring == nullptr || !selection.status().ok() ? nullptr : ring->find_bucket(selection.bucket());
  }
  // In RESP2, a subscriber could not tell the replies of most commands from messages.
  bool only_listens() const { return version == RespVersion::k2 && subscription.count() > 0; }

  RespPort& port;
  const ConnectionId id;
  const Remote remote;
  std::optional<Caller> caller = {};  // empty until the client has logged in
  RespVersion version = RespVersion::k2;
  RespSelection selection = {};
  std::string client_name = {};
  RespWatch watch = {};
  SentinelSubscription subscription = {};
  bool is_ioredis = false;
};

}  // namespace ringkv
