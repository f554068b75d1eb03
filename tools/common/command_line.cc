#include "tools/common/command_line.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "ringkv/text.h"
#include "ringkv/version.h"
#include "tools/common/environment.h"
#include "tools/common/help_text.h"
#include "tools/common/replica_count.h"
#include "tools/common/typed_text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

// In front of a word that CLI11 would misread. No word on a command line holds a zero byte.
constexpr char kHidden = '\0';

// "-5", "-2.5". Behind a flag it is that flag's value, and is left alone.
bool is_negative_number(const std::string& word, const std::string& before) {
  return word.size() > 1 && word[0] == '-' && word.find_first_not_of("0123456789.", 1) == std::string::npos &&
         !before.starts_with('-');
}

// The "-0" of `kvctl scan -0` looks like a number.
bool is_flag_of_verb(const CLI::App& app, const std::vector<std::string>& words_before,
                     const std::string& word) {
  return !app.get_subcommands([&](const CLI::App* verb) {
               return verb->get_option_no_throw(word) != nullptr &&
                      std::find(words_before.begin(), words_before.end(), verb->get_name()) !=
                          words_before.end();
             })
              .empty();
}

// CLI11 takes them from the last to the first. It would read "--context=" as "--context" and take the next
// word for its value: split, the empty value stays one.
std::vector<std::string> words_for(const CLI::App& app, int argc, const char* const* argv) {
  std::vector<std::string> words;
  bool flags_ended = false;
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    flags_ended = flags_ended || word == "--";
    if (!flags_ended && word.size() > 3 && word.starts_with("--") && word.find('=') == word.size() - 1) {
      words.push_back(word.substr(0, word.size() - 1));
      words.emplace_back();
    } else if (word == "++" || (!flags_ended && is_negative_number(word, argv[i - 1]) &&
                                !is_flag_of_verb(app, words, word))) {
      words.push_back(kHidden + word);
    } else {
      words.push_back(word);
    }
  }
  const bool has_verbs = !app.get_subcommands([](const CLI::App*) { return true; }).empty();
  if (has_verbs && !words.empty() && (words[0] == "help" || words[0] == "version")) {
    words.push_back("--" + words[0]);
    words.erase(words.begin());
  }
  std::reverse(words.begin(), words.end());
  return words;
}

// The innermost verb that was given.
const CLI::App& innermost(const CLI::App& app) {
  const auto verbs = app.get_subcommands();
  return verbs.empty() ? app : innermost(*verbs.front());
}

std::string path_of(const CLI::App& app) {
  const CLI::App* parent = app.get_parent();
  return parent == nullptr ? app.get_name() : path_of(*parent) + " " + app.get_name();
}

std::vector<std::string> option_names(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* level = &innermost(app); level != nullptr; level = level->get_parent()) {
    for (const CLI::Option* option : level->get_options()) {
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
  }
  return names;
}

std::vector<std::string> verb_names(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(verb->get_name());
  return names;
}

// Two swapped letters count as two edits, which would make "stauts" nearer to "stats" than to "status".
std::optional<std::string> most_alike(const std::string& word, const std::vector<std::string>& names) {
  std::vector<std::string> anagrams;
  for (const std::string& name : names) {
    if (std::is_permutation(word.begin(), word.end(), name.begin(), name.end())) anagrams.push_back(name);
  }
  const std::optional<std::string> anagram = nearest(word, anagrams);
  return anagram ? anagram : nearest(word, names);
}

std::optional<std::string> verb_meant(const CLI::App& parent, const std::string& word,
                                      const Guidance& guidance) {
  if (word == "help") return "--help";
  const std::string prefix = parent.get_parent() == nullptr ? "" : parent.get_name() + " ";
  const auto synonym = guidance.synonyms.find(prefix + word);
  if (synonym != guidance.synonyms.end()) return synonym->second;
  std::optional<std::string> alike = most_alike(word, verb_names(parent));
  if (alike && guidance.destructive.contains(prefix + *alike)) return std::nullopt;
  return alike;
}

std::string suggestion(const std::optional<std::string>& meant) {
  return meant ? "; did you mean " + *meant + "?" : "";
}

// CLI11 says "Could not convert: --limit = many".
std::string plain_message(const CLI::ParseError& error) {
  constexpr std::string_view kUnconverted = "Could not convert: ";
  std::string message = error.what();
  const size_t equals = message.find(" = ");
  if (!message.starts_with(kUnconverted) || equals == std::string::npos) return message;
  return message.substr(kUnconverted.size(), equals - kUnconverted.size()) + ": " +
         display_key(message.substr(equals + 3)) + " isn't a valid value";
}

