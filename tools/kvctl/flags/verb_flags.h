// kvctl's verbs as CLI11 knows them, and what was typed for each. Used by flags*.cc alone: CLI11 is slow to
// compile.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/common/command_line.h"
#include "tools/kvctl/flags/flags.h"

namespace ringkv::tools {

// Positional arguments are taken as CLI11 holds them, unconverted: its conversions give "{}", "[…]" and "%%"
// meanings of their own, and keys and values are bytes.
class CommandLine {
 public:
  CommandLine();
  std::variant<Invocation, int> parse(int argc, const char* const* argv);

 private:
  // A positional argument.
  struct Word {
    std::string name;
    std::string help;
    bool may_be_missing = false;
  };

  static Word key_word() { return {"KEY", "The key's bytes; or --key-b64 in its place"}; }

  CLI::App& verb(CLI::App& parent, const std::string& name, const std::string& help,
                 const std::string& example);
  // Sets what the verb asks for once it has been given; throws CLI::ParseError on a wrong use.
  void when_given(CLI::App& verb, std::function<Verb()> make) { makers_.push_back({&verb, std::move(make)}); }
  // For a verb without arguments or flags of its own.
  void stands_for(CLI::App& verb, const Verb& meaning);
  static void add_words(CLI::App& verb, const std::vector<Word>& words);
  // What was typed for them, with KEY from --key-b64 in its place.
  std::vector<std::string> words(const CLI::App& verb) const;

  // flags_data.cc
  void add_put();
  void add_get();
  void add_delete();
  Verb given_delete(const CLI::App& del);
  void add_increment();
  void add_atomic();
  void add_exists();
  void add_scan();
  void add_range_flags(CLI::App& scan);
  void add_watch();
  void add_scope_flag(CLI::App& verb);
  static void add_context_flag(CLI::App& verb, WriteFlags& write);
  static void add_condition_flags(CLI::App& verb, WriteFlags& write);
  static void add_write_flags(CLI::App& verb, WriteFlags& write);

  // flags_index.cc
  void add_indexes();
  void add_index_flags(CLI::App& scan);
  void take_index_flags(const CLI::App& scan);

  // flags_lock.cc
  void add_lock();
  // If the verb is lock, this takes the words after "--" as they are. Returns how many words CLI11 may read.
  int take_lock_command(int argc, const char* const* argv);

  // flags_files.cc
  void add_load();
  Verb given_redis_load(const CLI::App& load);
  void add_dump();

  // flags_backup.cc
  void add_backup();
  void add_backup_creation(CLI::App& backup);
  void add_backup_verification(CLI::App& backup);

  // flags_restore.cc
  void add_restore();

  // flags_cluster.cc
  void add_inspection();
  void add_ring();
  void add_slow();
  void add_sites();
  void add_buckets();
  void add_faults();

  // flags_converge.cc
  void add_wait();
  void add_convergence();
  std::optional<std::chrono::milliseconds> take_work_timeout();
  void add_tasks();

  // flags_plan.cc
  void add_plan();
  void add_planning(CLI::App& plan);

  // flags_security.cc
  void add_secret();
  void add_tokens();
  void add_join_tokens();
  void add_tls();

  CLI::App app_{"Read and write the keys of a ringkv cluster, and manage its nodes.", "kvctl"};
  Target target_;
  LoginFlags login_;
  std::string site_;  // from --site, and never from the environment
  std::optional<std::chrono::milliseconds> timeout_;
  std::string key_base64_;
  bool key_base64_given_ = false;
  struct Maker {
    const CLI::App* verb;
    std::function<Verb()> make;
  };
  std::vector<Maker> makers_;

  // What flags of the verbs write to.
  PutVerb put_;
  GetVerb get_;
  DeleteVerb delete_;
  DeletePrefixVerb delete_prefix_;
  DeleteListVerb delete_list_;
  bool delete_from_input_ = false;
  IncrementVerb increment_;
  AtomicVerb atomic_;
  ExistsVerb exists_;
  ScanVerb scan_;
  WatchVerb watch_;
  LockVerb lock_;
  LoadVerb load_;
  LoadRedisVerb load_redis_;
  std::string source_password_file_;
  DumpVerb dump_;
  std::optional<FileFormat> dump_format_;
  StatusVerb status_;
  SlowVerb slow_;
  RingVerb ring_;
  std::string lost_;
  bool force_yes_ = false;
  StatsVerb stats_;
  BucketInfo bucket_;
  std::optional<Scope> bucket_scope_;
  bool bucket_if_missing_ = false;
  std::optional<std::chrono::milliseconds> bucket_ttl_;
  ChangeBucketVerb change_;
  DropBucketVerb drop_;
  uint32_t wait_members_ = 0;
  RepairVerb repair_;
  bool force_replacement_ = false;
  bool force_leave_ = false;
};

// What a flag's text in base64 stands for; throws CLI::ValidationError.
std::string decoded_base64(const std::string& flag, const std::string& text);

// These read the DIR, ID, --rate and REPOSITORY of the verbs for backups, and throw CLI::ValidationError.
std::string backup_directory_of(const std::string& typed);
std::string backup_id_of(const std::string& typed);
CLI::Option* add_repository(CLI::App& verb, const std::string& flag, Restic& restic, const std::string& help);
CLI::Option* add_backup_rate(CLI::App& verb, uint64_t& bytes_per_second, const std::string& help);

}  // namespace ringkv::tools
