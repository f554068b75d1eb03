#include "tools/simulation/nemesis/secret_operator.h"

#include <string>
#include <vector>

namespace ringkv::simulation {
namespace {

constexpr uint64_t kHandedOutOneIn = 8;

}  // namespace

void SecretOperator::hand_out(const Machines& nodes) {
  for (SimulatedNode* node : nodes) {
    if (node->keyring().secret_authorities() == folder_.secret().authorities) continue;
    if (!random_.one_in(kHandedOutOneIn)) continue;
    world_.trace.add(world_.events.now(), node->name(), "gets the new cluster secret");
    node->keyring().use_secret(folder_.secret());
  }
}

bool SecretOperator::rotate(SimulatedNode& at) {
  const std::vector<std::string>& own = folder_.secret().authorities;
  const std::vector<Authority>& listed = at.life()->ring().description().security.authorities;
  if (own.size() == 1) {
    world_.trace.add(world_.events.now(), "operator", "appends a CA to the cluster secret");
    folder_.append();
  } else if (listed.front().certificate == own.back()) {
    world_.trace.add(world_.events.now(), "operator", "prunes the cluster secret");
    world_.sightings.saw(sighting::kSecretRotated);
    folder_.prune();
    return true;
  } else if (listed.back().certificate == own.back()) {
    at.ask(ClientSecurity{SecurityAction::kFinishRotation}, "finishes the rotation of the CA");
  } else {
    at.ask(ClientSecurity{SecurityAction::kRotateCa}, "rotates the CA");
  }
  return false;
}

}  // namespace ringkv::simulation
