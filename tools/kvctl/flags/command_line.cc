#include "tools/kvctl/flags/command_line.h"

#include <algorithm>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/help_text.h"
#include "tools/common/home_path.h"
#include "tools/common/login_flags.h"

namespace ringkv::tools {
namespace {

struct VerbGroup {
  const char* title;
  std::vector<void (*)(CommandLine&)> parts;
};

// --help lists the verbs in this order.
std::vector<VerbGroup> verb_groups() {
  return {{"Read and write keys",
           {add_put, add_get, add_delete, add_increment, add_atomic, add_exists, add_scan, add_count,
            add_watch, add_lock}},
          {"Manage buckets, export and import", {add_buckets, add_indexes, add_dump, add_load}},
          {"Back up and restore", {add_backup, add_restore}},
          {"Check the cluster", {add_status, add_ring, add_stats, add_hot, add_slow, add_wait}},
          {"Inspect replication", {add_key_inspection, add_replication_reports}},
          {"Add, remove and replace nodes and sites", {add_plan, add_sites, add_throttle}},
          {"Repair and clean up", {add_maintenance, add_tasks}},
          {"Secure the cluster", {add_secret, add_tokens, add_join_tokens, add_tls, add_whoami}},
          {"Test failures", {add_faults}}};
}

Guidance kvctl_guidance(const std::vector<HelpGroup>& groups) {
  return {.groups = groups,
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

std::string expanded_path(const std::string& argument, const std::string& path) {
  Result<std::string> expanded = expand_home(path);
  if (!expanded.ok()) throw CLI::ValidationError(argument, expanded.status().message());
  return *std::move(expanded);
}

std::string path_of_out_flag(const std::string& typed) {
  if (typed.empty()) throw CLI::ValidationError("--out", "the path is empty");
  return expanded_path("--out", typed);
}

void add_operation_id_flag(CLI::App& verb, std::string& operation_id) {
  verb.add_option("--op-id", operation_id,
                  "Retry a write whose outcome was unknown, with the operation id that it printed. The write "
                  "is applied at most once")
      ->type_name("ID");
}

CLI::Option* add_repeated_flag(CLI::App& verb, const std::string& flag, const std::string& help) {
  return verb.add_option_function<std::string>(
                 flag, [](const std::string&) {}, help)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

std::vector<std::string> repeated_values(const CLI::App& verb, const std::string& flag) {
  std::vector<std::string> values = verb.get_option(flag)->results();
  for (std::string& value : values) value = as_typed(value);
  return values;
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
  for (const VerbGroup& group : verb_groups()) {
    groups_.push_back({group.title, {}});
    for (const auto add : group.parts) add(*this);
  }
}

CLI::App& CommandLine::verb(const std::string& name, const std::string& help, const std::string& example) {
  groups_.back().names.push_back(name);
  return verb(app_, name, help, example);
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

void add_words(CLI::App& verb, const std::vector<Word>& words) {
  for (const Word& word : words) {
    CLI::Option* option =
        verb.add_option_function<std::string>(word.name, [](const std::string&) {}, word.help);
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

void CommandLine::add_scope_flag(CLI::App& verb) {
  add_scope(
      verb, target_.scope,
      "Which replicas count in a cluster with several sites: those of all sites (global), or only those "
      "of the client's site (local). Writes reach all sites in either case (default: the bucket's setting)");
}

std::optional<std::chrono::milliseconds> CommandLine::take_work_timeout() {
  target_.timeout = std::min(target_.timeout, kRequestTimeoutDefault);
  return timeout_;
}

std::optional<std::string> CommandLine::bucket() const {
  return app_.count("--bucket") > 0 ? std::optional(target_.bucket) : std::nullopt;
}

int CommandLine::take_lock_command(int argc, const char* const* argv) {
  int at = 1;
  while (at < argc && argv[at][0] == '-') {
    const CLI::Option* flag = app_.get_option_no_throw(argv[at]);
    at += flag != nullptr && flag->get_items_expected_max() > 0 ? 2 : 1;
  }
  if (at >= argc || std::string(argv[at]) != "lock") return argc;
  while (at < argc && std::string(argv[at]) != "--") ++at;
  if (at == argc) return argc;
  command_.assign(argv + at + 1, argv + argc);
  return std::min(argc, at + 2);  // CLI11 reads the program's name as COMMAND.
}

std::variant<Invocation, int> CommandLine::parse(int argc, const char* const* argv) {
  if (const auto exit_code = tools::parse(app_, take_lock_command(argc, argv), argv, kvctl_guidance(groups_)))
    return *exit_code;
  target_.timeout = timeout_.value_or(kRequestTimeoutDefault);
  try {
    for (const Maker& maker : makers_) {
      if (!maker.verb->parsed()) continue;
      Verb verb = maker.make();
      if (!verb.needs.needs_login) return Invocation{target_, std::move(verb)};
      if (target_.opens_store && app_.count("--data") > 0)
        return refuse(app_, "give only one of --data and --open");
      Result<Login> login = given_login(app_, login_, target_.nodes);
      if (!login.ok())
        return refuse(app_,
                      (target_.opens_store ? "--open is like --data, and " : "") + login.status().message());
      target_.login = *std::move(login);
      if (verb.needs.works_on_keys) target_.site = client_site(site_);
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
