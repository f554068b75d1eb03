// What an operator asks: who is there, who owns what, where a key lives and why. Works on any Store.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/plan.h"
#include "ringkv/security.h"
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
  std::string version = {};  // "0.1.0+COMMIT"; empty if it has not reported one
  // Whether it votes on ring changes. A new or wiped member gets its vote once it has all its copies.
  std::optional<bool> voter = {};
  bool stale = false;  // the member does not answer, so its figures are the last ones that it reported
  // How long the node asked has been unable to reach it. Nothing if it is up, or if that node didn't see it
  // go.
  std::optional<double> down_seconds = {};
  // The member is running and answers other nodes, but it and the node asked can't reach each other.
  bool cut_off = false;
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

struct ClusterStatus {
  uint64_t epoch = 0;
  bool change_under_way = false;  // of the ring
  std::vector<MemberInfo> members;
  uint32_t voters = 0;   // most of whom must answer before the ring can change
  uint64_t lineage = 1;  // another one after the ring was forced
  // A node of the first release leaves the following fields empty.
  std::optional<uint64_t> cluster_id = {};
  std::string stage = {};                    // of a ring change: none, planned, begun or switched
  std::vector<std::string> steps = {};       // of that change, in words
  std::vector<std::string> waiting = {};     // nodes that wait for a plan to take them in
  std::optional<ClusterHealth> health = {};  // only from Admin::checked_status()
  // When the latest finished backup of all buckets began, in ms since 1970.
  std::optional<uint64_t> last_backup_ms = {};
};

struct RingInfo {
  uint64_t epoch = 0;
  std::string digest;
  uint32_t replicas = 0;
  uint32_t partitions = 0;
  std::string placer;
  std::vector<MemberInfo> members;
  std::vector<std::string> owners;         // by partition; only when asked for
  std::string stage = "none";              // of a change: planned, begun, switched (PlanReport)
  std::vector<std::string> steps;          // of it, in words
  std::vector<std::string> waiting;        // nodes that ask to join
  uint64_t lineage = 1;                    // another one after the ring was forced
  std::vector<std::string> features = {};  // in use; a release without one of them is refused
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
};

struct Explanation {
  uint64_t token = 0;
  uint32_t partition = 0;
  uint64_t epoch = 0;
  std::vector<ReplicaInfo> replicas;      // in preference order
  std::vector<std::string> would_answer;  // with R = 1, 2, 3: "found", "not found", "unavailable"
};

struct BucketInfo {
  std::string name = {};
  std::string conflict = "siblings";  // or lww; fixed when made
  uint32_t r = 0;                     // 0: quorum
  uint32_t w = 0;
  uint64_t ttl_ms = 0;  // 0: none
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

class Admin {
 public:
  explicit Admin(Store& store, std::chrono::milliseconds timeout = kRequestTimeoutDefault)
      : store_(store), timeout_(timeout) {}

  // Returns at once what the node asked has heard of the members.
  Result<ClusterStatus> status();
  // Like status(), but the node first asks every member how it is, and then fills in `health`. It waits for
  // their answers for a second, or half of the timeout if that is less. Nothing is written.
  Result<ClusterStatus> checked_status();
  // The `health` of checked_status(). An unhealthy cluster is a result and not an error. UNAVAILABLE: the
  // node asked does not serve, or it runs the first release, which has no health check.
  Result<ClusterHealth> health();
  Result<RingInfo> ring(bool owners = false);
  Result<Explanation> explain(std::string_view key, std::string_view bucket = "");
  Result<LocalRecord> local_get(std::string_view node, std::string_view key, std::string_view bucket = "");
  // Of the node named, or of the one asked.
  Result<Statistics> statistics(std::string_view node = "", bool reset_latencies = false);
  Result<std::vector<BucketInfo>> buckets();
  // Once this has returned OK, every member serves requests for the bucket. If the name was dropped before, a
  // member that has been cut off since then still writes to the old bucket (docs/deleting.md).
  Status create_bucket(const BucketInfo& bucket);
  // Absent fields stay as they are. The way conflicts are resolved can't be changed.
  struct BucketChange {
    std::optional<uint32_t> r = {};
    std::optional<uint32_t> w = {};
    std::optional<uint64_t> ttl_ms = {};
  };
  Status change_bucket(std::string_view name, const BucketChange& change);
  // Removes a bucket with all its keys. When this returns, the bucket is gone, and a new one of that name is
  // empty. Each member erases its copies in the background, and resumes after a restart. Repeating the call
  // succeeds, unless 100 other buckets were dropped since.
  // A cluster's first drop needs a release with this call on every member, and prevents a downgrade.
  Status drop_bucket(std::string_view name);
  // Asks all members.
  Result<DropProgress> drop_progress();

