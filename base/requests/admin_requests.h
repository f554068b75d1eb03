// The requests of operators, each with its row (base/requests/request_traits.h), and the answers to them that
// are not public. The others are in ringkv/admin_reports.h.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/requests/request_traits.h"
#include "base/ring/token.h"
#include "ringkv/admin_reports.h"
#include "ringkv/plan.h"
#include "ringkv/slow_requests.h"

namespace ringkv {

struct ClientStatus {
  bool check_health = false;  // see Admin::checked_status()

  static constexpr RequestTraits kTraits{.name = "status",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .wire = {.field = 7, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) { field(self.check_health, {.number = 1}); }
};

struct ClientRing {
  bool owners = false;

  static constexpr RequestTraits kTraits{.name = "ring",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .wire = {.field = 8, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) { field(self.owners, {.number = 1}); }
};

struct ClientStatistics {
  std::string node;  // empty: the one asked
  bool reset_latencies = false;

  static constexpr RequestTraits kTraits{.name = "stats",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 9, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.reset_latencies, {.number = 1});
    field(self.node, {.number = 2});
  }
};

struct ClientBuckets {
  static constexpr RequestTraits kTraits{.name = "bucket-list",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .wire = {.field = 10, .content = WireContent::kFields}};
};

// What a client needs to go to the right node at once.
struct ClientRouting {
  // The client's site, by number if it knows that, and else by name. Without either, or if no site has the
  // number any more, the answer is for the site of the node asked. An unknown name is INVALID_ARGUMENT.
  SiteNumber site = kNoSite;
  std::string site_name = {};

  static constexpr RequestTraits kTraits{.name = "routing",
                                         .effect = Effect::kRead,
                                         .role = Role::kNone,
                                         .wire = {.field = 13, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.site, {.number = 1});
    field(self.site_name, {.number = 2});
  }
};

// Only on nodes that were started for it.
struct ClientFault {
  // The disk faults are for the node asked. They are never forwarded.
  enum class Kind : uint8_t {
    kDrop,
    kDelay,
    kHeal,
    kClock,
    kDiskFull,
    kDiskFree,
    kDropOutgoing,
    kLast = kDropOutgoing
  };

  Kind kind = Kind::kHeal;
  std::string peer;       // name of the member with which traffic is dropped or delayed; empty for kHeal
  uint64_t delay_ms = 0;  // each way
  int64_t offset_ms = 0;  // kClock: of the clock of `peer`, which takes it by itself

  static constexpr RequestTraits kTraits{.name = "fault",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 14, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.kind, {.number = 1});
    field(self.peer, {.number = 2});
    field(self.delay_ms, {.number = 3});
    field(self.offset_ms, {.number = 4, .form = reports::Form::kSigned});
  }
};

struct ClientCreateBucket {
  BucketInfo bucket;
  bool unless_dropped = false;  // Only within a node. It refuses a name that may have been dropped.
  bool force = false;           // It reuses a dropped name although a member may not know of the drop.

  static constexpr RequestTraits kTraits{.name = "bucket-create",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 11, .content = WireContent::kFields}};
  // Released programs read the first nine fields as a BucketInfo (report_fields.h).
  static void fields(auto& self, auto field) {
    field(self.bucket.name, {.number = 1});
    field(self.bucket.conflict, {.number = 2});
    field(self.bucket.r, {.number = 3});
    field(self.bucket.w, {.number = 4});
    field(self.bucket.ttl_ms, {.number = 5});
    field(self.bucket.separator, {.number = 6});
    field(self.bucket.scope, {.number = 7});
    field(self.bucket.max_bytes, {.number = 8});
    field(self.bucket.indexes, {.number = 9});
    field(self.force, {.number = 10});
  }
};

struct ClientChangeBucket {
  std::string name;
  BucketChange change;

  static constexpr RequestTraits kTraits{.name = "bucket-set",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 12, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.name, {.number = 1});
    field(self.change.r, {.number = 2});
    field(self.change.w, {.number = 3});
    field(self.change.ttl_ms, {.number = 4});
    field(self.change.scope, {.number = 5});
    field(self.change.max_bytes, {.number = 6});
    field(self.change.indexes, {.number = 7});
  }
};

