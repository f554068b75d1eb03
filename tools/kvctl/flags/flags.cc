#include "tools/kvctl/flags/verb_flags.h"

#include <type_traits>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/help_text.h"
#include "tools/common/login_flags.h"

namespace ringkv::tools {
namespace {

Guidance kvctl_guidance() {
  return {.groups = {{"Read and write keys",
                      {"put", "get", "del", "incr", "atomic", "exists", "scan", "watch", "lock"}},
                     {"Manage buckets, export and import", {"bucket", "index", "dump", "load"}},
                     {"Back up and restore", {"backup", "restore"}},
                     {"Check the cluster", {"status", "health", "ring", "stats", "hot", "slow", "wait"}},
                     {"Inspect replication", {"explain", "local-get", "lag", "hints", "transfers"}},
                     {"Add, remove and replace nodes and sites", {"plan", "site", "throttle"}},
                     {"Repair and clean up", {"repair", "scrub", "purge", "compact", "tasks"}},
                     {"Secure the cluster", {"secret", "token", "join-token", "tls", "whoami"}},
                     {"Test failures", {"fault"}}},
          .synonyms = {{"set", "put"},
                       {"rm", "del"},
                       {"delete", "del"},
                       {"increment", "incr"},
                       {"incrby", "incr"},
                       {"decr", "incr"},
                       {"txn", "atomic"},
                       {"ls", "scan"},
                       {"list", "scan"},
                       {"keys", "scan"},
                       {"range", "scan"},
                       {"tail", "scan --follow"},
                       {"subscribe", "watch"},
                       {"flock", "lock"},
                       {"members", "status"},
                       {"nodes", "status"},
                       {"ping", "status"},
                       {"info", "status"},
                       {"snapshot", "backup create"},
                       {"backup ls", "list"},
                       {"backup check", "verify"},
                       {"export", "dump"},
                       {"recover", "restore"},
                       {"import", "load"},
                       {"add", "plan join"},
                       {"join", "plan join"},
                       {"replace", "plan replace"},
                       {"leave", "plan leave"},
                       {"remove", "plan leave"},
                       {"decommission", "plan leave"},
                       {"commit", "plan commit"},
                       {"cancel", "plan cancel"},
                       {"version", "--version"},
                       {"plan add", "join"},
                       {"plan remove", "leave"},
                       {"plan decommission", "leave"},
                       {"plan apply", "commit"},
                       {"bucket ls", "list"},
                       {"indexes", "index list"},
                       {"index ls", "list"},
                       {"index add", "create"},
                       {"index rm", "drop"},
                       {"index delete", "drop"},
                       {"site ls", "list"},
                       {"site mv", "rename"},
                       {"sites", "site list"},
                       {"bucket rm", "drop"},
                       {"bucket delete", "drop"},
                       {"user", "token"},
                       {"token add", "create"},
                       {"token ls", "list"},
                       {"token rm", "revoke"},
                       {"token delete", "revoke"}},
          .destructive = {"del", "purge", "bucket drop", "index drop", "plan leave", "ring force",
                          "token revoke", "join-token revoke", "backup prune"}};
}

// Only these verbs connect as a client of one site. The others must work while that site is unreachable.
bool works_on_keys(const Verb& verb) {
  return std::visit(
      []<class Given>(const Given&) {
        return std::is_same_v<Given, PutVerb> || std::is_same_v<Given, GetVerb> ||
               std::is_same_v<Given, DeleteVerb> || std::is_same_v<Given, DeletePrefixVerb> ||
               std::is_same_v<Given, DeleteListVerb> || std::is_same_v<Given, IncrementVerb> ||
               std::is_same_v<Given, ExistsVerb> || std::is_same_v<Given, ScanVerb> ||
               std::is_same_v<Given, WatchVerb> || std::is_same_v<Given, LockVerb> ||
               std::is_same_v<Given, LoadVerb> || std::is_same_v<Given, DumpVerb> ||
               std::is_same_v<Given, AtomicVerb> || std::is_same_v<Given, LoadRedisVerb>;
      },
      verb);
}

std::string kvctl_exit_codes() {
  return "Exit codes:\n" + help_entry("0", "Success") +
         help_entry("1", "The key was not found, or a condition was not met") +
         help_entry("2", "Wrong usage, INVALID_ARGUMENT or TOO_LARGE") +
         help_entry("3", "The request failed, and nothing was written") +
         help_entry("4", "UNKNOWN_OUTCOME: the write may have been applied; retry with --op-id") +
         help_entry("5", "FORBIDDEN, such as a refused login, certificate or request") +
         help_entry("6", "The key has several values (siblings); get --json prints them all") +
         help_entry("125", "kvctl lock has lost its lease, and has ended its command");
}

}  // namespace

std::string decoded_base64(const std::string& flag, const std::string& text) {
  std::optional<std::string> bytes = from_base64(text);
  if (!bytes) throw CLI::ValidationError(flag, "'" + escaped(text) + "' isn't base64");
  return *std::move(bytes);
}

CommandLine::CommandLine() {
  describe(app_, "kvctl put greeting hello && kvctl get greeting");
  app_.footer(kvctl_exit_codes() + "\n" + kUnitsHelp + app_.get_footer() +
              "\nFor the details of a verb, run kvctl VERB --help.");
  app_.require_subcommand(0, 1);
  app_.fallthrough();
  add_nodes(app_, target_.nodes);
  add_login_flags(app_, login_);
  const auto open = [this](const std::string& directory) {
    if (directory.empty()) throw CLI::ValidationError("--open", "the path is empty");
    login_.data = directory;
    target_.opens_store = true;
  };
  app_.add_option_function<std::string>(
          "--open", open,
          "Like --data, but it also works on a stopped store that has no other member. It then runs kvnode "
          "as the store's user until the verb ends, without any TCP port")
      ->type_name("DIR");
  add_duration(app_, "--timeout", timeout_,
               "Time limit (default: 5s for a request; 60s for wait; 10m for each node in repair, purge "
               "and compact; 10m without progress for scrub, bucket drop and index create)");
  app_.add_option("--bucket", target_.bucket, "Bucket to use (default: the default bucket)")
      ->type_name("NAME");
  add_site(
      app_, site_,
      "Read and write keys at the nodes of this site. Verbs that manage the cluster ignore it, except plan "
      "replicas (default: $RINGKV_SITE, or the site of the first node that answers)");
  app_.add_flag("--json", target_.json, "Print data as JSON");
  app_.add_option_function<std::string>(
          "--key-b64",
          [this](const std::string& text) {
            key_base64_ = decoded_base64("--key-b64", text);
            key_base64_given_ = true;
          },
          "Give the key in base64, in place of KEY")
      ->type_name("KEY");
  add_put();
  add_get();
  add_delete();
  add_increment();
  add_atomic();
  add_exists();
  add_scan();
  add_watch();
  add_lock();
  add_load();
  add_dump();
  add_backup();
  add_restore();
  add_inspection();
  add_buckets();
  add_indexes();
  add_wait();
  add_convergence();
  add_plan();
  add_sites();
  add_secret();
  add_tokens();
  add_join_tokens();
  add_tls();
  add_faults();
}

CLI::App& CommandLine::verb(CLI::App& parent, const std::string& name, const std::string& help,
                            const std::string& example) {
  CLI::App& added = *parent.add_subcommand(name, help);
  added.fallthrough();
  describe(added, example);
  added.footer(
      added.get_footer() +
      "\nEvery verb also takes --node, --timeout, --bucket, --site, --json, --key-b64: see kvctl --help");
  return added;
}

void CommandLine::stands_for(CLI::App& verb, const Verb& meaning) {
  when_given(verb, [this, &verb, meaning] {
    (void)words(verb);
    return meaning;
  });
}

void CommandLine::add_words(CLI::App& verb, const std::vector<Word>& words) {
  for (const Word& word : words) {
    CLI::Option* option = verb.add_option_function<std::string>(
        word.name, [](const std::string&) {}, word.help);
    option->type_name("");
    if (word.may_be_missing) option->group(kMayBeMissing);
  }
}

std::vector<std::string> CommandLine::words(const CLI::App& verb) const {
  std::vector<std::string> names;
  std::vector<std::string> typed;
  size_t needed = 0;
  for (const CLI::Option* option : verb.get_options()) {
    if (!option->get_positional()) continue;
    names.push_back(option->get_name(true));
    if (option->get_group() != kMayBeMissing) needed = names.size();
    if (option->count() > 0) typed.push_back(as_typed(option->results().front()));
  }
  size_t key = 0;
  while (key < names.size() && names[key] != "KEY") ++key;
  if (key_base64_given_) {
    if (key == names.size()) throw CLI::ValidationError("--key-b64", verb.get_name() + " takes no key");
    if (typed.size() < key) throw CLI::RequiredError(names[typed.size()]);
    if (typed.size() == names.size())
      throw CLI::ValidationError("--key-b64", "it takes the place of KEY; give one of them");
    typed.insert(typed.begin() + static_cast<std::ptrdiff_t>(key), key_base64_);
  }
  if (typed.size() < needed) throw CLI::RequiredError(names[typed.size()]);
  return typed;
}

std::variant<Invocation, int> CommandLine::parse(int argc, const char* const* argv) {
  if (const auto exit_code = tools::parse(app_, take_lock_command(argc, argv), argv, kvctl_guidance()))
    return *exit_code;
  target_.timeout = timeout_.value_or(kRequestTimeoutDefault);
  try {
    for (const Maker& maker : makers_) {
      if (!maker.verb->parsed()) continue;
      Verb verb = maker.make();
      // The login variables may name the files that this verb has yet to write.
      if (std::holds_alternative<CreateSecretVerb>(verb)) return Invocation{target_, std::move(verb)};
      if (target_.opens_store && app_.count("--data") > 0)
        return refuse(app_, "give only one of --data and --open");
      Result<Login> login = given_login(app_, login_, target_.nodes);
      if (!login.ok())
        return refuse(app_,
                      (target_.opens_store ? "--open is like --data, and " : "") + login.status().message());
      target_.login = *std::move(login);
      if (works_on_keys(verb)) target_.site = client_site(site_);
      return Invocation{target_, std::move(verb)};
    }
  } catch (const CLI::ParseError& error) {
    return refuse(app_, error.what());
  }
  return refuse(app_, "no verb given");
}

std::variant<Invocation, int> parse_command_line(int argc, const char* const* argv) {
  return CommandLine().parse(argc, argv);
}

}  // namespace ringkv::tools
