#include <algorithm>
#include <string>

#include "ringkv/units.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {

void CommandLine::add_lock() {
  CLI::App& lock = verb(
      app_, "lock",
      "Run a command while holding a lock\n"
      "The lock is the key NAME in a consistent bucket (kvctl bucket create locks --conflict consistent). "
      "The "
      "command finds its fencing token in RINGKV_LOCK_TOKEN. If the lease is lost, the command and all "
      "processes that it has started get SIGTERM, and SIGKILL an eighth of the lease later. Processes that "
      "the "
      "command leaves behind are ended in the same way.\n"
      "The exit code is the command's, or 1 if the lock was still busy after --wait, or 125 if the lease was "
      "lost.",
      "kvctl --bucket locks lock nightly-report -- ./report.sh --full\n"
      "kvctl --bucket locks lock migration --wait 0 --lease 1m -- ./migrate");
  add_words(lock, {{"NAME", "The lock's name"}, {"COMMAND", "The program and its arguments, after --"}});
  lock.get_option("COMMAND")->group(kAfterDashes);
  add_duration(lock, "--lease", lock_.lease,
               "How long the lock stays taken after its holder has died, from " + duration_text(kLeaseMin) +
                   " to " + duration_text(kLeaseMax) + " (default: " + duration_text(kLeaseDefault) + ")");
  add_duration(
      lock, "--wait", lock_.wait,
      "How long to wait for the lock, from 0 to " + duration_text(kLockWaitMax) + " (default: for ever)");
  when_given(lock, [this, &lock]() -> Verb {
    lock_.name = words(lock)[0];
    if (lock_.command.empty())
      throw CLI::ValidationError("COMMAND", "put -- before it, as in kvctl lock NAME -- COMMAND");
    if (lock_.lease < kLeaseMin || lock_.lease > kLeaseMax) {
      throw CLI::ValidationError(
          "--lease", "it must be between " + duration_text(kLeaseMin) + " and " + duration_text(kLeaseMax));
    }
    if (lock_.wait > kLockWaitMax)
      throw CLI::ValidationError("--wait", "it must be at most " + duration_text(kLockWaitMax));
    return lock_;
  });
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
  lock_.command.assign(argv + at + 1, argv + argc);
  return std::min(argc, at + 2);  // CLI11 reads the program's name as COMMAND.
}

}  // namespace ringkv::tools
