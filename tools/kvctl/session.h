// A connection to the cluster, and what a verb's outcome means to the shell.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "tools/kvctl/data.h"
#include "tools/kvctl/target.h"

namespace ringkv::tools {

enum ExitCode : int {
  kDone = 0,
  kNotFound = 1,
  kConditionNotMet = 1,
  kWrongUse = 2,
  kFailed = 3,  // nothing was written
  kUnknown = 4,
  kForbidden = 5,
  kSeveralValues = 6,
  kLeaseLost = 125,  // far from the others, because kvctl lock also passes on its command's codes
};

ExitCode exit_code_of(const Status& status);

// "kvctl: …" on standard error.
void complain(const std::string& message);

// Complains and returns the exit code. An unknown outcome comes with how to learn it.
int fail(const Status& status);

// Returns the exit code of a verb that has not reached every member. If `strict`, it complains of
// `shortfall`, and names --no-strict.
int end_incomplete(const std::string& shortfall, bool strict);

// Returns true if connecting has failed because the nodes are down or their disks are full.
bool may_serve_later(const Status& not_connected);

class Session {
 public:
  // UNAVAILABLE, naming the addresses and how to start a node, when none answers within Target::patience.
  // Asks the first of them that answers alone; `routed`: goes to each key's owners, whoever they are.
  static Result<Session> open(const Target& target, bool routed = false);

  Client& store() { return *store_; }
  Admin& admin() { return admin_; }
  const Target& target() const { return target_; }

  // Whether the login may see the cluster's state. Verbs that work on keys must do without that right. They
  // ask this first, because the node would put each refused request into its audit log.
  Result<bool> may_monitor();
  Result<bool> is_admin();

  // Of Target::patience.
  std::chrono::milliseconds patience_left() const;

  // Returns the number that a value of --r or --w stands for.
  Result<uint32_t> replica_count(uint32_t typed);

  PutOptions put_options() const;
  // Adds the flags of put and del. This asks the node if --w is a word.
  Result<PutOptions> write_options(const WriteFlags& flags);
  GetOptions get_options() const;
  ScanOptions scan_options() const;

 private:
  using Clock = std::chrono::steady_clock;

  Session(const Target& target, Clock::time_point begun, std::unique_ptr<Client> store)
      : target_(target), begun_(begun), store_(std::move(store)), admin_(*store_, target_.timeout) {}

  Result<bool> has_role_or_admin(const std::string& wanted);

  Target target_;
  Clock::time_point begun_;
  std::unique_ptr<Client> store_;
  Admin admin_;
};

}  // namespace ringkv::tools