struct ClientDropBucket {
  std::string name;

  static constexpr RequestTraits kTraits{.name = "bucket-drop",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 30, .content = WireContent::kOnlyField}};
  static void fields(auto& self, auto field) { field(self.name, {}); }
};

// Of one node by name; empty: the one asked.
struct ClientHints {
  std::string node;

  static constexpr RequestTraits kTraits{.name = "hints",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .served_by = ServedBy::kConvergence,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 15, .content = WireContent::kNode}};
};

struct ClientLag {
  std::string node;

  static constexpr RequestTraits kTraits{.name = "lag",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .served_by = ServedBy::kConvergence,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 16, .content = WireContent::kNode}};
};

struct ClientTransfers {
  std::string node;

  static constexpr RequestTraits kTraits{.name = "transfers",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .served_by = ServedBy::kConvergence,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 25, .content = WireContent::kNode}};
};

// For all members.
struct ClientThrottle {
  uint64_t bytes_per_second = 0;  // 0: as clients' requests bear

  static constexpr RequestTraits kTraits{.name = "throttle",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 26, .content = WireContent::kOnlyField},
                                         .route = "PUT /v1/throttle"};
  static void fields(auto& self, auto field) {
    field(self.bytes_per_second, {.json = "rate", .form = reports::Form::kAutoIfZero});
  }
};

struct ClientRepair {
  std::string node;
  std::optional<Partition> partition;  // nothing: all
  bool accept_loss = false;            // then takes what is left for the whole

  using Report = RepairReport;
  static constexpr RequestTraits kTraits{.name = "repair",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kAdmin,
                                         .served_by = ServedBy::kConvergence,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 17, .content = WireContent::kFields},
                                         .route = "POST /v1/repair"};
  static void fields(auto& self, auto field) {
    field(self.node, {.number = 1});
    field(self.partition, {.number = 2});
    field(self.accept_loss, {.number = 3});
  }
};

struct ClientPurge {
  std::string node;

  using Report = PurgeReport;
  static constexpr RequestTraits kTraits{.name = "purge",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kAdmin,
                                         .served_by = ServedBy::kConvergence,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 18, .content = WireContent::kNode},
                                         .route = "POST /v1/purge"};
};

struct ClientCompact {
  std::string node;

  static constexpr RequestTraits kTraits{
      .name = "compact",
      .effect = Effect::kRepeatable,
      .role = Role::kAdmin,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 31, .content = WireContent::kTrue, .node_field = 18}};
};

struct ClientScrub {
  std::string node;
  // With an id, the node reports its progress after a second, and goes on only if the client asks again.
  uint64_t id = 0;
  bool continues = false;  // NOT_FOUND if the node doesn't know the id

  using Report = ScrubReport;
  static constexpr RequestTraits kTraits{
      .name = "scrub",
      .effect = Effect::kRepeatable,
      .role = Role::kAdmin,
      .served_by = ServedBy::kConvergence,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 60, .content = WireContent::kFields, .node_field = 15},
      .route = "POST /v1/scrub"};
  static void fields(auto& self, auto field) {
    field(self.id, {.number = 1, .form = reports::Form::kHex});
    field(self.continues, {.number = 2});
  }
};

// For all members.
struct ClientPauseTasks {
  bool pause = true;  // Otherwise it ends a pause.

  static constexpr RequestTraits kTraits{.name = "tasks-pause",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 61, .content = WireContent::kOnlyField},
                                         .route = "POST /v1/tasks/pause"};
  static void fields(auto& self, auto field) { field(self.pause, {}); }
};

struct ClientPartitionSizes {
  std::string node;

  static constexpr RequestTraits kTraits{.name = "partition-sizes",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 20, .content = WireContent::kNode}};
};

struct ClientHistory {
  std::string node;

