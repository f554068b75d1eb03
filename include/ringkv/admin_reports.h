// The values that the calls of ringkv/admin.h take and return. That header includes this one. Code that only
// passes reports on can include this one alone.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct MemberInfo {
  std::string name;
  uint64_t id = 0;
  std::string rack;
  double weight = 1;
  std::string status;        // of the ring: normal, joining, leaving; lost
  std::string state;         // as seen from the node asked: up, down, joining, leaving
  double share = 0;          // of all replica copies, 0 to 1
  std::string peer_address;  // HOST:PORT, as advertised; empty: not heard of yet
  std::string client_address;
  std::optional<uint64_t> epoch;  // of the ring that it has adopted
  std::optional<uint64_t> keys;
  std::optional<uint64_t> bytes;
  std::optional<uint64_t> hints;
  std::optional<uint64_t> hint_bytes;
  std::optional<double> lag_seconds;              // how long it has lacked a known write; 0: it lacks none
  std::optional<double> skew_seconds;             // its clock against that of the node asked
  std::optional<uint32_t> incomplete_partitions;  // that it has yet to refill
  // While the ring changes: partitions that are to be its own, and those of them that it has taken over.
  std::optional<uint32_t> takeover_partitions;
  std::optional<uint32_t> takeover_ready;
  // Partitions that it owns no more and has copies of, as far as their owners have yet to take these.
  std::optional<uint32_t> handover_partitions;
  std::string version = {};  // "0.9.0+COMMIT"; empty if it has not reported one
  // Whether it votes on ring changes. A new or wiped member gets its vote once it has all its copies.
  std::optional<bool> voter = {};
  bool stale = false;  // the member does not answer, so its figures are the last ones that it reported
  // How long the node asked has been unable to reach it. Nothing if it is up, or if that node didn't see it
  // go.
  std::optional<double> down_seconds = {};
  // The member is running and answers other nodes, but it and the node asked can't reach each other.
  bool cut_off = false;
  // The member was admitted and is down, and no member has ever heard from it since. It holds no data.
  bool never_started = false;
  std::string site = {};
  std::string host = {};
};

// Two running members that can't reach each other. It is enough that one direction loses its messages.
struct CutLink {
  std::string one;
  std::string other;
};

// Whether the cluster serves requests that are sent to one node. Each bucket is judged by its own r and w,
// and by at least a majority of a key's owners.
struct ClusterHealth {
  bool healthy = false;  // quorum reads and writes are served for all keys
  std::string node;      // the node that made the check
  std::string summary;   // one sentence on the cluster's state and what to do about it
  // Each entry names a problem and its remedy. Reasons make the cluster unhealthy, and warnings do not.
  std::vector<std::string> reasons;
  std::vector<std::string> warnings;
  uint32_t partitions = 0;  // of the ring
  uint32_t unreadable_partitions = 0;
  uint32_t unwritable_partitions = 0;
  std::vector<uint32_t> unavailable_partitions = {};  // the numbers of the unreadable and unwritable ones
  std::vector<CutLink> cut_links = {};                // at most 100, in the order of the ring's members
};

// Contexts name every boot of a node until the cluster retires it, which needs all members.
struct RetirementStatus {
  uint64_t retired_boots = 0;
  uint64_t waiting_boots = 0;           // ended, and still named one by one on the node that was asked
  std::vector<std::string> held_up_by;  // the members that can't be reached, if boots are due to be retired
};

// One site, as the node asked sees it.
struct SiteInfo {
  std::string name;
  // "serving", "degraded" (some of its members don't answer), "joining", "leaving", "unreachable" (none
  // answers) or "lost"
  std::string state;
  bool is_own = false;    // The node asked is in it.
  uint32_t replicas = 0;  // the copies of each key that it is to keep
  uint32_t nodes = 0;
  uint32_t nodes_up = 0;
  uint32_t voters = 0;
  // To its nearest member. The node's own site has none, nor has one that has not answered.
  std::optional<double> round_trip_seconds = {};
  // How long the site has lacked a write that the node asked knows of. It keeps growing while the site is cut
  // off.
  std::optional<double> lag_seconds = {};
};

