// Which of the given nodes serves what isn't routed: they are tried in order, each for the connect time-out,
// with pauses between rounds in which none served.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/time.h"
#include "client/client_node.h"

namespace ringkv {

class ClientHome {
 public:
  // `given` isn't empty.
  ClientHome(std::vector<ClientNode*> given, Random& random);

  // Somebody waits for a node: starts a round, or has one started when the pause since the last has ended.
  void want(Time now);

  void on_served(const ClientNode& node);
  // Of a node that has no connection left, serving or tried.
  void on_failed(const ClientNode& node, const std::string& why, Time now);
  // It no longer serves. Tried again first, unless it had gone silent.
  void on_lost(const ClientNode& node, bool silent, Time now);

  bool serving() const { return phase_ == Phase::kServing; }
  bool round_failed() const { return phase_ == Phase::kPausing && !last_round_.empty(); }
  ClientNode& node() const { return *given_[at_]; }  // that serves, or is tried

  // Each node with the reason why it didn't serve in the last round.
  std::string failures() const;
  // True if no node has served since a round in which most of them refused our login or had a certificate
  // that we refused. A minority may merely lag or be set up wrongly, while the others restart.
  bool denied() const { return denied_; }
  // True if no node has served since a round in which most of them belonged to another cluster.
  bool is_other_cluster() const { return is_other_cluster_; }
  // The code for a call that no node has served: FORBIDDEN in those two cases, OUT_OF_SPACE if all have said
  // so, and otherwise UNAVAILABLE.
  StatusCode failure_code() const;
  // The message for such a call.
  std::string failure_text() const;
  // The reason for such a call: another cluster, or a given address that is a peer port or an HTTP port.
  StatusReason failure_reason() const;
  // Returns a status with that code and reason.
  Status failure(const std::string& message) const {
    return Status(failure_code(), message).with_reason(failure_reason());
  }

 private:
  enum class Phase : uint8_t { kIdle, kPausing, kTrying, kServing };

  void start_round(Time now);
  void try_node(Time now);
  void serve(size_t at);

  const std::vector<ClientNode*> given_;
  Random& random_;

  Phase phase_ = Phase::kIdle;
  size_t at_ = 0;
  size_t tried_ = 0;                // in this round
  Time until_{};                    // of the pause
  Duration pause_;                  // after the next failed round
  std::vector<std::string> round_;  // failures of this round
  std::vector<std::string> last_round_;
  bool denied_ = false;
  bool is_other_cluster_ = false;
};

}  // namespace ringkv
