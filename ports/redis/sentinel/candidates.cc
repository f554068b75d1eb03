#include "ports/redis/sentinel/candidates.h"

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

SentinelView sentinel_view(const std::vector<const PeerState*>& others, const ClusterView& view,
                           const std::string& own_address, bool is_ready, bool is_cut_off) {
  SentinelView site{.other_members = others.size(), .is_cut_off = is_cut_off};
  for (const PeerState* state : others) {
    if (state == nullptr || state->fitness == Fitness::kStopping || !host_port_from(state->resp_address).ok())
      continue;
    // A client on another machine would connect to itself.
    if (names_loopback(state->resp_address) && !names_loopback(own_address)) continue;
    bool answers = view.is_reachable(state->node);
    if (planted(Plant::kNameUnreachableMaster)) answers = true;
    (answers ? site.candidates : site.unreachable).push_back(state->resp_address);
  }
  if (!is_cut_off && (is_ready || site.candidates.empty()) && host_port_from(own_address).ok())
    site.candidates.push_back(own_address);
  return site;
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
