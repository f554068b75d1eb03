// One client for each given node. Each puts or gets every 10 ms, and every failure is noted.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "tests/simulation/support/secure_ring.h"

namespace ringkv::simulation {

class SteadyLoad {
 public:
  // The load goes on until finish().
  SteadyLoad(SecureRing& ring, const SimulatedCredentials* credentials,
             const std::vector<uint32_t>& nodes = {1, 2, 3})
      : ring_(ring) {
    for (const uint32_t number : nodes) ask_again(ring, ring.client_of(number, credentials), state_);
    CHECK(ring_.pass_until([this] { return state_->answered >= 100; }));
  }

  // Returns the failures, one a line.
  std::string finish() {
    state_->finished = true;
    CHECK(ring_.pass_until([this] { return state_->answered == state_->asked; }));
    return state_->failures;
  }

 private:
  // Timers and answers may outlive the load.
  struct State {
    uint64_t asked = 0;
    uint64_t answered = 0;
    bool finished = false;
    std::string failures;
  };

  static void ask_again(SecureRing& ring, SimulatedClient& client, const std::shared_ptr<State>& state) {
    if (state->finished) return;
    const std::string key = cat("k", state->asked / 2);
    ClientRequest request{ClientGet{.key = key}, std::chrono::seconds(2)};
    if (state->asked++ % 2 == 0) request.body = ClientPut{.key = key, .change = PutValue{"v"}};
    client.submit(request, [state](const ClientReply& reply) {
      ++state->answered;
      if (!reply.status.ok()) state->failures += reply.status.to_string() + "\n";
    });
    client.end_turn();
    ring.world().events.after(std::chrono::milliseconds(10),
                              [&ring, &client, state] { ask_again(ring, client, state); });
  }

  SecureRing& ring_;
  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace ringkv::simulation