  static constexpr RequestTraits kTraits{
      .name = "history",
      .effect = Effect::kRead,
      .role = Role::kMonitor,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 32, .content = WireContent::kTrue, .node_field = 15}};
};

// The node that a client asks narrows the buckets to those that the client may read.
struct ClientHotKeys {
  std::string node = {};
  bool all_buckets = true;
  std::vector<std::string> buckets = {};  // otherwise

  static constexpr RequestTraits kTraits{
      .name = "hot",
      .effect = Effect::kRead,
      .role = Role::kRead,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 37, .content = WireContent::kFields, .node_field = 15}};
  static void fields(auto& self, auto field) {
    field(self.all_buckets, {.number = 1});
    field(self.buckets, {.number = 2});
  }
};

// The node that a client asks narrows this to what the client may see.
struct ClientSlowRequests {
  std::string node = {};
  std::optional<uint64_t> token = {};  // only the entries of this token, and no counts
  bool all_keys = true;
  std::vector<std::string> readable_buckets = {};  // otherwise

  static constexpr RequestTraits kTraits{
      .name = "slow",
      .effect = Effect::kRead,
      .role = Role::kNone,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 51, .content = WireContent::kFields, .node_field = 15}};
  static void fields(auto& self, auto field) {
    field(self.token, {.number = 1, .form = reports::Form::kHex});
    field(self.all_keys, {.number = 2});
    field(self.readable_buckets, {.number = 3});
  }
};

// As in SurveyOptions.
struct ClientSurvey {
  std::string node = {};
  std::string bucket = {};
  bool all_buckets = true;
  uint64_t finished_backup_ms = 0;  // If not zero, a backup that began then has finished.
  bool had_moment = false;          // These two describe that backup. Both are false if it wanted no moment.
  bool missed_moment = false;
  bool begins_backup = false;

  bool notes_backup() const { return finished_backup_ms != 0 || begins_backup; }

  static constexpr RequestTraits kTraits{
      .name = "survey",
      .effect = Effect::kRead,
      .role = Role::kRead,
      .forwarding = Forwarding::kToNamedNode,
      .wire = {.field = 36, .content = WireContent::kFields, .node_field = 15}};
  static void fields(auto& self, auto field) {
    field(self.bucket, {.number = 1});
    field(self.all_buckets, {.number = 2});
    // The number 3 is reserved.
    field(self.finished_backup_ms, {.number = 4});
    field(self.had_moment, {.number = 5});
    field(self.missed_moment, {.number = 6});
    field(self.begins_backup, {.number = 7});
  }
};

// A cut is the members' stores at one moment (docs/internals/cuts.md). The node that takes it is its keeper.
struct ClientCut {
  enum class Action : uint8_t { kTake = 0, kRenew = 1, kDrop = 2, kLast = kDrop };

  Action action = Action::kTake;
  std::string node = {};  // the keeper; empty: the node asked
  uint64_t id = 0;        // for kRenew and kDrop

  static constexpr RequestTraits kTraits{.name = "cut",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kRead,
                                         .forwarding = Forwarding::kToNamedNode,
                                         .wire = {.field = 55, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.action, {.number = 1});
    field(self.node, {.number = 2});
    field(self.id, {.number = 3, .form = reports::Form::kHex});
  }
};

// The answer to ClientCut::Action::kTake.
struct CutReport {
  uint64_t id = 0;
  std::string keeper = {};
  // `now_ms` is the moment. A member is `up` if its pin is in the cut, and `hints_for` adds up all pins. A
  // partition has a digest only if all its owners have pinned the same one.
  Survey survey = {};
  uint32_t late_members = 0;  // They are reachable but not in the cut, so another try may include them.
};

struct ClientPlanShow {
  static constexpr RequestTraits kTraits{.name = "plan-show",
                                         .effect = Effect::kRead,
                                         .role = Role::kMonitor,
                                         .wire = {.field = 21, .content = WireContent::kFields}};
};

struct ClientPlan {
  std::vector<PlanStep> steps;

