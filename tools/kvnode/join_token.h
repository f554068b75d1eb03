// How kvnode gets its join token. The token is no setting, so that neither `ps` nor --print-config can show
// it.
#pragma once

#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "tools/kvnode/settings.h"

namespace ringkv::tools {

inline constexpr const char* kJoinTokenVariable = "RINGKV_JOIN_TOKEN";

struct GivenJoinToken {
  std::string text;   // empty: there is none
  std::string place;  // the file or the variable
};

// Reads --join-token-file or the variable. A node that is a member already needs no token, so it reads
// neither. An empty variable counts as not set.
Result<GivenJoinToken> read_join_token(const Settings& settings);

// Whether the settings name a file with a join token, or the variable holds one.
bool names_join_token(const Settings& settings);

// Adds the token's place to an error of Db::open that is about the token.
Status with_token_place(const Status& status, const GivenJoinToken& token);

// Fails if a token, a private key or a cluster secret was typed where a setting belongs. The error does not
// quote `text`.
Status check_holds_no_token(std::string_view text);

}  // namespace ringkv::tools
