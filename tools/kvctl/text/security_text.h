// Tokens and the state of TLS, for a person at a terminal.
#pragma once

#include <string>
#include <vector>

#include "ringkv/security.h"

namespace ringkv::tools {

std::string to_text(const std::vector<TokenInfo>& tokens);
std::string to_text(const std::vector<JoinTokenInfo>& tokens);
std::string to_text(const CallerInfo& caller);
std::string to_text(const TlsStatus& status);

}  // namespace ringkv::tools
