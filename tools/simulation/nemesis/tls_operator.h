// The operator of a cluster with TLS. It makes the tokens that joiners and clients need. In some runs it also
// turns TLS on, or rotates the CA, while the faults strike.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/simulation/machines/simulated_client.h"
#include "tools/simulation/machines/simulated_keyring.h"
#include "tools/simulation/machines/simulated_node.h"
#include "tools/simulation/nemesis/core.h"
#include "tools/simulation/nemesis/secret_operator.h"

namespace ringkv::simulation {

enum class TlsUse : uint8_t {
  kOff,
  kOwnCa,         // required from the start, with the cluster's own CA
  kPki,           // required from the start, with the operator's PKI
  kEnabledLater,  // plain at first, and optional after `tls enable`
  kSecret,        // required from the start, with a cluster secret
};

// Whether a node with the ring `held` believes what `speaker`, a member of `newest`, says about it. With TLS
// it must know the speaker's key, and so a ring from before TLS was enabled is not enough.
bool believes(const RingDescription& held, const Member& speaker, const RingDescription& newest);

class TlsOperator {
 public:
  // `use` is not kOff.
  TlsOperator(World& world, TlsUse use, uint64_t seed);

  // Gives a machine the flags that it starts with.
  void equip(SimulatedNode::Settings& settings);
  // For clients; nullptr if they stay plain.
  const SimulatedCredentials* credentials() const;

  // Without a cluster secret, the first machine is the founder. The others must not start before
  // has_founded().
  void start(Machines nodes);
  bool has_founded() const { return founded_; }
  // Enables TLS or rotates the CA at some time within `duration`.
  void change_within(Duration duration);
  // Begins no further change, but still replaces an expired join token and hands out the cluster secret.
  void rest() { change_at_ = Time::max(); }

 private:
  void look();
  void tend_founder();
  void act(SimulatedNode& at);
  void change(SimulatedNode& at);
  bool needs_join_token(const RingDescription& ring) const;
  void make_join_token(SimulatedNode& at);
  void make_api_token(SimulatedNode& at);
  void trust(const std::string& certificates);
  SimulatedNode* best_informed();

  World& world_;
  const TlsUse use_;
  SeededRandom random_;
  SimulatedPki pki_;
  std::optional<SecretOperator> secret_;
  Machines nodes_;
  SimulatedCredentials credentials_;
  JoinTokenInfo join_token_;
  uint64_t join_token_epoch_ = 0;  // The rings from this epoch on list the token, until it is voided.
  uint64_t api_tokens_asked_ = 0;
  bool founder_has_key_;
  bool founded_ = false;
  bool rotation_seen_ = false;
  Time change_at_ = Time::max();
  Time asks_again_at_{};
};

}  // namespace ringkv::simulation
