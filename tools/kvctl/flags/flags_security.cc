#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

// An error message would quote a token that is typed in place of its name or id.
void refuse_typed_secret(const std::string& word, const std::string& text, const std::string& list_verb) {
  if (text.find("rkt1.") == std::string::npos && text.find("rkj1.") == std::string::npos) return;
  throw CLI::ValidationError(word, "this is the token itself; `kvctl " + list_verb + "` shows its " + word);
}

bool looks_like_role(const std::string& word) {
  return word == "read" || word == "write" || word == "monitor" || word == "admin" ||
         word.find(':') != std::string::npos;
}

std::string path_of_out_flag(const std::string& typed) {
  if (typed.empty()) throw CLI::ValidationError("--out", "the path is empty");
  const Result<std::string> path = expand_home(typed);
  if (!path.ok()) throw CLI::ValidationError("--out", path.status().message());
  return *path;
}

}  // namespace

void CommandLine::add_secret() {
  CLI::App& secret = verb(app_, "secret", "Create the secret from which equal nodes found a cluster with TLS",
                          "kvctl secret create --out kv-secret");
  secret.require_subcommand(0, 1);

  CLI::App& create =
      verb(secret, "create",
           "Write a cluster secret, its CA certificate and three API tokens\n"
           "The command needs no cluster. It writes cluster.secret for kvnode's --cluster-secret-file, and "
           "ca.crt, admin.token, monitor.token and backup.token for clients. Only you can read them. Whoever "
           "has cluster.secret can become a member.",
           "kvctl secret create --out kv-secret\n"
           "# Replace the CA. Hand out cluster.secret and ca.crt after each change to them:\n"
           "kvctl secret create --out kv-secret --append\n"
           "kvctl tls rotate-ca\n"
           "kvctl tls rotate-ca --finish\n"
           "kvctl secret create --out kv-secret --prune");
  struct SecretFlags {
    std::string out;
    bool append = false;
    bool prune = false;
  };
  const auto typed = std::make_shared<SecretFlags>();
  create
      .add_option("--out", typed->out, "Directory for the files (required); it is created if it is missing")
      ->type_name("DIR");
  create.add_flag("--append", typed->append, "Add a new CA to the secret in DIR, which holds at most four");
  create.add_flag("--prune", typed->prune,
                  "Remove all CAs but the newest from the secret in DIR. Finish the rotation first");
  when_given(create, [this, &create, typed]() -> Verb {
    (void)words(create);
    if (create.count("--out") == 0) throw CLI::RequiredError("--out");
    if (typed->append && typed->prune)
      throw CLI::ValidationError("--prune",
                                 "it ends a rotation, and --append begins one; give only one of them");
    using Step = CreateSecretVerb::Step;
    return CreateSecretVerb{path_of_out_flag(typed->out), typed->append  ? Step::kAppend
                                                          : typed->prune ? Step::kPrune
                                                                         : Step::kCreate};
  });
}

