// A ring description with two members' keys and with tokens, for the tests of logins and roles.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/ring/ring_description.h"
#include "base/security/secret_tokens.h"
#include "base/time.h"

namespace ringkv {

struct SecureRing {
  explicit SecureRing(TlsMode mode = TlsMode::kRequired) {
    description.security.mode = mode;
    for (const uint64_t number : {1U, 2U}) {
      Member& member = description.members.emplace_back();
      member.name = "n" + std::to_string(number);
      member.node = NodeId{number};
      member.disk = DiskId{number};
      if (mode != TlsMode::kOff)
        description.security.keys.push_back({member.disk, member.name, "key of " + member.name});
    }
  }

  // Returns the token's text.
  std::string add_token(const std::string& name, const std::vector<std::string>& roles,
                        uint64_t expires_at_ms = 0) {
    ++last_id;
    const TokenSecret secret{last_id, std::string(kTokenSecretBytes, static_cast<char>(last_id))};
    ApiToken token{.id = last_id, .name = name, .secret_hash = secret.hash(), .expires_at_ms = expires_at_ms};
    for (const std::string& role : roles) token.grants.push_back(*grant_from(role));
    description.security.tokens.push_back(token);
    return api_token_text(secret);
  }
  void revoke(std::string_view name) {
    std::erase_if(description.security.tokens, [name](const ApiToken& token) { return token.name == name; });
  }
  void remove_n2() {
    description.members.pop_back();
    description.security.keys.pop_back();
  }

  RingDescription description;
  uint64_t last_id = 0;
};

inline Remote plain_client() { return {"10.0.0.9:5000"}; }
inline Remote tls_client(const std::string& key = "") {
  return {"10.0.0.9:5000", {.name = key, .encrypted = true}};
}

// Its wall time is its steady time, so both move together.
class MovingClock final : public Clock {
 public:
  Time now() const override { return now_; }
  WallMicros wall_now() const override { return static_cast<WallMicros>(now_.time_since_epoch().count()); }
  uint64_t wall_ms() const { return wall_now() / 1000; }
  void advance(Duration by) { now_ += by; }

 private:
  Time now_{std::chrono::hours(1)};
};

}  // namespace ringkv
