// The text of API tokens and join tokens, and the hashes by which the ring knows their secrets.
//
//   rkt1.ID.SECRET        an API token
//   rkj1.ROOT.ID.SECRET   a join token; ROOT is the SHA-256 of the cluster's root certificate
//
// All parts are lower-case hex: 16 digits for ID, and 64 for the others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/security/keyring.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr size_t kTokenSecretBytes = 32;

struct TokenSecret {
  uint64_t id = 0;  // never zero
  std::string secret;

  // The SHA-256 of the secret.
  std::string hash() const;
  // Compares in constant time.
  bool matches(std::string_view secret_hash) const;
};

struct JoinSecret {
  std::string root;  // in hex
  TokenSecret token;
};

TokenSecret draw_token_secret(Keyring& keyring);

std::string api_token_text(const TokenSecret& token);
std::string join_token_text(const JoinSecret& join);

// Both ignore white space around the text. Their errors are INVALID_ARGUMENT, and never quote the text.
Result<TokenSecret> api_token_from(std::string_view text);
Result<JoinSecret> join_token_from(std::string_view text);

}  // namespace ringkv