void CommandLine::add_tokens() {
  CLI::App& token =
      verb(app_, "token", "Create, list and revoke API tokens",
           "kvctl --data /var/lib/ringkv/data token create shop --role 'write:*' --out shop.json");
  token.require_subcommand(0, 1);

  CLI::App& create =
      verb(token, "create",
           "Create an API token\n"
           "The token is printed once, or written to a credentials file. The cluster keeps only its hash. To "
           "change a token, create another one and revoke the first.",
           "kvctl token create shop --role write:carts --role read:prices --out shop.json\n"
           "kvctl token create prometheus --role monitor --ttl 365d > prometheus.token");
  add_words(create, {{"NAME", "The token's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  const auto asked = std::make_shared<CreateTokenVerb>();
  create
      .add_option(
          "--role", asked->roles,
          "What the token may do; give one or more. read and write are for the default bucket, "
          "read:BUCKET and write:BUCKET for that bucket, and read:* and write:* for all. write includes "
          "read. monitor sees the cluster's state, but no key or value. admin may do everything")
      ->delimiter(',')
      ->type_name("ROLE");
  add_duration(create, "--ttl", asked->ttl, "Let the token expire after this time (default: never)");
  create
      .add_option("--out", asked->out,
                  "Write a credentials file with the nodes, the CA and the token. Only you can read it")
      ->type_name("FILE");
  create.add_flag("--overwrite", asked->overwrite, "Replace the file of --out if it exists");
  when_given(create, [this, &create, asked]() -> Verb {
    // --role takes all the words that follow it, so it may have taken the name too.
    if (create.count("NAME") == 0 && asked->roles.size() > 1 && !looks_like_role(asked->roles.back())) {
      asked->name = as_typed(asked->roles.back());
      asked->roles.pop_back();
    } else {
      asked->name = words(create)[0];
    }
    if (asked->roles.empty()) throw CLI::RequiredError("--role");
    if (create.count("--out") > 0) asked->out = path_of_out_flag(asked->out);
    return *asked;
  });

  stands_for(verb(token, "list", "List the API tokens, without their secrets", "kvctl token list"),
             ListTokensVerb{});

  CLI::App& revoke =
      verb(token, "revoke",
           "Revoke an API token, and end its connections\n"
           "The command names the members that have not confirmed it. Such a member accepts the "
           "token until it is in contact with the others again.",
           "kvctl token revoke shop");
  add_words(revoke, {{"NAME", "The token's name"}});
  when_given(revoke, [this, &revoke]() -> Verb {
    const std::string name = words(revoke)[0];
    refuse_typed_secret("NAME", name, "token list");
    return RevokeTokenVerb{name};
  });

  stands_for(verb(app_, "whoami", "Show the name and the roles that you are logged in with",
                  "kvctl --credentials shop.json whoami"),
             WhoAmIVerb{});
}

void CommandLine::add_join_tokens() {
  CLI::App& token = verb(app_, "join-token", "Create, list and revoke the tokens that admit new nodes",
                         "kvctl join-token create > join.token");
  token.require_subcommand(0, 1);

  CLI::App& create =
      verb(token, "create",
           "Create a join token and print it\n"
           "It admits any number of nodes until it expires. Give it to a new node with kvnode's "
           "--join-token-file.",
           "kvctl join-token create --ttl 10m > join.token");
  const auto asked = std::make_shared<CreateJoinTokenVerb>();
  add_duration(create, "--ttl", asked->ttl, "Let the token expire after this time (default: 1h)");
  when_given(create, [this, &create, asked]() -> Verb {
    (void)words(create);
    return *asked;
  });

  stands_for(verb(token, "list", "List the join tokens, without their secrets", "kvctl join-token list"),
             ListJoinTokensVerb{});

  CLI::App& revoke = verb(token, "revoke",
                          "Revoke a join token\n"
                          "Nodes that have joined with it stay members.",
                          "kvctl join-token revoke 3f9a1c0b7d2e4a65");
  add_words(revoke, {{"ID", "The token's id, as `kvctl join-token list` shows it"}});
  when_given(revoke, [this, &revoke]() -> Verb {
    const std::string typed = words(revoke)[0];
    refuse_typed_secret("ID", typed, "join-token list");
    const std::optional<uint64_t> id = from_hex(lower_case(without_blanks(typed)));
    if (!id) throw CLI::ValidationError("ID", "an id has 16 hex digits; see `kvctl join-token list`");
    return RevokeJoinTokenVerb{*id};
  });
}

void CommandLine::add_tls() {
  CLI::App& tls =
      verb(app_, "tls", "Show the state of TLS, turn it on, and rotate the CA", "kvctl tls status");
  tls.require_subcommand(0, 1);

  stands_for(verb(tls, "status",
                  "Show the TLS mode and each member's key\n"
                  "It also shows when the certificates expire, and how many plain or tokenless requests each "
                  "member has served in the last 10 minutes.",
                  "kvctl tls status"),
             TlsStatusVerb{});
  stands_for(
      verb(tls, "ca", "Print the certificates that clients must trust, as PEM", "kvctl tls ca > ca.pem"),
      TlsCaVerb{});
  stands_for(
      verb(tls, "enable",
           "Encrypt the traffic between the nodes, and let clients use TLS and tokens\n"
           "The mode goes from off to optional, and plain clients may still do everything. Every member "
           "must be up and run with --tls. Compare the printed fingerprints with those in the nodes' "
           "logs. This can't be undone.",
           "kvctl tls enable"),
      EnableTlsVerb{});

  CLI::App& require =
      verb(tls, "require",
           "Refuse clients without TLS and a token\n"
           "The mode goes from optional to required. The command lists the tokens. It refuses if "
           "a member does not answer, or if a plain or tokenless client has read or written a "
           "key in the last minute. This can't be undone.",
           "kvctl tls require");
  const auto required = std::make_shared<RequireTlsVerb>();
  require.add_flag("--force", required->force, "Require them in spite of such members and clients");
  when_given(require, [this, &require, required]() -> Verb {
    (void)words(require);
    return *required;
  });

  CLI::App& rotate =
      verb(tls, "rotate-ca",
           "Replace the cluster's CA, in two steps\n"
           "The first step makes a second CA. Give the output of `kvctl tls ca` to all clients "
           "before you finish. Rotate the CA after a member was lost or removed, because it still "
           "has the CA's key. A cluster that was founded from a cluster secret takes the newest CA of that "
           "secret instead; see `kvctl secret create --help`.",
           "kvctl tls rotate-ca && kvctl tls ca > ca.pem\n"
           "kvctl tls rotate-ca --finish");
  const auto rotation = std::make_shared<RotateCaVerb>();
  rotate.add_flag("--finish", rotation->finish, "Switch to the second CA, and void all join tokens");
  when_given(rotate, [this, &rotate, rotation]() -> Verb {
    (void)words(rotate);
    return *rotation;
  });
}

}  // namespace ringkv::tools