struct ClusterStatus {
  uint64_t epoch = 0;
  bool change_under_way = false;  // of the ring
  std::vector<MemberInfo> members;
  uint32_t voters = 0;   // most of whom must answer before the ring can change
  uint64_t lineage = 1;  // another one after the ring was forced
  std::optional<uint64_t> cluster_id = {};
  std::string stage = {};                    // of a ring change: none, planned, begun or switched
  std::vector<std::string> steps = {};       // of that change, in words
  std::vector<std::string> waiting = {};     // nodes that wait for a plan to take them in
  std::optional<ClusterHealth> health = {};  // only from Admin::checked_status()
  // When the latest finished backup of all buckets began, in ms since 1970.
  std::optional<uint64_t> last_backup_ms = {};
  std::optional<RetirementStatus> retirement = {};
  std::vector<SiteInfo> sites = {};  // in order of name
};

// The part of the ring that places one site's copies.
struct RingSite {
  std::string name;
  uint32_t replicas = 0;
  std::vector<std::string> owners = {};  // as in RingInfo
};

struct RingInfo {
  uint64_t epoch = 0;
  std::string digest;
  uint32_t replicas = 0;  // of all sites together
  uint32_t partitions = 0;
  std::string placer;
  std::vector<MemberInfo> members;
  std::vector<std::string> owners;         // by partition; only when asked for
  std::string stage = "none";              // of a change: planned, begun, switched (PlanReport)
  std::vector<std::string> steps;          // of it, in words
  std::vector<std::string> waiting;        // nodes that ask to join
  uint64_t lineage = 1;                    // another one after the ring was forced
  std::vector<std::string> features = {};  // in use; a release without one of them is refused
  // The oldest site comes first, and `owners` above are its owners.
  std::vector<RingSite> sites = {};
};

// What forcing the ring comes to.
struct ForceReport {
  bool forced = false;   // false: nothing has happened
  uint64_t lineage = 0;  // of the new ring; 0: drawn when it is forced
  uint64_t epoch = 0;    // of the new ring, or the present one
  std::vector<std::string> survivors;
  std::vector<std::string> lost;
  uint32_t partitions = 0;             // of the ring
  std::vector<uint32_t> without_copy;  // partitions none of whose owners survives
  uint32_t fewer_than_needed = 0;      // others, of which too few survive to have all that was acknowledged
  std::string ends;                    // the change under way or the draft that is dropped; empty: none
  std::vector<std::string> lost_sites = {};  // None of their members survives.
  std::vector<std::string> warnings = {};    // Each says in one sentence which writes may be lost.
};

struct VersionInfo {
  std::string value;
  std::string dot;  // ACTOR:COUNTER
  bool tombstone = false;
  uint64_t time_us = 0;                   // hybrid time, microseconds since 1970
  std::optional<uint64_t> expires_at_ms;  // since 1970
  std::string source;                     // put, read-repair, hint, anti-entropy, transfer
  // "cell", "hash" or "set" if the version holds a state that merges by itself. `value` is then what this
  // version alone would show, and `state` has one line for each share, field or member, up to 1,000.
  std::string type = {};
  std::vector<std::string> state = {};
};

// What one replica holds of a key.
struct LocalRecord {
  bool found = false;  // a live value is there
  std::vector<VersionInfo> versions;
  Context context;
};

struct ReplicaInfo {
  std::string node;
  std::string rack;
  bool alive = false;
  std::vector<VersionInfo> versions;
  std::string hint_for;                 // this is no copy but a hint, kept for that owner
  bool whole = true;                    // false: it is still fetching what it may have missed
  std::vector<std::string> blocked_by;  // why a tombstone stays: "n3's life 4a1b…: 17 up to 12 here"
  std::string site = {};                // It is empty if the cluster has only one.
};

struct Explanation {
  uint64_t token = 0;
  uint32_t partition = 0;
  uint64_t epoch = 0;
  std::vector<ReplicaInfo> replicas;      // in preference order
  std::vector<std::string> would_answer;  // with R = 1, 2, 3: "found", "not found", "unavailable"
};

// Maps the name of each index to its one to three fields (docs/indexes.md). A field is the name of a
// top-level field of the values, such as "status". It sorts as text, unless ":number" follows the name.
using Indexes = std::map<std::string, std::vector<std::string>>;

struct BucketInfo {
  std::string name = {};
  std::string conflict = "siblings";  // or lww, or consistent; fixed when the bucket is created
  uint32_t r = 0;                     // 0: quorum
  uint32_t w = 0;
  uint64_t ttl_ms = 0;  // 0: none
  // One byte of any value makes the bucket ordered: keys with the same part before their first separator lie
  // together, in byte order. It is empty for a plain bucket, and is fixed when the bucket is created.
  std::string separator = {};
  Scope scope = Scope::kGlobal;  // A consistent bucket is always global.
  // A soft limit for one copy of the live keys and values; 0: none. In a full bucket, a write that would
  // enlarge its key fails with TOO_LARGE and StatusReason::kBucketFull.
  uint64_t max_bytes = 0;
  Indexes indexes = {};  // at most 8
};

