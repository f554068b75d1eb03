#include "node/security/token_requests.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "node/security/tls_requests.h"
#include "replication/topology/ring_access.h"

namespace ringkv {
namespace {

constexpr uint64_t kTokenTtlMinMs = 1000;
constexpr uint64_t kTokenTtlMaxMs = uint64_t{3650} * 24 * 3600 * 1000;

Status check_token_ttl(uint64_t ttl_ms) {
  if (ttl_ms >= kTokenTtlMinMs && ttl_ms <= kTokenTtlMaxMs) return {};
  return invalid_argument("the ttl of a token must be between 1 second and 3650 days");
}

Result<std::vector<Grant>> grants_from(const std::vector<std::string>& roles) {
  if (roles.empty() || roles.size() > kGrantsMax)
    return invalid_argument(cat("a token needs 1 to ", kGrantsMax, " roles, not ", roles.size()));
  std::vector<Grant> grants;
  for (const std::string& role : roles) {
    const Result<Grant> grant = grant_from(role);
    if (!grant.ok()) return grant.status();
    if (!std::ranges::contains(grants, *grant)) grants.push_back(*grant);
  }
  return grants;
}

TokenInfo token_info(const ApiToken& token) {
  TokenInfo info{.name = token.name, .id = token.id, .created_at_ms = token.created_at_ms};
  for (const Grant& grant : token.grants) info.roles.push_back(to_text(grant));
  if (token.expires_at_ms != 0) info.expires_at_ms = token.expires_at_ms;
  return info;
}

// This node comes first.
std::vector<std::string> client_addresses(const ClusterMember& member) {
  std::vector<std::string> addresses = {member.states().own().client_address};
  for (const Member& other : member.ring().description().members) {
    const PeerState* state = member.states().find(other.node);
    if (other.node != member.self() && !other.lost && state != nullptr)
      addresses.push_back(state->client_address);
  }
  std::erase(addresses, std::string());
  return addresses;
}

void answer_revocation(const SecurityCall& call) {
  call.survey.run(call.deadline, [call, epoch = call.ring().epoch](const TlsStatus& status) {
    Revocation revocation;
    for (const MemberTls& member : status.members) {
      if (member.epoch < epoch) revocation.unconfirmed.push_back(member.name);
    }
    call.answer(SecurityReport{.revocation = std::move(revocation)});
  });
}

}  // namespace

void create_api_token(const SecurityCall& call) {
  const ClientSecurity& request = call.request;
  const Result<std::vector<Grant>> grants = grants_from(request.roles);
  if (call.failed(check_name("token name", request.name)) || call.failed(grants.status())) return;
  // The audit log and Redis clients use these two names for callers without a token.
  if (request.name == "anonymous" || request.name == "default")
    return call.answer(
        invalid_argument(cat("the token name ", request.name, " is reserved: choose another")));
  if (request.ttl_ms && call.failed(check_token_ttl(*request.ttl_ms))) return;
  if (call.failed(check_tls_is_on(call.ring()))) return;
  const TokenSecret secret = draw_token_secret(*call.keyring);
  const ClusterTime time = call.member.cluster_time();
  const ApiToken token{.id = secret.id,
                       .name = request.name,
                       .grants = *grants,
                       .secret_hash = secret.hash(),
                       .created_at_ms = time.now_ms(),
                       .expires_at_ms = request.ttl_ms ? time.now_ms() + *request.ttl_ms : 0};
  call.change_ring(new_api_token(token, time.confirmed_ms()), [token, secret](const SecurityCall& done) {
    done.answer(SecurityReport{.new_token = NewToken{token_info(token), api_token_text(secret),
                                                     ca_bundle_of(done), client_addresses(done.member)}});
  });
}

void list_api_tokens(const SecurityCall& call) {
  SecurityReport report;
  const uint64_t now_ms = call.now_ms();
  for (const ApiToken& token : call.ring().security.tokens) {
    if (!token.has_expired(now_ms)) report.tokens.push_back(token_info(token));
  }
  call.answer(std::move(report));
}

void revoke_api_token(const SecurityCall& call) {
  for (const ApiToken& token : call.ring().security.tokens) {
    if (token.name == call.request.name)
      return call.change_ring(without_api_token(token.id), answer_revocation);
  }
  call.answer(
      not_found(cat("there is no token named ", display_key(call.request.name), ": see `kvctl token list`")));
}

void create_join_token(const SecurityCall& call) {
  const uint64_t ttl_ms = call.request.ttl_ms.value_or(0);
  if (call.failed(check_token_ttl(ttl_ms)) || call.failed(check_tls_is_on(call.ring()))) return;
  if (call.ring().has_cluster_secret())
    return call.answer(invalid_argument(
        "this cluster was founded from a cluster secret, so it has no join tokens: start the new node with "
        "--cluster-secret-file"));
  const std::vector<std::string> authorities = call.ring().security.authority_certificates();
  // The token names the root of this node's certificate, so that must come from the present CA.
  if (!authorities.empty()) {
    if (call.failed(call.keyring->use_authorities(authorities))) return;
    if (!call.keyring->has_key_of(authorities.front()))
      return call.answer(unavailable(
          "this node does not have the key of the cluster's CA yet: ask another, or see `kvctl tls status`"));
  }
  const JoinSecret secret{call.keyring->certificate().root, draw_token_secret(*call.keyring)};
  const ClusterTime time = call.member.cluster_time();
  const JoinToken token{secret.token.id, secret.token.hash(), time.now_ms() + ttl_ms};
  RingEdit edit = new_join_token(token, authorities, time.confirmed_ms());
  call.change_ring(std::move(edit), [token, secret](const SecurityCall& done) {
    done.answer(SecurityReport{.join_tokens = {{token.id, token.expires_at_ms, join_token_text(secret)}}});
  });
}

void list_join_tokens(const SecurityCall& call) {
  SecurityReport report;
  const uint64_t now_ms = call.now_ms();
  for (const JoinToken& token : call.ring().security.join_tokens) {
    if (!token.has_expired(now_ms)) report.join_tokens.push_back({token.id, token.expires_at_ms});
  }
  call.answer(std::move(report));
}

void revoke_join_token(const SecurityCall& call) {
  const uint64_t id = call.request.id;
  if (call.ring().security.find_join_token(id) != nullptr)
    return call.change_ring(without_join_token(id), answer_revocation);
  call.answer(not_found(cat("there is no join token ", hex(id), ": see `kvctl join-token list`")));
}

}  // namespace ringkv
