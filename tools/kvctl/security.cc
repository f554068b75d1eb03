// The verbs for API tokens, join tokens and TLS.
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/secret_file.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/security_text.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

struct CreateTokenVerb {
  std::string name;
  std::vector<std::string> roles;
  std::optional<std::chrono::milliseconds> ttl;
  std::string out;  // the credentials file; empty: the token is printed
  bool overwrite = false;
};

struct RevokeTokenVerb {
  std::string name;
  bool strict = true;
};

struct CreateJoinTokenVerb {
  std::chrono::milliseconds ttl = std::chrono::hours(1);
};

struct RevokeJoinTokenVerb {
  uint64_t id = 0;
  bool strict = true;
};

struct RequireTlsVerb {
  bool force = false;
};

struct RotateCaVerb {
  bool finish = false;
};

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

int print_revocation(const Session& session, const Result<Revocation>& revocation, const std::string& subject,
                     bool strict) {
  if (!revocation.ok()) return fail(revocation.status());
  if (session.target().json) line_out(to_json(*revocation));
  complain(subject + " is revoked");
  if (revocation->unconfirmed.empty()) return kDone;
  complain("warning: no confirmation from " + listed(revocation->unconfirmed) +
           "; a member that is cut off accepts the token until it is in contact with the others again");
  return end_incomplete("the revocation needs no repeat, but stop or reconnect each such member", strict);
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

int run_create_token(Session& session, const CreateTokenVerb& verb) {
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

int run_list_tokens(Session& session) { return print_security_report(session, session.admin().tokens()); }

int run_revoke_token(Session& session, const RevokeTokenVerb& verb) {
  return print_revocation(session, session.admin().revoke_token(verb.name), "token " + display_key(verb.name),
                          verb.strict);
}

int run_whoami(Session& session) { return print_security_report(session, session.admin().whoami()); }

int run_create_join_token(Session& session, const CreateJoinTokenVerb& verb) {
  const Result<JoinTokenInfo> token = session.admin().create_join_token(verb.ttl);
  if (!token.ok()) return fail(token.status());
  line_out(session.target().json ? to_json(*token) : token->token);
  flush_out();
  complain("join token " + hex(token->id) + " admits nodes until " + utc_text(token->expires_at_ms) +
           "; give it to kvnode with --join-token-file");
  return kDone;
}

int run_list_join_tokens(Session& session) {
  return print_security_report(session, session.admin().join_tokens());
}

int run_revoke_join_token(Session& session, const RevokeJoinTokenVerb& verb) {
  return print_revocation(session, session.admin().revoke_join_token(verb.id), "join token " + hex(verb.id),
                          verb.strict);
}

int run_tls_status(Session& session) { return print_security_report(session, session.admin().tls_status()); }

int run_tls_ca(Session& session) {
  const Result<std::string> pem = session.admin().tls_ca();
  if (!pem.ok()) return fail(pem.status());
  write_out(
      session.target().json
          ? nlohmann::json{{"ca", *pem}}.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n'
          : *pem);
  return kDone;
}

int run_enable_tls(Session& session) {
  const Result<TlsStatus> status = session.admin().enable_tls();
  if (status.ok() && status->mode == "required")
    return print_tls_step(session, status, "TLS is already required");
  return print_tls_step(
      session, status,
      "compare each key with the fingerprint in that node's log. Then create tokens, move the "
      "clients to TLS, and run `kvctl tls require`");
}

int run_require_tls(Session& session, const RequireTlsVerb& verb) { return require_tls(session, verb.force); }

int run_rotate_ca(Session& session, const RotateCaVerb& verb) {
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

// An error message would quote a token that is typed in place of its name or id.
void refuse_typed_secret(const std::string& word, const std::string& text, const std::string& list_verb) {
  if (!text.contains("rkt1.") && !text.contains("rkj1.")) return;
  throw CLI::ValidationError(word, "this is the token itself; `kvctl " + list_verb + "` shows its " + word);
}

bool looks_like_role(const std::string& word) {
  return word == "read" || word == "write" || word == "monitor" || word == "admin" || word.contains(':');
}

}  // namespace

void add_tokens(CommandLine& line) {
  CLI::App& token =
      line.verb("token", "Create, list and revoke API tokens",
                "kvctl --data /var/lib/ringkv/data token create shop --role 'write:*' --out shop.json");
  token.require_subcommand(0, 1);

  CLI::App& create = line.verb(
      token, "create",
      "Create an API token\n"
      "The token is printed once, or written to a credentials file. The cluster keeps only its hash. To "
      "change a token, create another one and revoke the first.",
      "kvctl token create shop --role write:carts --role read:prices --out shop.json\n"
      "(umask 077; kvctl token create prometheus --role monitor --ttl 365d > prometheus.token)");
  add_words(create, {{"NAME", "The token's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  auto& asked = line.keep<CreateTokenVerb>();
  create
      .add_option(
          "--role", asked.roles,
          "What the token may do; give one or more. read and write are for the default bucket, "
          "read:BUCKET and write:BUCKET for that bucket, and read:* and write:* for all. write includes "
          "read. monitor sees the cluster's state, but no key or value. admin may do everything")
      ->delimiter(',')
      ->type_name("ROLE");
  add_duration(create, "--ttl", asked.ttl, "Let the token expire after this time (default: never)");
  create
      .add_option("--out", asked.out,
                  "Write a credentials file with the nodes, the CA and the token. Only you can read it")
      ->type_name("FILE");
  create.add_flag("--overwrite", asked.overwrite, "Replace the file of --out if it exists");
  line.when_given(create, [&]() -> Verb {
    // --role takes all the words that follow it, so it may have taken the name too.
    if (create.count("NAME") == 0 && asked.roles.size() > 1 && !looks_like_role(asked.roles.back())) {
      asked.name = as_typed(asked.roles.back());
      asked.roles.pop_back();
    } else {
      asked.name = line.words(create)[0];
    }
    if (asked.roles.empty()) throw CLI::RequiredError("--role");
    if (create.count("--out") > 0) asked.out = path_of_out_flag(asked.out);
    return {&run_create_token, asked};
  });

  line.stands_for(line.verb(token, "list", "List the API tokens, without their secrets", "kvctl token list"),
                  {&run_list_tokens});

  CLI::App& revoke = line.verb(token, "revoke",
                               "Revoke an API token, and end its connections\n"
                               "The command names the members that have not confirmed it, and then exits "
                               "with 3. Such a member accepts the "
                               "token until it is in contact with the others again.",
                               "kvctl token revoke shop");
  add_words(revoke, {{"NAME", "The token's name"}});
  auto& revoking = line.keep<RevokeTokenVerb>();
  add_strict(revoke, revoking.strict, "a member has not confirmed the revocation");
  line.when_given(revoke, [&]() -> Verb {
    const std::string name = line.words(revoke)[0];
    refuse_typed_secret("NAME", name, "token list");
    return {&run_revoke_token, RevokeTokenVerb{name, revoking.strict}};
  });
}

void add_join_tokens(CommandLine& line) {
  CLI::App& token = line.verb("join-token", "Create, list and revoke the tokens that admit new nodes",
                              "(umask 077; kvctl join-token create > join.token)");
  token.require_subcommand(0, 1);

  CLI::App& create =
      line.verb(token, "create",
                "Create a join token and print it\n"
                "It admits any number of nodes until it expires. Give it to a new node with kvnode's "
                "--join-token-file.",
                "(umask 077; kvctl join-token create --ttl 10m > join.token)");
  auto& asked = line.keep<CreateJoinTokenVerb>();
  add_duration(create, "--ttl", asked.ttl, "Let the token expire after this time (default: 1h)");
  line.when_given(create, [&]() -> Verb {
    (void)line.words(create);
    return {&run_create_join_token, asked};
  });

  line.stands_for(
      line.verb(token, "list", "List the join tokens, without their secrets", "kvctl join-token list"),
      {&run_list_join_tokens});

  CLI::App& revoke = line.verb(token, "revoke",
                               "Revoke a join token\n"
                               "Nodes that have joined with it stay members.",
                               "kvctl join-token revoke 3f9a1c0b7d2e4a65");
  add_words(revoke, {{"ID", "The token's id, as `kvctl join-token list` shows it"}});
  auto& revoking = line.keep<RevokeJoinTokenVerb>();
  add_strict(revoke, revoking.strict, "a member has not confirmed the revocation");
  line.when_given(revoke, [&]() -> Verb {
    const std::string typed = line.words(revoke)[0];
    refuse_typed_secret("ID", typed, "join-token list");
    const std::optional<uint64_t> id = from_hex(lower_case(without_blanks(typed)));
    if (!id) throw CLI::ValidationError("ID", "an id has 16 hex digits; see `kvctl join-token list`");
    return {&run_revoke_join_token, RevokeJoinTokenVerb{*id, revoking.strict}};
  });
}

void add_tls(CommandLine& line) {
  CLI::App& tls =
      line.verb("tls", "Show the state of TLS, turn it on, and rotate the CA", "kvctl tls status");
  tls.require_subcommand(0, 1);

  line.stands_for(
      line.verb(tls, "status",
                "Show the TLS mode and each member's key\n"
                "It also shows when the certificates expire, and how many plain or tokenless requests each "
                "member has served in the last 10 minutes.",
                "kvctl tls status"),
      {&run_tls_status});
  line.stands_for(
      line.verb(tls, "ca", "Print the certificates that clients must trust, as PEM", "kvctl tls ca > ca.pem"),
      {&run_tls_ca});
  line.stands_for(
      line.verb(tls, "enable",
                "Encrypt the traffic between the nodes, and let clients use TLS and tokens\n"
                "The mode goes from off to optional, and plain clients may still do everything. Every member "
                "must be up and run with --tls. Compare the printed fingerprints with those in the nodes' "
                "logs. This can't be undone.",
                "kvctl tls enable"),
      {&run_enable_tls});

  CLI::App& require =
      line.verb(tls, "require",
                "Refuse clients without TLS and a token\n"
                "The mode goes from optional to required. The command lists the tokens. It refuses if "
                "a member does not answer, or if a plain or tokenless client has read or written a "
                "key in the last minute. This can't be undone.",
                "kvctl tls require");
  auto& required = line.keep<RequireTlsVerb>();
  require.add_flag("--force", required.force, "Require them in spite of such members and clients");
  line.when_given(require, [&]() -> Verb {
    (void)line.words(require);
    return {&run_require_tls, required};
  });

  CLI::App& rotate = line.verb(
      tls, "rotate-ca",
      "Replace the cluster's CA, in two steps\n"
      "The first step makes a second CA. Give the output of `kvctl tls ca` to all clients "
      "before you finish. Rotate the CA after a member was lost or removed, because it still "
      "has the CA's key. A cluster that was founded from a cluster secret takes the newest CA of that "
      "secret instead; see `kvctl secret create --help`.",
      "kvctl tls rotate-ca && kvctl tls ca > ca.pem\n"
      "kvctl tls rotate-ca --finish");
  auto& rotation = line.keep<RotateCaVerb>();
  rotate.add_flag("--finish", rotation.finish, "Switch to the second CA, and void all join tokens");
  line.when_given(rotate, [&]() -> Verb {
    (void)line.words(rotate);
    return {&run_rotate_ca, rotation};
  });
}

void add_whoami(CommandLine& line) {
  line.stands_for(line.verb("whoami", "Show the name and the roles that you are logged in with",
                            "kvctl --credentials shop.json whoami"),
                  {&run_whoami});
}

}  // namespace ringkv::tools
