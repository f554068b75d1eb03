// What one kvctl command line asks for.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/backup.h"
#include "ringkv/lock.h"
#include "ringkv/store.h"
#include "tools/common/login.h"
#include "tools/formats/options.h"
#include "tools/kvctl/redis/options.h"
#include "tools/kvctl/repository/restic.h"

namespace ringkv::tools {

// Whom to ask and how; the same for every verb.
struct Target {
  std::vector<std::string> nodes = {"127.0.0.1:7401"};
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // of one request
  std::chrono::milliseconds patience{0};  // with nodes that don't answer, and with what is waited for
  std::string bucket;
  bool json = false;
  Login login;
  std::string site = {};            // It is empty for administrative verbs, which any node serves.
  std::optional<Scope> scope = {};  // nothing: the bucket's
  bool opens_store = false;         // It starts a node in the login's data directory, if none runs there.
};

// What put and del share. Without a context they read first and replace what they read.
struct WriteFlags {
  std::optional<Context> context;
  uint32_t w = 0;
  std::optional<Durability> durability;
  bool primary = false;
  std::optional<std::chrono::milliseconds> ttl;
  std::string operation_id;
  bool receipt = false;
  std::optional<uint64_t> if_revision;  // 0 stands for --if-absent
};

struct PutVerb {
  std::string key;
  std::string value;  // "-": from standard input
  std::string file;   // instead of `value`, unless empty
  WriteFlags write;
};

struct IncrementVerb {
  std::string key;
  int64_t amount = 1;
  WriteFlags write;  // without a context or a ttl
};

struct AtomicVerb {
  std::string file;  // "-": standard input
  std::string operation_id;
};

struct GetVerb {
  std::string key;
  uint32_t r = 0;
};

struct DeleteVerb {
  std::string key;
  WriteFlags write;
};

struct DeletePrefixVerb {
  std::string prefix;
  std::string after;  // decoded
  bool yes = false;
  WriteFlags write;
};

// The keys come from standard input.
struct DeleteListVerb {
  bool raw = false;  // each key is known to end with a zero byte
  WriteFlags write;
};

struct ExistsVerb {
  std::string key;
  uint32_t r = 0;
};

struct ScanVerb {
  std::string prefix;
  std::string after;   // decoded
  uint64_t limit = 0;  // 0: all
  bool raw = false;    // each key is printed unescaped, and ends with a zero byte
  std::string from;
  std::string until;
  bool reverse = false;
  bool follow = false;
  IndexQuery index;
};

struct WatchVerb {
  std::string key;
  std::string after;  // the cursor of a state that is not printed again
  bool once = false;
  std::optional<std::string> prefix = {};  // It takes the place of `key`.
};

struct LockVerb {
  std::string name;
  std::vector<std::string> command;
  std::chrono::milliseconds lease = kLeaseDefault;
  std::optional<std::chrono::milliseconds> wait;  // nothing: for ever
};

struct LoadVerb {
  std::string file;  // "-": standard input
  bool resume = false;
  ReadOptions read;
  std::string key_prefix;
  std::optional<std::chrono::milliseconds> ttl;
  bool dry_run = false;
  std::string rejected;  // the file for bad rows, unless empty
  bool stop_on_error = false;
};

struct LoadRedisVerb {
  RedisOptions source;
  std::string key_prefix;
  std::string rejected;  // the file for the names of refused keys, unless empty
  bool dry_run = false;
  bool exact = false;
  bool yes = false;
};

struct DumpVerb {
  std::string out;  // empty: standard output
  std::string prefix;
  WriteOptions write;
  bool moment = false;
  bool salvage = false;
};

struct CreateBackupVerb {
  std::string directory;
  BackupOptions options;
  Restic upload = {};
};

struct ListBackupsVerb {
  std::string directory;
};

struct VerifyBackupVerb {
  std::string directory;
  std::string id;  // empty: the newest
};

struct PruneBackupsVerb {
  std::string directory;
  uint32_t keep = 0;
};

// backup verify --against-cluster
struct CompareBackupVerb {
  std::string directory;
  ComparisonOptions options;
};

struct RestoreVerb {
  std::string directory;
  RestoreOptions options;
  bool yes = false;
  std::string since = {};  // empty: all keys
  Restic download = {};
  std::string snapshot = {};  // empty: the newest
};

struct LocalGetVerb {
  std::string node;
  std::string key;
};

struct ExplainVerb {
  std::string key;
};

struct StatusVerb {
  bool verbose = false;  // with addresses and epochs
  bool all = false;      // no summary, however large the cluster is
};

struct HealthVerb {};

struct RingVerb {
  bool owners = false;
};

struct ForceRingVerb {
  std::vector<std::string> lost;
  bool yes = false;
};

struct ListSitesVerb {};

struct RenameSiteVerb {
  std::string name;
  std::string new_name;
};

struct StatsVerb {
  std::string node;  // empty: the one asked
  bool reset_latencies = false;
};

struct CreateBucketVerb {
  BucketInfo bucket;
  bool if_missing = false;
};

struct ChangeBucketVerb {
  std::string name;
  Admin::BucketChange change;
};

struct DropBucketVerb {
  std::string name;
  bool yes = false;
  std::optional<std::chrono::milliseconds> timeout = {};  // for the members to erase their copies
};

struct ListBucketsVerb {};

struct CreateIndexVerb {
  std::string bucket;
  std::string name;
  std::vector<std::string> fields;
  bool no_wait = false;
  std::optional<std::chrono::milliseconds> timeout = {};  // for the members to build it
};

struct DropIndexVerb {
  std::string bucket;
  std::string name;
};

struct ListIndexesVerb {
  std::optional<std::string> bucket;  // nothing: all
};

// Until it has become true; as long as Target::patience.
struct WaitVerb {
  enum class For : uint8_t { kJoined, kConverged, kHintsDrained };
  For what = For::kJoined;
  std::string member = {};  // of kJoined; empty: all members
  uint32_t members = 0;     // of kJoined: the ring must have at least this many
};

// Of all members, one after the other; `timeout` is of each, for work that takes as long as it takes.
struct HotVerb {};

struct SlowVerb {
  std::optional<uint64_t> limit;
  bool only_failed = false;
  std::optional<std::string> bucket;
};

struct HintsVerb {
  bool all = false;
};

struct LagVerb {
  bool all = false;
};

struct TransfersVerb {
  bool all = false;
};

struct ThrottleVerb {
  uint64_t bytes_per_second = 0;  // 0: auto
};

struct RepairVerb {
  std::optional<uint32_t> partition;  // nothing: all
  bool accept_loss = false;
  std::chrono::milliseconds timeout{0};
  bool strict = false;
};

struct PurgeVerb {
  std::chrono::milliseconds timeout{0};
};

struct CompactVerb {
  std::string node;  // empty: all members
  std::chrono::milliseconds timeout{0};
};

struct ScrubVerb {
  std::optional<std::chrono::milliseconds> timeout = {};
  bool strict = false;
};

struct TasksVerb {
  bool all = false;
};

struct PauseTasksVerb {
  bool pause = true;  // Otherwise it resumes them.
};

// What is drafted is printed after each.
struct PlanVerb {
  std::vector<PlanStep> steps;
};

struct ShowPlanVerb {
  bool all = false;
};

struct CommitPlanVerb {
  std::optional<uint64_t> epoch;  // nothing: whatever is drafted
};

struct CancelPlanVerb {};

// Between two members.
struct DropTrafficVerb {
  std::string one;
  std::string other;
  bool one_way = false;  // Only what `one` sends is dropped.
};

struct DelayTrafficVerb {
  std::string one;
  std::string other;
  std::chrono::milliseconds delay{0};  // each way
};

struct HealTrafficVerb {};

struct DiskFullVerb {
  std::string node;
  bool full = false;
};

struct SkewClockVerb {
  std::string node;
  std::chrono::milliseconds offset{0};
};

struct CreateTokenVerb {
  std::string name;
  std::vector<std::string> roles;
  std::optional<std::chrono::milliseconds> ttl;
  std::string out;  // the credentials file; empty: the token is printed
  bool overwrite = false;
};

struct ListTokensVerb {};

struct RevokeTokenVerb {
  std::string name;
};

struct WhoAmIVerb {};

struct CreateJoinTokenVerb {
  std::chrono::milliseconds ttl = std::chrono::hours(1);
};

struct ListJoinTokensVerb {};

struct RevokeJoinTokenVerb {
  uint64_t id = 0;
};

struct TlsStatusVerb {};

struct TlsCaVerb {};

struct EnableTlsVerb {};

struct RequireTlsVerb {
  bool force = false;
};

struct RotateCaVerb {
  bool finish = false;
};

struct CreateSecretVerb {
  enum class Step : uint8_t { kCreate, kAppend, kPrune };
  std::string directory;
  Step step = Step::kCreate;
};

using Verb =
    std::variant<StatusVerb, HealthVerb, PutVerb, GetVerb, DeleteVerb, ExistsVerb, ScanVerb, LoadVerb,
                 LoadRedisVerb, DumpVerb, LocalGetVerb, ExplainVerb, RingVerb, StatsVerb, CreateBucketVerb,
                 ChangeBucketVerb, ListBucketsVerb, WaitVerb, DropTrafficVerb, DelayTrafficVerb,
                 HealTrafficVerb, SkewClockVerb, DiskFullVerb, HintsVerb, LagVerb, TransfersVerb,
                 ThrottleVerb, RepairVerb, PurgeVerb, ScrubVerb, PlanVerb, ShowPlanVerb, CommitPlanVerb,
                 CancelPlanVerb, ForceRingVerb, DeletePrefixVerb, DeleteListVerb, DropBucketVerb, CompactVerb,
                 CreateTokenVerb, ListTokensVerb, RevokeTokenVerb, WhoAmIVerb, CreateJoinTokenVerb,
                 ListJoinTokensVerb, RevokeJoinTokenVerb, TlsStatusVerb, TlsCaVerb, EnableTlsVerb,
                 RequireTlsVerb, RotateCaVerb, IncrementVerb, CreateBackupVerb, ListBackupsVerb,
                 VerifyBackupVerb, PruneBackupsVerb, CompareBackupVerb, RestoreVerb, HotVerb, SlowVerb,
                 LockVerb, WatchVerb, ListSitesVerb, RenameSiteVerb, CreateSecretVerb, AtomicVerb,
                 CreateIndexVerb, DropIndexVerb, ListIndexesVerb, TasksVerb, PauseTasksVerb>;

struct Invocation {
  Target target;
  Verb verb;
};

// An exit code when there is nothing to do any more: help was printed, or a wrong use was refused.
std::variant<Invocation, int> parse_command_line(int argc, const char* const* argv);

}  // namespace ringkv::tools
