// The rules that a client's requests and its waits share for sending, repeating and receiving.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "base/environment/random.h"
#include "base/time.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

// The node's deadline comes a little before the client's, because the node can say more about what it lacked.
inline Duration timeout_for_node(Duration left) {
  return left - std::min<Duration>(left / 20, std::chrono::milliseconds(100));
}

// Returns the pause after so many refusals. It doubles with each, and half of it is random.
inline Duration retry_pause(uint32_t refusals, Random& random) {
  constexpr Duration kFirst = std::chrono::milliseconds(50);
  constexpr Duration kLongest = std::chrono::milliseconds(800);
  const Duration longest = std::min(kLongest, kFirst * (1 << std::min<uint32_t>(refusals - 1, 8)));
  return longest / 2 + Duration(random.below(static_cast<uint64_t>(longest.count()) / 2 + 1));
}

// Names the client's site in a request for keys. A node would otherwise assume its own site.
inline void name_site(SiteNumber site, ClientRequest& request) {
  if (auto* put = std::get_if<ClientPut>(&request.body)) put->scope.site = site;
  if (auto* get = std::get_if<ClientGet>(&request.body)) get->scope.site = site;
  if (auto* scan = std::get_if<ClientScan>(&request.body)) scan->scope.site = site;
  if (auto* watch = std::get_if<ClientWatch>(&request.body)) watch->site = site;
  if (auto* waiting = std::get_if<ClientWaitingScan>(&request.body)) waiting->scan.scope.site = site;
}

// Ends the message of a local request that has timed out while only other sites served.
inline constexpr const char* kOwnSiteIsMissing =
    "no node of the client's site answers, and other sites don't serve its local requests";

// Keeps the values of a frame that comes ahead of a large reply.
inline Status collect_reply_values(const Frame& frame, std::string& values) {
  if (values.size() + frame.values.size() > kReplyBytesMax)
    return invalid_argument("a reply that exceeds the size limit");
  values += frame.values;
  return {};
}

}  // namespace ringkv