bool wants_verb(const CLI::App& app) { return !verb_names(app).empty(); }

// A verb that has verbs and does something by itself: others say how many of theirs they take.
bool stands_alone(const CLI::App& app) {
  return app.get_parent() != nullptr && app.get_require_subcommand_max() == 0;
}

std::string missing_verb(const CLI::App& verb) {
  std::string message = path_of(verb) + " needs one of:";
  for (const std::string& name : verb_names(verb)) message += " " + name;
  return message;
}

// What is wrong with the words that no flag, verb or argument took, or nothing.
std::optional<std::string> fault_of(const CLI::App& app, const Guidance& guidance) {
  const CLI::App& verb = innermost(app);
  bool flags_ended = false;
  for (const std::string& remaining : app.remaining(true)) {
    const std::string word = as_typed(remaining);
    if (word == "--") {
      flags_ended = true;
      continue;
    }
    if (!flags_ended && word.size() > 1 && word[0] == '-') {
      const std::string name = word.substr(0, word.find('='));
      const bool takes_key = verb.get_option_no_throw("KEY") != nullptr;
      return "unknown option " + name + suggestion(most_alike(name, option_names(app))) +
             (takes_key ? " (put -- before a key or value that begins with '-')" : "");
    }
    if (wants_verb(verb))
      return "unknown verb '" + escaped(word) + "'" +
             suggestion(verb_meant(verb, lower_case(word), guidance));
    return "'" + escaped(word) + "' is one argument too many";
  }
  if (wants_verb(verb) && !stands_alone(verb)) return missing_verb(verb);
  return std::nullopt;
}

template <class Target>
CLI::Option* add_parsed_duration(CLI::App& app, const std::string& name, Target& target,
                                 const std::string& help) {
  return app
      .add_option_function<std::string>(
          name,
          [&target, name](const std::string& text) {
            const Result<std::chrono::milliseconds> duration = parse_duration(text);
            if (!duration.ok()) throw CLI::ValidationError(name, duration.status().message());
            target = *duration;
          },
          help)
      ->type_name("DURATION");
}

uint32_t typed_replica_count(const std::string& flag, const std::string& text) {
  const std::string word = keyword_of(text);
  if (word == "all") return kAllReplicas;
  if (word == "quorum" || word == "majority") return kQuorumOfReplicas;
  if (word == "one") return 1;
  uint32_t count = 0;
  if (word.empty() || (CLI::detail::lexical_cast(word, count) && count <= kReplicaCountMax)) return count;
  throw CLI::ValidationError(flag, display_key(text) + " isn't one, quorum, all or a number up to " +
                                       std::to_string(kReplicaCountMax));
}

template <class Target>
CLI::Option* add_parsed_replica_count(CLI::App& app, const std::string& name, Target& target,
                                      const std::string& help) {
  return app
      .add_option_function<std::string>(
          name, [&target, name](const std::string& text) { target = typed_replica_count(name, text); }, help)
      ->type_name("N|one|quorum|all");
}

// Without the warning, a client with a misspelled RINGKV_NODE would silently use the default address.
void warn_of_misspelled_node(const CLI::App& app) {
  const CLI::Option* node = app.get_option_no_throw("--node");
  if (node == nullptr || node->count() > 0) return;
  for (const std::string& warning : misspelled_node_warnings(ringkv_variables()))
    std::cerr << app.get_name() << ": warning: " << warning << '\n';
}

// A message may quote a word that was typed in the wrong place, and must not repeat a secret.
std::string without_tokens(std::string message) {
  for (const std::string_view prefix : {"rkt1.", "rkj1."}) {
    for (size_t at = message.find(prefix); at != std::string::npos; at = message.find(prefix, at + 1)) {
      const size_t begin = at + prefix.size();
      const size_t end = std::min(message.find_first_not_of("0123456789abcdef.", begin), message.size());
      if (end > begin) message.replace(begin, end - begin, "***");
    }
  }
  const size_t url = message.find("://");
  const size_t login_end = message.rfind('@');
  if (url != std::string::npos && login_end != std::string::npos && message.find(':', url + 1) < login_end)
    message.replace(url + 3, login_end - url - 3, "***");
  return message;
}

// A flag that is given again takes the place of the first, so that a wrapper's flags can be overridden.
void let_the_last_win(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    if (!option->get_positional() && option->get_items_expected_max() == 1) option->take_last();
  }
  for (CLI::App* verb : app.get_subcommands([](CLI::App*) { return true; })) let_the_last_win(*verb);
}

}  // namespace

std::string as_typed(const std::string& word) { return word.starts_with(kHidden) ? word.substr(1) : word; }

