// The state that the commands of a connection to the Redis port can read and change.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/log.h"
#include "base/principal.h"
#include "base/random.h"
#include "base/ring_description.h"
#include "base/time.h"
#include "base/token.h"
#include "base/transport.h"
#include "node/doors/door_budget.h"
#include "node/doors/gatekeeper.h"
#include "node/doors/request_service.h"
#include "node/doors/resp/resp_selection.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// The parts of the node that the Redis port uses. They outlive it.
struct RespSurroundings {
  Transport& transport;
  const Clock& clock;
  Random& random;
  Log& log;
  RequestService& service;
  DoorBudget& budget;
  const Gatekeeper& gatekeeper = Gatekeeper::without_logins();
  // Returns nullptr while the store is closed.
  std::function<const RingDescription*()> ring = [] { return nullptr; };
  TokenFunction token = &token_of;
  std::string node_name = {};
  bool cross_key = false;  // as Options::resp_cross_key
  // Returns an empty text while /readyz gives 200.
  std::function<std::string()> why_not_ready = [] { return std::string(); };
};

// What all connections of the port share.
struct RespPort {
  const RespSurroundings node;
  const Time opened_at;
  OperationId last_operation = {};
  uint64_t connections = 0;
};

struct RespSession {
  RespPort& port;
  const ConnectionId id;
  const Remote remote;
  std::optional<Caller> caller = {};  // nothing: it has not logged in yet
  RespVersion version = RespVersion::k2;
  RespSelection selection = {};
  std::string client_name = {};
};

}  // namespace ringkv
