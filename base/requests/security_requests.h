// The requests about TLS and tokens, and their answer. They share one kind, because only operators send them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/request_traits.h"
#include "ringkv/security.h"

namespace ringkv {

// The numbers are part of the client protocol.
enum class SecurityAction : uint8_t {
  kWhoAmI = 0,
  kCreateToken = 1,
  kListTokens = 2,
  kRevokeToken = 3,
  kCreateJoinToken = 4,
  kListJoinTokens = 5,
  kRevokeJoinToken = 6,
  kTlsStatus = 7,
  kTlsCa = 8,
  kEnableTls = 9,
  kRequireTls = 10,
  kRotateCa = 11,
  kFinishRotation = 12,
  // Only members may ask these two of each other.
  kMemberReport = 13,
  kCaKeys = 14,
  kLast = kCaKeys,
};

struct ClientSecurity {
  SecurityAction action = SecurityAction::kWhoAmI;
  std::string name = {};  // of an API token
  std::vector<std::string> roles = {};
  std::optional<uint64_t> ttl_ms = {};
  uint64_t id = 0;  // of a join token
  bool force = false;
  std::string node = {};  // the member that another member asks

  static constexpr RequestTraits kTraits{.name = "security",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 33, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.action, {.number = 1});
    field(self.name, {.number = 2});
    field(self.roles, {.number = 3});
    field(self.ttl_ms, {.number = 4});
    field(self.id, {.number = 5, .form = reports::Form::kHex});
    field(self.force, {.number = 6});
    field(self.node, {.number = 7});
  }
};

// Each action fills in one of the fields.
struct SecurityReport {
  std::optional<CallerInfo> caller = {};
  std::optional<NewToken> new_token = {};
  std::vector<TokenInfo> tokens = {};
  std::vector<JoinTokenInfo> join_tokens = {};
  std::optional<Revocation> revocation = {};
  std::optional<TlsStatus> status = {};
  std::optional<MemberTls> member = {};
  std::string pem = {};  // certificates, or keys for another member
};

}  // namespace ringkv