int refuse(const CLI::App& app, const std::string& message) {
  const CLI::App& verb = innermost(app);
  std::cerr << app.get_name() << ": " << without_tokens(message) << "\nSee: " << path_of(verb) << " --help\n";
  return 2;
}

void describe(CLI::App& app, const std::string& example) {
  std::string text = "Example: ";
  for (const char c : example) text += c == '\n' ? "\n         " : std::string(1, c);
  app.footer(text);
  if (app.get_parent() == nullptr)
    app.set_version_flag("--version", app.get_name() + " " + version() + " (" + commit() + ")",
                         "Print the version and commit, and exit");
}

std::optional<int> parse(CLI::App& app, int argc, const char* const* argv, const Guidance& guidance) {
  let_the_last_win(app);
  set_help_text(app, guidance.groups);
  app.allow_extras();  // fault_of() names them better
  try {
    app.parse(words_for(app, argc, argv));
  } catch (const CLI::ParseError& error) {
    // `kvctl wiat --help` is no question about kvctl.
    const auto unknown = fault_of(app, guidance);
    const bool misled = unknown && unknown->starts_with("unknown verb");
    if (error.get_exit_code() == 0 && !misled) return app.exit(error, std::cout, std::cerr);
    if (const auto fault = fault_of(app, guidance)) return refuse(app, *fault);
    return refuse(app, plain_message(error));
  }
  if (const auto fault = fault_of(app, guidance)) return refuse(app, *fault);
  warn_of_misspelled_node(app);
  return std::nullopt;
}

CLI::Option* add_duration(CLI::App& app, const std::string& name, std::chrono::milliseconds& target,
                          const std::string& help) {
  return add_parsed_duration(app, name, target, help);
}

CLI::Option* add_duration(CLI::App& app, const std::string& name,
                          std::optional<std::chrono::milliseconds>& target, const std::string& help) {
  return add_parsed_duration(app, name, target, help);
}

CLI::Option* add_durability(CLI::App& app, const std::string& name, std::optional<Durability>& target,
                            const std::string& help) {
  return app
      .add_option_function<std::string>(
          name,
          [&target, name](const std::string& text) {
            const std::string word = keyword_of(text);
            if (word != "synced" && word != "buffered")
              throw CLI::ValidationError(name, "'" + text + "' is neither synced nor buffered");
            target = word == "synced" ? Durability::kSynced : Durability::kBuffered;
          },
          help)
      ->type_name("synced|buffered");
}

CLI::Option* add_replica_count(CLI::App& app, const std::string& name, uint32_t& target,
                               const std::string& help) {
  return add_parsed_replica_count(app, name, target, help);
}

CLI::Option* add_replica_count(CLI::App& app, const std::string& name, std::optional<uint32_t>& target,
                               const std::string& help) {
  return add_parsed_replica_count(app, name, target, help);
}

CLI::Option* add_scope(CLI::App& app, std::optional<Scope>& target, const std::string& help) {
  const auto take = [&target](const std::string& text) {
    const std::string word = keyword_of(text);
    if (word != "global" && word != "local")
      throw CLI::ValidationError("--scope", display_key(as_typed(text)) + " is neither global nor local");
    target = word == "local" ? Scope::kLocal : Scope::kGlobal;
  };
  return app.add_option_function<std::string>("--scope", take, help)->type_name("global|local");
}

CLI::Option* add_site(CLI::App& app, std::string& target, const std::string& help) {
  // An unset shell variable must not silently select another site.
  const auto take = [&target](const std::string& text) {
    if (text.empty()) throw CLI::ValidationError("--site", "the name is empty");
    target = as_typed(text);
  };
  return app.add_option_function<std::string>("--site", take, help)->type_name("SITE");
}

std::string client_site(const std::string& flag) {
  const char* variable = std::getenv("RINGKV_SITE");
  return flag.empty() && variable != nullptr ? variable : flag;
}

CLI::Option* add_nodes(CLI::App& app, std::vector<std::string>& target) {
  return app
      .add_option_function<std::string>(
          "--node",
          [&target](const std::string& text) {
            Result<std::vector<std::string>> addresses = complete_addresses(text, kClientPortDefault);
            if (!addresses.ok()) throw CLI::ValidationError("--node", addresses.status().message());
            target = *std::move(addresses);
            if (target.empty()) throw CLI::ValidationError("--node", "no address given");
          },
          "Client addresses of nodes; the first that answers is used. The default port is 7401 (default: "
          "$RINGKV_NODE, or 127.0.0.1:7401)")
      ->type_name("HOST[:PORT][,…]")
      ->envname("RINGKV_NODE");
}

}  // namespace ringkv::tools
