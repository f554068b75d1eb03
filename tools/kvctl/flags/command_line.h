// The verbs of kvctl register their flags and their functions here.
//
// Positional arguments are taken as CLI11 holds them, unconverted: its conversions give "{}", "[…]" and "%%"
// meanings of their own, and keys and values are bytes.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "tools/common/command_line.h"
#include "tools/kvctl/flags/flags.h"

namespace ringkv::tools {

class CommandLine {
 public:
  CommandLine();
  std::variant<Invocation, int> parse(int argc, const char* const* argv);

  // ---- These define a verb.

  CLI::App& verb(const std::string& name, const std::string& help, const std::string& example);
  CLI::App& verb(CLI::App& parent, const std::string& name, const std::string& help,
                 const std::string& example);
  // Returns a value for flags to write to. It lives as long as this object, and so does each CLI::App.
  template <class T>
  T& keep() {
    return *static_cast<T*>(kept_.emplace_back(std::make_shared<T>()).get());
  }
  // `make` is called once the verb has been given, and throws CLI::ParseError on a wrong use.
  void when_given(CLI::App& verb, std::function<Verb()> make) { makers_.push_back({&verb, std::move(make)}); }
  // For a verb without arguments or flags of its own.
  void stands_for(CLI::App& verb, const Verb& meaning);
  void add_scope_flag(CLI::App& verb);

  // ---- These return what was typed.

  // The positional arguments, with KEY from --key-b64 in its place.
  std::vector<std::string> words(const CLI::App& verb) const;
  Target& target() { return target_; }
  std::optional<std::string> bucket() const;
  std::string& site() { return site_; }  // from --site, and never from the environment
  // The words after "--" of kvctl lock.
  const std::vector<std::string>& command() const { return command_; }
  // Returns --timeout, for work that takes long. Single requests then get at most their usual time.
  std::optional<std::chrono::milliseconds> take_work_timeout();

 private:
  struct Maker {
    const CLI::App* verb;
    std::function<Verb()> make;
  };

  // If the verb is lock, this takes the words after "--" as they are. Returns how many words CLI11 may read.
  int take_lock_command(int argc, const char* const* argv);

  CLI::App app_{"Read and write the keys of a ringkv cluster, and manage its nodes.", "kvctl"};
  std::vector<HelpGroup> groups_;
  std::vector<Maker> makers_;
  std::vector<std::shared_ptr<void>> kept_;

  Target target_;
  LoginFlags login_;
  std::string site_;
  std::optional<std::chrono::milliseconds> timeout_;
  std::string key_base64_;
  bool key_base64_given_ = false;
  std::vector<std::string> command_;
};

// A positional argument.
struct Word {
  std::string name;
  std::string help;
  bool may_be_missing = false;
};

inline Word key_word() { return {"KEY", "The key's bytes; or --key-b64 in its place"}; }
void add_words(CLI::App& verb, const std::vector<Word>& words);
void add_operation_id_flag(CLI::App& verb, std::string& operation_id);
// The flag takes one value each time. CLI11's own lists would split a value such as "[a,b]".
CLI::Option* add_repeated_flag(CLI::App& verb, const std::string& flag, const std::string& help);
std::vector<std::string> repeated_values(const CLI::App& verb, const std::string& flag);

// These throw CLI::ValidationError.
std::string decoded_base64(const std::string& flag, const std::string& text);
std::string expanded_path(const std::string& argument, const std::string& path);
std::string path_of_out_flag(const std::string& typed);

// ---- Each of these registers a few verbs, in the file or the folder of their functions.

void add_put(CommandLine& line);
void add_get(CommandLine& line);
void add_delete(CommandLine& line);
void add_increment(CommandLine& line);
void add_atomic(CommandLine& line);
void add_exists(CommandLine& line);
void add_scan(CommandLine& line);
void add_count(CommandLine& line);
void add_watch(CommandLine& line);
void add_lock(CommandLine& line);
void add_buckets(CommandLine& line);
void add_indexes(CommandLine& line);
void add_dump(CommandLine& line);
void add_load(CommandLine& line);
void add_backup(CommandLine& line);
void add_restore(CommandLine& line);
void add_status(CommandLine& line);
void add_ring(CommandLine& line);
void add_stats(CommandLine& line);
void add_hot(CommandLine& line);
void add_slow(CommandLine& line);
void add_wait(CommandLine& line);
void add_key_inspection(CommandLine& line);
void add_replication_reports(CommandLine& line);
void add_plan(CommandLine& line);
void add_sites(CommandLine& line);
void add_throttle(CommandLine& line);
void add_maintenance(CommandLine& line);
void add_tasks(CommandLine& line);
void add_secret(CommandLine& line);
void add_tokens(CommandLine& line);
void add_join_tokens(CommandLine& line);
void add_tls(CommandLine& line);
void add_whoami(CommandLine& line);
void add_faults(CommandLine& line);
void add_ring_force(CommandLine& line, CLI::App& ring);

// Adds --strict, which is the default, and --no-strict. `shortfall` completes "Exit with 0 even if".
inline void add_strict(CLI::App& verb, bool& strict, const std::string& shortfall) {
  CLI::Option* lenient = verb.add_flag_callback(
      "--no-strict", [&strict] { strict = false; }, "Exit with 0 even if " + shortfall);
  verb.add_flag_callback(
          "--strict", [&strict] { strict = true; }, "Exit with 3 in that case. This is the default")
      ->excludes(lenient);
}

}  // namespace ringkv::tools
