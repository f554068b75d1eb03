#include "node/doors/resp/sentinel/candidates.h"

#include <map>
#include <utility>

#include "base/plants.h"
#include "base/ring/token.h"
#include "base/text.h"
#include "util/address.h"

namespace ringkv {
namespace {

bool names_loopback(std::string_view address) {
  return address.starts_with("127.") || address.starts_with("[::1]") || address.starts_with("localhost:");
}

}  // namespace

SentinelCandidates sentinel_candidates(const std::string& own_address, bool is_ready,
                                       const std::vector<const PeerState*>& others, const ClusterView& view) {
  SentinelCandidates candidates;
  for (const PeerState* state : others) {
    if (!view.is_reachable(state->node) && !planted(Plant::kNameUnreachableMaster)) continue;
    // A client on another machine would connect to itself.
    if (names_loopback(state->resp_address) && !names_loopback(own_address)) continue;
    if (state->fitness != Fitness::kStopping && host_port_from(state->resp_address).ok())
      candidates.push_back(state->resp_address);
  }
  if ((is_ready || candidates.empty()) && host_port_from(own_address).ok()) candidates.push_back(own_address);
  return candidates;
}

SentinelCandidates known_candidates(const RespSettings& settings) {
  return settings.ring() == nullptr ? SentinelCandidates() : settings.sentinel_candidates();
}

SentinelCandidates ranked_for_client(SentinelCandidates candidates, std::string_view client_address) {
  const std::string_view host = client_address.substr(0, client_address.rfind(':'));
  std::map<Token, std::string> ranked;
  for (const std::string& address : candidates) ranked[token_of(sha1_of(cat(host, " ", address)))] = address;
  candidates.clear();
  for (auto& entry : ranked) candidates.push_back(std::move(entry.second));
  return candidates;
}

}  // namespace ringkv
