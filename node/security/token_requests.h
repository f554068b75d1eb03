// Serves the requests that create, list and revoke API tokens and join tokens. Each answers its call once.
#pragma once

#include "node/security/security_call.h"

namespace ringkv {

void create_api_token(const SecurityCall& call);
void list_api_tokens(const SecurityCall& call);
void revoke_api_token(const SecurityCall& call);

void create_join_token(const SecurityCall& call);
void list_join_tokens(const SecurityCall& call);
void revoke_join_token(const SecurityCall& call);

}  // namespace ringkv
