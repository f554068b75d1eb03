// Turns a KeyCall into a request of the library or a Redis command, and the reply into the call's answer.
#pragma once

#include <cstdint>
#include <string>

#include "base/requests/client_message.h"
#include "tools/simulation/history/key_call.h"
#include "tools/simulation/machines/simulated_redis_client.h"

namespace ringkv::simulation {

struct RacedKey {
  std::string bucket;
  std::string name;
};

// `context` is used only if the call has one.
ClientRequest::Body library_request(const KeyCall& call, const RacedKey& key, const Context& context);
SimulatedRedisClient::Command redis_command(const KeyCall& call, const RacedKey& key);

// These two fail unless the call has succeeded, or has met one of the refusals that KeyCall knows.
Result<KeyCall::Answer> library_answer(const KeyCall& call, const ClientReply& reply, uint64_t now_ms);
Result<KeyCall::Answer> redis_answer(const KeyCall& call, const SimulatedRedisClient::Reply& reply);

}  // namespace ringkv::simulation
