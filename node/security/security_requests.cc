#include "node/security/security_requests.h"

#include "node/security/key_keeper.h"
#include "node/security/tls_requests.h"
#include "node/security/token_requests.h"

namespace ringkv {

void serve_security(const SecurityCall& call, bool is_from_member) {
  const SecurityAction action = call.request.action;
  // A plain link is still heard for some seconds after TLS is enabled. These two answers are safe even then,
  // because they leave over a link on which the member has proved its key.
  const bool is_for_members = action == SecurityAction::kMemberReport || action == SecurityAction::kCaKeys;
  if (is_for_members != is_from_member)
    return call.answer(
        forbidden(is_for_members ? "only members may ask for this" : "members don't forward this request"));
  switch (action) {
    case SecurityAction::kWhoAmI:
      break;  // The node answers it where it knows the caller.
    case SecurityAction::kCreateToken:
      return create_api_token(call);
    case SecurityAction::kListTokens:
      return list_api_tokens(call);
    case SecurityAction::kRevokeToken:
      return revoke_api_token(call);
    case SecurityAction::kCreateJoinToken:
      return create_join_token(call);
    case SecurityAction::kListJoinTokens:
      return list_join_tokens(call);
    case SecurityAction::kRevokeJoinToken:
      return revoke_join_token(call);
    case SecurityAction::kTlsStatus:
      return show_tls_status(call);
    case SecurityAction::kTlsCa:
      return show_ca(call);
    case SecurityAction::kEnableTls:
      return enable_tls(call);
    case SecurityAction::kRequireTls:
      return require_tls(call);
    case SecurityAction::kRotateCa:
      return rotate_ca(call);
    case SecurityAction::kFinishRotation:
      return finish_rotation(call);
    case SecurityAction::kMemberReport:
      return call.answer(call.survey.own_answer());
    case SecurityAction::kCaKeys:
      return call.answer(SecurityReport{.pem = call.ring().security.is_on() && shares_ca_keys(call.ring())
                                                   ? call.keyring->export_keys()
                                                   : ""});
  }
  call.answer(invalid_argument("this request is not served here"));
}

}  // namespace ringkv
