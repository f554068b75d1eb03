// The verbs for API tokens, join tokens and TLS.
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/secret_file.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/security_text.h"
#include "tools/kvctl/text/table.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

template <class Report>
int print_security_report(const Session& session, const Result<Report>& report) {
  if (!report.ok()) return fail(report.status());
  write_out(session.target().json ? to_json(*report) + '\n' : to_text(*report));
  return kDone;
}

// Prints the state after a step, and then what to do next.
int print_tls_step(const Session& session, const Result<TlsStatus>& status, const std::string& advice) {
  const int exit_code = print_security_report(session, status);
  flush_out();
  if (status.ok()) complain(advice);
  return exit_code;
}

int print_revocation(const Session& session, const Result<Revocation>& revocation,
                     const std::string& subject) {
  if (!revocation.ok()) return fail(revocation.status());
  if (session.target().json) line_out(to_json(*revocation));
  complain(subject + " is revoked");
  if (!revocation->unconfirmed.empty()) {
    complain("warning: no confirmation from " + listed(revocation->unconfirmed) +
             "; a member that is cut off accepts the token until it is in contact with the others again");
  }
  return kDone;
}

// Nobody has the token's secret, so it would only block its name.
int withdraw_unsaved_token(Session& session, const std::string& name, const Status& why) {
  complain(why.message());
  const Result<Revocation> revocation = session.admin().revoke_token(name);
  if (revocation.ok()) {
    complain("token " + display_key(name) + " was revoked again");
    return kFailed;
  }
  complain("token " + display_key(name) + " may still exist; revoke it: " + revocation.status().to_string());
  return kUnknown;
}

// A role may be granted before its bucket is created, so this is no error. More often the name is mistyped.
void warn_of_missing_buckets(Session& session, const std::vector<std::string>& roles) {
  std::set<std::string> wanted;
  for (const std::string& role : roles) {
    const size_t colon = role.find(':');
    if (colon != std::string::npos && !role.ends_with(":*")) wanted.insert(role.substr(colon + 1));
  }
  if (wanted.empty()) return;
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok())
    return complain("warning: the token's buckets were not checked: " + buckets.status().to_string());
  std::vector<std::string> names;
  for (const BucketInfo& bucket : *buckets) {
    wanted.erase(bucket.name);
    if (!bucket.name.empty()) names.push_back(bucket.name);
  }
  for (const std::string& missing : wanted) {
    const std::optional<std::string> meant = nearest(missing, names);
    complain("warning: there is no bucket " + missing + (meant ? " (did you mean " + *meant + "?)" : "") +
             "; the role has no effect until you run `kvctl bucket create " + missing + "`");
  }
}

// The tokens are fetched first, because this connection may be refused afterwards.
int require_tls(Session& session, bool force) {
  const Result<std::vector<TokenInfo>> tokens = session.admin().tokens();
  if (!tokens.ok()) return fail(tokens.status());
  const Result<TlsStatus> status = session.admin().require_tls(force);
  const std::string list = "These tokens can log in when TLS is required:\n" + to_text(*tokens);
  if (status.ok() && !session.target().json) {
    write_out(list + '\n');
  } else if (!tokens->empty()) {
    std::cerr << list;
  }
  return print_tls_step(
      session, status, "clients now need TLS and a token; on a member's machine, kvctl --data DIR works too");
}

}  // namespace

int run(Session& session, const CreateTokenVerb& verb) {
  std::optional<SecretFile> file;
  if (!verb.out.empty()) {
    file.emplace(verb.out, verb.overwrite);
    if (const Status prepared = file->prepare(); !prepared.ok()) return fail(prepared);
  }
  const std::vector<std::string> http = file ? session.admin().http_addresses() : std::vector<std::string>();
  const Result<NewToken> token = session.admin().create_token(verb.name, verb.roles, verb.ttl);
  if (!token.ok()) return fail(token.status());
  const Status saved = file ? file->commit(credentials_json(*token, http) + '\n') : Status();
  if (!saved.ok()) return withdraw_unsaved_token(session, verb.name, saved);
  if (session.target().json) {
    line_out(to_json(*token));
  } else if (!file) {
    line_out(token->token);
  }
  flush_out();
  complain("created token " + display_key(verb.name) +
           (file ? "; use it with --credentials " + escaped(verb.out) : "; it can't be shown again"));
  warn_of_missing_buckets(session, token->info.roles);
  return kDone;
}

int run(Session& session, const ListTokensVerb&) {
  return print_security_report(session, session.admin().tokens());
}

int run(Session& session, const RevokeTokenVerb& verb) {
  return print_revocation(session, session.admin().revoke_token(verb.name),
                          "token " + display_key(verb.name));
}

int run(Session& session, const WhoAmIVerb&) {
  return print_security_report(session, session.admin().whoami());
}

int run(Session& session, const CreateJoinTokenVerb& verb) {
  const Result<JoinTokenInfo> token = session.admin().create_join_token(verb.ttl);
  if (!token.ok()) return fail(token.status());
  line_out(session.target().json ? to_json(*token) : token->token);
  flush_out();
  complain("join token " + hex(token->id) + " admits nodes until " + utc_text(token->expires_at_ms) +
           "; give it to kvnode with --join-token-file");
  return kDone;
}

int run(Session& session, const ListJoinTokensVerb&) {
  return print_security_report(session, session.admin().join_tokens());
}

int run(Session& session, const RevokeJoinTokenVerb& verb) {
  return print_revocation(session, session.admin().revoke_join_token(verb.id), "join token " + hex(verb.id));
}

int run(Session& session, const TlsStatusVerb&) {
  return print_security_report(session, session.admin().tls_status());
}

int run(Session& session, const TlsCaVerb&) {
  const Result<std::string> pem = session.admin().tls_ca();
  if (!pem.ok()) return fail(pem.status());
  write_out(
      session.target().json
          ? nlohmann::json{{"ca", *pem}}.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n'
          : *pem);
  return kDone;
}

int run(Session& session, const EnableTlsVerb&) {
  const Result<TlsStatus> status = session.admin().enable_tls();
  if (status.ok() && status->mode == "required")
    return print_tls_step(session, status, "TLS is already required");
  return print_tls_step(
      session, status,
      "compare each key with the fingerprint in that node's log. Then create tokens, move the "
      "clients to TLS, and run `kvctl tls require`");
}

int run(Session& session, const RequireTlsVerb& verb) { return require_tls(session, verb.force); }

int run(Session& session, const RotateCaVerb& verb) {
  if (verb.finish) {
    return print_tls_step(
        session, session.admin().finish_ca_rotation(),
        "the nodes switch to the new CA, and all join tokens are void. Clients trust the old CA "
        "until you give them the output of `kvctl tls ca` again. If the nodes have a cluster secret, remove "
        "the "
        "old CA from it with `kvctl secret create --prune`");
  }
  return print_tls_step(session, session.admin().rotate_ca(),
                        "`kvctl tls ca` now prints both CAs. Give them to all clients, and then run "
                        "`kvctl tls rotate-ca --finish`");
}

}  // namespace ringkv::tools