// New settings for a bucket. Absent fields stay as they are.
struct BucketChange {
  std::optional<uint32_t> r = {};
  std::optional<uint32_t> w = {};
  std::optional<uint64_t> ttl_ms = {};
  std::optional<Scope> scope = {};
  std::optional<uint64_t> max_bytes = {};  // 0 removes the limit.
  // Adds these indexes, and drops those that are given without fields. It is no error if an index exists with
  // the same fields, or is already gone. The members build a new index in the background.
  Indexes indexes = {};
};

// One node's estimate of the bytes in one copy of a bucket.
struct BucketSize {
  std::string name;
  uint64_t bytes = 0;
};

// What one node keeps for another.
struct HintInfo {
  std::string intended;  // "for"
  std::string held_by;
  uint64_t hints = 0;
  uint64_t bytes = 0;
  std::optional<double> waiting_seconds = {};  // how long the holder has had hints for that node
};

// How far `to` has what `from` has.
struct LagInfo {
  std::string from;
  std::string to;
  std::optional<double> lag_seconds;  // how long `to` has lacked a known write of `from`; 0: it lacks none
  uint64_t differing_partitions = 0;  // in the round under way, or the last one
  uint64_t behind = 0;                // writes stamped by `from` that `to` isn't known to have
  std::string problem;                // why the last round failed; empty: it didn't
  std::optional<double> compared_seconds = {};  // since the last full comparison began, if there was one
};

// What a node fetches from another one now: of partitions that differ, until they don't.
struct TransferInfo {
  std::string from;
  std::string to;
  uint64_t partitions = 0;
  uint64_t partitions_done = 0;
  uint64_t keys = 0;  // of partitions that are done
  uint64_t bytes = 0;
  double seconds = 0;  // since it began
  // Until all transfers to this member have ended. It is unknown at first.
  std::optional<double> seconds_left = {};
};

// The state of one index on one member.
struct IndexProgress {
  std::string bucket;
  std::string index;
  bool ready = false;     // The member answers scans of the index.
  double share_done = 0;  // of the build, 0 to 1
  // Every write keeps these current. During the build, they cover only the keys that it has passed. They
  // stand still while the member counts again after a ring change or an upgrade.
  uint64_t keys = 0;     // of the bucket
  uint64_t skipped = 0;  // those of them that the index doesn't list
  // Says why one key was skipped. It doesn't name the key in a cluster with TLS.
  std::string skipped_example = {};
  std::string failure = {};  // Says why the build keeps failing. It is empty if it doesn't.
};

// One piece of a member's background work (docs/tasks.md).
struct TaskInfo {
  // "scrub", "index-build", "index-count", "index-check", "erasure" or "bucket-map". The list can grow.
  std::string kind;
  std::string subject = {};                 // such as BUCKET/INDEX; it may be empty
  std::string state = {};                   // "running", "paused" or "disk-full"
  double share_done = 0;                    // 0 to 1
  uint64_t bytes_per_second = 0;            // that it has read in the last seconds
  std::optional<double> seconds_left = {};  // It is unknown at first, and without progress.
};

struct TaskReport {
  std::vector<TaskInfo> tasks = {};
  uint64_t paused_seconds = 0;  // until the pause ends; 0: there is none
};

// All that one node takes in, and how fast it may.
struct TransferReport {
  std::string node;
  uint64_t bytes_per_second = 0;  // that it may take in
  uint64_t limit = 0;             // an operator's (throttle); 0: none, it follows the requests of clients
  bool is_strained = false;       // those that it coordinates are slow beside transfers: it bears less
  uint64_t taken_in = 0;          // in the last second
  std::string paused;             // why it takes nothing in; empty: it does
  uint64_t to_take_over = 0;      // partitions that are to be its own, while the ring changes
  uint64_t taken_over = 0;        // of those
  uint64_t to_refill = 0;         // partitions that it isn't whole in
  uint64_t to_let_go = 0;         // that it owns no longer and has data of
  std::vector<TransferInfo> transfers;
  std::vector<uint32_t> partitions_to_refill = {};  // the partitions that `to_refill` counts, in order
  std::vector<uint64_t> cut_off_from = {};          // the ids of running members that it can't reach
  // How near its largest group of an ordered bucket is to the limit. It is 0 below 50.
  uint32_t fullest_group_percent = 0;
  uint32_t fullest_group_partition = 0;
  std::vector<BucketSize> limited_buckets = {};
  std::string fullest_group_bucket = {};    // empty until the node has looked it up
  std::string fullest_group = {};           // as display_key() quotes it; empty in a cluster with TLS
  bool has_stuck_intents = false;           // An atomic write's lock on a key can't be settled.
  std::vector<IndexProgress> indexes = {};  // in order of bucket and name
  std::optional<TaskReport> background = {};
  // No member has had clients lately, apart from backups and restores.
  bool cluster_is_idle = false;
  // Each names a kind of request that the member has refused lately, or a key that is nearly full.
  std::vector<std::string> client_warnings = {};
};

