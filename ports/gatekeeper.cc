#include "ports/gatekeeper.h"

#include <utility>

#include "base/environment/listeners.h"
#include "base/security/member_proof.h"
#include "base/security/secret_tokens.h"
#include "base/text.h"

namespace ringkv {
namespace {

// The ring forgets a revoked token, so the message can't tell it from a mistyped one.
Status wrong_token() { return forbidden("wrong token"); }
// Only a client that has shown the token's secret gets this message.
Status expired_token() { return forbidden("wrong token: it has expired"); }

Status tls_is_required(ListenerId door) {
  if (door == kHttpListener.id)
    return forbidden(
        "this cluster requires TLS and a token: use https://, and send the header Authorization: Bearer "
        "TOKEN");
  if (door == kRespListener.id)
    return forbidden(
        "this cluster requires TLS and a token: use rediss:// or redis-cli --tls, and send AUTH TOKEN");
  return forbidden(
      "this cluster requires TLS and a token: connect with a credentials file (kvctl --credentials FILE, or "
      "the client's option credentials_file), and upgrade a client that has no such option");
}

Status token_is_required(ListenerId door) {
  if (door == kHttpListener.id)
    return forbidden("this cluster requires a token: send the header Authorization: Bearer TOKEN");
  if (door == kRespListener.id) return forbidden("this cluster requires a token: send AUTH TOKEN");
  return forbidden(
      "this cluster requires a token: connect with a credentials file (kvctl --credentials FILE), or use "
      "kvctl --data DIR on a member's machine");
}

Status not_a_member_key(const VerifiedIdentity& proved) {
  const std::string problem = proved.problem.empty() ? "" : cat(" (", proved.problem, ")");
  return forbidden(cat("this cluster requires a token, and the client's key ", proved.name,
                       " is not the key of a member", problem, "; a removed member's key no longer counts"));
}

Status member_was_removed(std::string_view name) {
  return forbidden(cat("the client's key belonged to ", name,
                       ", which was removed from the cluster or has a new key: use a token, or the data "
                       "directory of a member"));
}

Caller caller_without_token(const Remote& remote, ListenerId door, Role role) {
  Caller caller = anonymous_caller(remote.address, door);
  caller.principal.role = role;
  caller.encrypted = remote.identity.encrypted;
  return caller;
}

}  // namespace

std::string_view door_name(ListenerId door) {
  for (const Listener& listener : {kClientListener, kHttpListener, kRespListener}) {
    if (listener.id == door) return listener.name;
  }
  return {};
}

const Gatekeeper& Gatekeeper::without_logins() {
  static const auto& kOpen = *new Gatekeeper{Parts()};
  return kOpen;
}

void Gatekeeper::on_ring(const RingDescription& ring) {
  for (const NodeKey& key : ring_.security.keys) {
    const NodeKey* kept = ring.security.find_key(key.disk);
    if (kept == nullptr || kept->fingerprint != key.fingerprint) former_keys_.push_back(key);
  }
  while (former_keys_.size() > kFormerKeysMax) former_keys_.pop_front();
  knows_ring_ = true;
  ring_.members = ring.members;
  ring_.security = ring.security;
  token_positions_.clear();
  for (size_t i = 0; i < ring_.security.tokens.size(); ++i) token_positions_[ring_.security.tokens[i].id] = i;
}

Result<Caller> Gatekeeper::log_in(const Remote& remote, ListenerId door, std::string_view token) const {
  Result<Caller> caller = identify(remote, door, token);
  if (caller.status().code() == StatusCode::kForbidden)
    report_refusal(caller_without_token(remote, door, Role::kNone), "login", "", caller.status());
  return caller;
}

Result<Caller> Gatekeeper::admit_guest(const Remote& remote, ListenerId door) const {
  Caller guest = caller_without_token(remote, door, Role::kNone);
  const Status status = check(guest);
  if (status.ok()) return guest;
  report_refusal(guest, "login", "", status);
  return status;
}

Result<Caller> Gatekeeper::identify(const Remote& remote, ListenerId door, std::string_view token) const {
  if (remote.identity.is_local) return Caller{{"the store's user", Role::kAdmin}, remote.address, door};
  if (parts_.has_keyring && !knows_ring_)
    return unavailable("this node is starting and does not know yet who may connect: try again");
  Caller caller = caller_without_token(remote, door, Role::kAdmin);
  if (mode() == TlsMode::kOff) return caller;
  if (!token.empty()) {
    if (!caller.encrypted)
      return forbidden("a token must not be sent without TLS: revoke it, and connect with TLS and a new one");
    Result<Principal> principal = principal_of(token);
    if (!principal.ok()) return principal.status();
    caller.principal = *std::move(principal);
    caller.anonymous = false;
    return caller;
  }
  if (door == kClientListener.id && !remote.identity.name.empty()) {
    if (const Member* member = proven_member(ring_, remote.identity)) {
      caller.principal.name = "node " + member->name;
      caller.anonymous = false;
      return caller;
    }
    if (const std::optional<std::string> name = former_member(remote.identity))
      return member_was_removed(*name);
    if (mode() == TlsMode::kRequired) return not_a_member_key(remote.identity);
  }
  if (Status status = check(caller); !status.ok()) return status;
  return caller;
}

Result<Principal> Gatekeeper::principal_of(std::string_view token) const {
  const Result<TokenSecret> sent = api_token_from(token);
  if (!sent.ok()) return wrong_token();
  const ApiToken* known = listed_token(sent->id);
  // The secret is hashed for an unknown id too, so that the time taken does not tell which ids exist.
  const bool matches = sent->matches(known == nullptr ? std::string_view() : known->secret_hash);
  const bool is_known = known != nullptr && matches;
  if (is_known && !has_expired(*known))
    return Principal{.name = known->name, .grants = known->grants, .token = known->id};
  if (parts_.is_serving()) return is_known ? expired_token() : wrong_token();
  return unavailable("this node is not serving and can't check the token: ask another node, or try again");
}

const ApiToken* Gatekeeper::listed_token(uint64_t id) const {
  const auto position = token_positions_.find(id);
  return position == token_positions_.end() ? nullptr : &ring_.security.tokens[position->second];
}

bool Gatekeeper::has_expired(const ApiToken& token) const {
  return token.expires_at_ms != 0 && token.has_expired(parts_.wall_now() / 1000);
}

std::optional<std::string> Gatekeeper::former_member(const VerifiedIdentity& proved) const {
  const RingSecurity& security = ring_.security;
  for (const NodeKey& key : former_keys_) {
    if (key.fingerprint == proved.name) return key.name;
  }
  for (const NodeKey& key : security.keys) {
    const Member* member = key.fingerprint == proved.name ? ring_.find_member(key.name) : nullptr;
    if (member != nullptr && member->lost) return key.name;
  }
  for (const RetiredName& retired : security.retired) {
    if (check_certificate_name(security, retired.name, proved).ok()) return retired.name;
  }
  return std::nullopt;
}

Status Gatekeeper::check(const Caller& caller) const {
  if (caller.principal.token != 0) {
    const ApiToken* token = listed_token(caller.principal.token);
    if (token == nullptr) return wrong_token();
    return has_expired(*token) ? expired_token() : Status();
  }
  if (!caller.anonymous || mode() != TlsMode::kRequired) return {};
  if (!caller.encrypted) return tls_is_required(caller.door);
  return caller.principal.role == Role::kNone ? Status() : token_is_required(caller.door);
}

Status Gatekeeper::check(const Caller& caller, const VerifiedIdentity& proved) const {
  if (caller.anonymous || caller.principal.token != 0 || proved.is_local) return check(caller);
  if (proven_member(ring_, proved) != nullptr) return {};
  return member_was_removed(former_member(proved).value_or(caller.principal.name));
}

void Gatekeeper::report_refusal(const Caller& caller, std::string_view action, std::string_view target,
                                const Status& why) const {
  parts_.audit({.who = caller.principal.name,
                .from = caller.from,
                .door = std::string(door_name(caller.door)),
                .action = std::string(action),
                .target = std::string(target),
                .outcome = why.to_string(),
                .is_refusal = true});
}

CallerInfo Gatekeeper::describe(const Caller& caller) const {
  const Principal& principal = caller.principal;
  CallerInfo info{
      .name = principal.name, .encrypted = caller.encrypted, .mode = std::string(name_of(mode()))};
  if (principal.role != Role::kNone) info.roles.push_back(to_text(Grant{principal.role}));
  for (const Grant& grant : principal.grants) info.roles.push_back(to_text(grant));
  if (const ApiToken* token = listed_token(principal.token); token != nullptr && token->expires_at_ms != 0)
    info.expires_at_ms = token->expires_at_ms;
  return info;
}

}  // namespace ringkv