  // Each of one node: by name, or "" the one asked. The whole cluster's is the sum over status().members.
  Result<std::vector<HintInfo>> hints(std::string_view node = "");
  Result<std::vector<LagInfo>> lag(std::string_view node = "");
  Result<TransferReport> transfers(std::string_view node = "");
  // Lists only keys that the caller may read, and with `bucket` only the keys of that bucket.
  Result<HotKeyReport> hot_keys(std::string_view node = "", std::string_view bucket = "");
  // How fast each member takes copies in, for all members that the one asked can reach, within seconds; those
  // that are away hear of it when they are back. Bytes a second; 0: as the requests of clients bear. Holds
  // until it is set again, or until no member is left that has been up since.
  Status throttle(uint64_t bytes_per_second);
  // The node pulls what it lacks from every other owner, now; takes as long as it takes, up to the time-out.
  Result<RepairReport> repair(std::string_view node = "", std::optional<uint32_t> partition = {},
                              bool accept_loss = false);
  Result<PurgeReport> purge(std::string_view node = "");
  // The node rewrites its files, so that erased records no longer take disk space; call purge() first. It
  // serves meanwhile, and goes on after a time-out. OUT_OF_SPACE: there is no room for the new files.
  Result<CompactReport> compact(std::string_view node = "");
  // The node reads all that it holds. At the first partition whose records don't fit their digests it
  // answers, reopens its store, checks the rest, and fetches what is lost from the other owners.
  Result<ScrubReport> scrub(std::string_view node = "");
  // Those of which it holds anything.
  Result<std::vector<PartitionSize>> partition_sizes(std::string_view node = "");

  // ---- Who owns what

  // Adds steps to the one draft of the ring; nothing moves yet. INVALID_ARGUMENT says which step can't be,
  // UNAVAILABLE that a change is under way.
  Status plan(std::vector<PlanStep> steps);
  // What is drafted, or under way. Sizes are as its owners count them now; warnings name who didn't answer.
  Result<PlanReport> show_plan();
  // Begins just what is drafted in that epoch, by the next one, which is returned. STALE_EPOCH: the ring has
  // changed since. FORBIDDEN: a member is to be replaced that is up. UNAVAILABLE, naming them: too few of
  // those who will vote can be reached.
  Result<uint64_t> commit_plan(uint64_t from_epoch);
  // Throws the draft away, or takes back a change that is begun and not switched yet. FORBIDDEN afterwards.
  // Where there is neither, nodes that wait to join are forgotten; who still asks is soon back.
  Status cancel_plan(uint64_t from_epoch);

  // For disasters, when no majority of the voters, or too few of some keys' owners, will ever answer again:
  // the members that the node asked reaches go on without these, which are gone for good, in a ring of
  // another lineage. Who decides changes and nothing else; afterwards plans move the copies. Unless `apply`,
  // says only what it would come to. FORBIDDEN: one of them is up, a plan would do, or another member can't
  // be reached and isn't named.
  Result<ForceReport> force_ring(std::vector<std::string> lost, bool apply);

  // Faults between the node asked and a member, for tests of one's own: only on nodes that were started with
  // faults enabled, else FORBIDDEN. Traffic is dropped or delayed both ways by the node asked.
  Status drop_traffic(std::string_view peer);
  Status delay_traffic(std::string_view peer, std::chrono::milliseconds delay);
  // Drops only the messages that the node asked sends to the member.
  Status drop_outgoing_traffic(std::string_view peer);
  Status heal_traffic();
  // The clock of a member goes wrong by so much; zero: right again.
  Status skew_clock(std::string_view node, std::chrono::milliseconds offset);
  // The node asked acts as if its disk were below the reserve: it refuses puts with OUT_OF_SPACE, and still
  // serves gets and deletes. That lasts until it is switched off or the node's process ends.
  Status simulate_full_disk(bool full);

  // ---- Security (docs/security.md). Changes need a majority of the voters.

  // A cluster has at most 1,000 tokens, each with 1 to 32 roles. Without `ttl` the token does not expire.
  Result<NewToken> create_token(std::string_view name, std::vector<std::string> roles,
                                std::optional<std::chrono::milliseconds> ttl = {});
  Result<std::vector<TokenInfo>> tokens();
  // Also ends the token's open connections. NOT_FOUND: there is no token of that name.
  Result<Revocation> revoke_token(std::string_view name);
  Result<CallerInfo> whoami();

  // A join token admits any number of nodes until it expires. A cluster has at most 100.
  Result<JoinTokenInfo> create_join_token(std::chrono::milliseconds ttl = std::chrono::hours(1));
  Result<std::vector<JoinTokenInfo>> join_tokens();
  Result<Revocation> revoke_join_token(uint64_t id);

  // Asks all members.
  Result<TlsStatus> tls_status();
  // The certificates that clients must trust, as PEM.
  Result<std::string> tls_ca();
  // Goes from mode `off` to `optional`. Every member must be up and have a key. There is no way back.
  Result<TlsStatus> enable_tls();
  // Goes from `optional` to `required`. Without `force`, it is refused if a member does not answer, or if a
  // plain or tokenless client has read or written a key in the last minute.
  Result<TlsStatus> require_tls(bool force = false);
  // Makes a second CA. Give clients the new tls_ca(), then call finish_ca_rotation().
  Result<TlsStatus> rotate_ca();
  // Switches to the second CA, and voids all join tokens.
  Result<TlsStatus> finish_ca_rotation();

 private:
  Result<struct SecurityReport> ask_security(struct ClientSecurity request);
  struct ClientReply ask(struct ClientRequest request);
  PlanReport counted(struct PlanOutline outline);

  Store& store_;
  std::chrono::milliseconds timeout_;
};

}  // namespace ringkv
#pragma GCC visibility pop