struct RepairReport {
  uint64_t differences = 0;  // keys of which something was lacking
  uint64_t keys_sent = 0;
  uint64_t bytes_sent = 0;
  uint64_t partitions = 0;  // compared, each with each other owner
  bool partial = false;     // not all owners could be asked
  std::vector<std::string> problems;
  std::vector<uint32_t> accepted_loss;  // partitions
};

struct PurgeReport {
  uint64_t erased = 0;
  uint64_t blocked = 0;
  std::vector<std::string> blocked_by;  // the oldest first
};

// The size of one node's table files and write buffers around a compaction.
struct CompactReport {
  uint64_t bytes_before = 0;
  uint64_t bytes_after = 0;
};

// How far the members have come with erasing the records of dropped buckets.
struct DropProgress {
  uint64_t erased = 0;               // copies of records, since the last drop or the member's start
  double share_done = 1;             // 0 to 1, of the members that answered
  std::vector<std::string> working;  // members that have not finished
  std::vector<std::string> unknown;  // members that gave no answer; they erase their copies when they return
};

struct ScrubReport {
  uint64_t partitions = 0;
  uint64_t records = 0;
  uint64_t wrong_leaves = 0;
  std::vector<std::string> problems;
  // Written to during every look: their records were checked, but not that none is missing.
  uint64_t busy_leaves = 0;
  uint64_t index_corrections = 0;  // index entries that were missing or stray, and are right now
  // These two are set only in a report of progress (ScrubOptions).
  std::optional<double> share_done = {};  // of the records, 0 to 1
  uint64_t bytes_read = 0;                // It grows while the member checks records or indexes.
};

// What one node holds of a partition.
struct PartitionSize {
  uint32_t partition = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
};

struct HotKey {
  std::string key;  // at most its first 1,024 bytes
  std::string bucket;
  bool truncated = false;
  uint64_t token = 0;
  uint64_t gets = 0;
  uint64_t writes = 0;
  std::vector<std::string> owners = {};
  bool consistent = false;  // Its bucket is consistent.
};

// The keys that clients have asked one node for most often (docs/hot-keys.md).
struct HotKeyReport {
  double seconds = 0;     // It covers the last 10 to 20 seconds.
  uint64_t requests = 0;  // for any key, in that time
  std::vector<HotKey> keys = {};
  std::vector<std::string> members = {};  // of the cluster, so that the others can be asked too
};

// Figures by name. Latencies are in microseconds.
using Statistics = std::map<std::string, double>;

struct SurveyedBucket {
  BucketInfo settings;
  uint64_t generation = 0;  // differs from that of a dropped bucket with the same name
};

struct SurveyedMember {
  std::string name;
  bool up = false;  // The surveyed node can reach it.
  // The surveyed node holds these for it. Hints that are known not to have counted towards W are left out.
  uint64_t hints_for = 0;
};

// What a backup must know of the cluster, as one node sees it.
struct Survey {
  uint64_t cluster_id = 0;
  uint64_t epoch = 0;
  bool ring_is_changing = false;
  uint32_t owners = 0;  // of each partition: N, or the number of members if that is less
  uint32_t partitions = 0;
  std::vector<SurveyedBucket> buckets = {};
  std::vector<SurveyedMember> members = {};
  // The cluster's time, by which values expire, in ms since 1970.
  uint64_t now_ms = 0;
};

// The answers of the members to one question, and the reasons of those that gave none.
struct Unanswered {
  std::string member;
  Status why;
};

template <class R>
struct Asked {
  using Report = R;
  struct Answer {
    std::string member;
    Report report;
  };

  std::vector<Answer> answers;
  std::vector<Unanswered> unanswered;
};

// "n3: timed out after 5 s"; the name once, where the reason begins with it.
std::string reason_of(const Unanswered& unanswered);

}  // namespace ringkv
#pragma GCC visibility pop
