#include "replication/topology/ring_access.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

// `change` edits the security of a copy of the ring.
template <class Change>
RingEdit security_edit(Change change) {
  return [change = std::move(change)](RingDescription ring) -> Result<RingDescription> {
    if (Status status = check_tls_is_on(ring); !status.ok()) return status;
    if (Status status = change(ring.security); !status.ok()) return status;
    return ring;
  };
}

// If the list is full, this erases the token that expired first. `kind` names the tokens in the error.
template <class Token>
Status make_room(std::vector<Token>& tokens, size_t count_max, std::string_view kind, uint64_t confirmed_ms) {
  if (tokens.size() < count_max) return {};
  const auto expiry = [confirmed_ms](const Token& token) {
    return token.has_expired(confirmed_ms) ? token.expires_at_ms : UINT64_MAX;
  };
  const auto first = std::min_element(tokens.begin(), tokens.end(),
                                      [&](const Token& a, const Token& b) { return expiry(a) < expiry(b); });
  if (!first->has_expired(confirmed_ms)) {
    return invalid_argument(
        cat("the cluster has ", count_max, " ", kind, ", which is the limit: revoke one first",
            confirmed_ms == 0 ? ", or correct the members' clocks so that expired ones can be erased" : ""));
  }
  tokens.erase(first);
  return {};
}

std::string former_holders_text(const Authority& authority) {
  std::string names;
  for (const std::string& name : authority.former_holders) names += (names.empty() ? "" : ", ") + name;
  return names;
}

}  // namespace

Status check_tls_is_on(const RingDescription& ring) {
  if (ring.security.is_on()) return {};
  return invalid_argument(
      "this cluster's TLS mode is off: restart each node with --tls, then run `kvctl tls enable`");
}

RingEdit enabled_tls(RingSecurity security) {
  return [security = std::move(security)](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.security.is_on()) return ring;
    for (const Member& member : ring.members) {
      if (!member.lost && security.find_key(member.disk) == nullptr)
        return unavailable(cat(member.name, " has joined meanwhile, so TLS was not enabled: try again"));
    }
    if (ring.plan && !ring.waiting.empty())
      return forbidden(
          "TLS was not enabled, because a plan is drafted while nodes wait to join: commit or cancel it "
          "first");
    RingDescription next = ring;
    next.security = security;
    // These have shown no key, so a plan must not make them members. Each has to ask again, with a join
    // token.
    next.waiting.clear();
    return next;
  };
}

RingEdit required_tls() {
  return security_edit([](RingSecurity& security) {
    security.mode = TlsMode::kRequired;
    return Status();
  });
}

RingEdit second_authority(std::string certificate) {
  return security_edit([certificate = std::move(certificate)](RingSecurity& security) {
    if (security.authorities.front().certificate == certificate ||
        security.authorities.back().certificate == certificate)
      return Status();
    security.authorities.resize(1);
    security.authorities.push_back({certificate});
    return Status();
  });
}

RingEdit finished_rotation(std::string certificate) {
  return security_edit([certificate = std::move(certificate)](RingSecurity& security) {
    if (security.authorities.front().certificate == certificate) return Status();
    if (security.authorities.back().certificate != certificate)
      return unavailable("the second CA has been replaced meanwhile: see `kvctl tls status`");
    security.authorities.erase(security.authorities.begin());
    security.join_tokens.clear();
    return Status();
  });
}

RingEdit new_api_token(ApiToken token, uint64_t confirmed_ms) {
  return security_edit([token = std::move(token), confirmed_ms](RingSecurity& security) {
    if (security.find_token(token.id) != nullptr) return Status();
    std::vector<ApiToken>& tokens = security.tokens;
    const auto has_its_name = [&token](const ApiToken& one) { return one.name == token.name; };
    std::erase_if(tokens,
                  [&](const ApiToken& one) { return has_its_name(one) && one.has_expired(confirmed_ms); });
    if (std::any_of(tokens.begin(), tokens.end(), has_its_name))
      return invalid_argument(
          cat("a token named ", token.name, " exists already: choose another name, or revoke it first"));
    if (Status status = make_room(tokens, kApiTokensMax, "tokens", confirmed_ms); !status.ok()) return status;
    const auto place = std::find_if(tokens.begin(), tokens.end(),
                                    [&token](const ApiToken& one) { return one.name > token.name; });
    tokens.insert(place, token);
    return Status();
  });
}

RingEdit new_join_token(JoinToken token, std::vector<std::string> authorities, uint64_t confirmed_ms) {
  return security_edit(
      [token = std::move(token), authorities = std::move(authorities), confirmed_ms](RingSecurity& security) {
        if (security.find_join_token(token.id) != nullptr) return Status();
        if (security.authority_certificates() != authorities)
          return unavailable("the CA has been rotated meanwhile: try again");
        Status status = make_room(security.join_tokens, kJoinTokensMax, "join tokens", confirmed_ms);
        if (status.ok()) security.join_tokens.push_back(token);
        return status;
      });
}

RingEdit without_api_token(uint64_t id) {
  return security_edit([id](RingSecurity& security) {
    std::erase_if(security.tokens, [id](const ApiToken& token) { return token.id == id; });
    return Status();
  });
}

RingEdit without_join_token(uint64_t id) {
  return security_edit([id](RingSecurity& security) {
    std::erase_if(security.join_tokens, [id](const JoinToken& token) { return token.id == id; });
    return Status();
  });
}

std::vector<std::string> security_warnings(const RingSecurity& security) {
  if (security.authorities.empty()) return {};
  const Authority& latest = security.authorities.back();
  const Authority& issuing = security.authorities.front();
  const std::string risk = " may still have the key of the cluster's CA, and could pose as a node to clients";
  if (!latest.former_holders.empty())
    return {cat("former members (", former_holders_text(latest), ")", risk, ": run `kvctl tls rotate-ca`")};
  if (security.authorities.size() == 1) return {};
  const std::string advice =
      "give the output of `kvctl tls ca` to all clients, then run `kvctl tls rotate-ca --finish`";
  if (issuing.former_holders.empty()) return {cat("a rotation of the CA is not finished: ", advice)};
  return {cat("former members (", former_holders_text(issuing), ")", risk, ": ", advice)};
}

}  // namespace ringkv