  static constexpr RequestTraits kTraits{.name = "plan",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 22, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) { field(self.steps, {.number = 1}); }
};

struct ClientCommitPlan {
  uint64_t epoch = 0;
  uint64_t commit_id = 0;  // drawn for each commit

  static constexpr RequestTraits kTraits{.name = "plan-commit",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 23, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.epoch, {.number = 1});
    field(self.commit_id, {.number = 2, .form = reports::Form::kHex});
  }
};

struct ClientCancelPlan {
  uint64_t epoch = 0;

  static constexpr RequestTraits kTraits{.name = "plan-cancel",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 24, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) { field(self.epoch, {.number = 1}); }
};

// Makes the node asked leave its cluster. Only a Db sends it, to its own node. The answer is UNAVAILABLE
// while the node waits for something.
struct ClientLeave {
  static constexpr RequestTraits kTraits{.name = "leave",
                                         .effect = Effect::kRepeatable,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 63, .content = WireContent::kFields}};
};

struct ClientRenameSite {
  std::string name;
  std::string new_name;

  static constexpr RequestTraits kTraits{.name = "site-rename",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 47, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.name, {.number = 1});
    field(self.new_name, {.number = 2});
  }
};

struct ClientForceRing {
  std::vector<std::string> lost;
  bool apply = false;

  static constexpr RequestTraits kTraits{.name = "ring-force",
                                         .effect = Effect::kChange,
                                         .role = Role::kAdmin,
                                         .wire = {.field = 40, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.lost, {.number = 1});
    field(self.apply, {.number = 2});
  }
};

struct RoutingTable {
  struct ClientAddress {
    NodeId node;
    std::string address;  // It is empty if the member serves no clients, is in another site, or isn't known.
    std::string host = {};  // as in Member; the description has no hosts
  };

  std::string description;  // the ring description, encoded
  std::vector<ClientAddress> addresses;
  std::map<std::string, char> separators = {};  // of the ordered buckets, by name
  // The description has only this site's members and table.
  SiteNumber site = kNoSite;
  uint32_t copies = 0;  // of each key, in all sites together
  std::vector<std::string> local_buckets = {};
};

// What a plan, or a change under way, moves: all but the sizes, which only those that hold the data know.
struct PlanOutline {
  struct Share {
    std::string from;
    std::string to;
    std::string counted_at;  // a live owner; empty: there is none
    std::vector<Partition> partitions;
    bool crosses_sites = false;
  };

  PlanReport report;  // without moves and seconds
  std::vector<Share> shares;
};

// The gets, puts, deletes and scans that clients asked of one node in one interval.
struct HistorySample {
  uint64_t requests = 0;
  uint64_t errors = 0;
  uint64_t gets = 0;
  uint64_t puts = 0;
  std::vector<uint64_t> durations = {};  // by the buckets of DurationHistogram, without trailing zeros

  friend bool operator==(const HistorySample&, const HistorySample&) = default;
};

// A warning or an error from a node's log, without keys and tokens.
struct LoggedWarning {
  uint64_t time_ms = 0;  // when it was last logged, since 1970 by the node's clock
  bool is_error = false;
  std::string source = {};
  std::string message = {};
  uint64_t count = 0;  // how often it was logged
};

// The process that runs a node. For an embedded node, CPU time and memory include the application's.
struct ProcessReport {
  double uptime_seconds = 0;  // of the node
  double cpu_seconds = 0;
  uint64_t memory_bytes = 0;  // resident
  std::string http_address = {};
  std::string resp_address = {};
};

// One node's part of /v1/history. Its samples name no time of day, because the members' clocks may differ.
struct HistoryReport {
  std::vector<HistorySample> samples;  // of consecutive intervals, oldest first
  uint64_t age_ms = 0;                 // how long ago the last sample ended
  uint64_t disk_free_bytes = 0;
  uint64_t disk_reserve_bytes = 0;
  std::vector<LoggedWarning> warnings = {};  // newest first
  std::optional<ProcessReport> process = {};
};

}  // namespace ringkv
