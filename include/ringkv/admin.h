// What an operator asks: who is there, who owns what, where a key lives and why. Works on any Store.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/plan.h"
#include "ringkv/security.h"
#include "ringkv/slow_requests.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct ScrubOptions {
  // Without a timeout, the scrub goes on until it has made no progress for 10 minutes.
  std::optional<std::chrono::milliseconds> timeout = {};
  // It is called about once a second, on the caller's thread. The scrub ends if it returns false.
  std::function<bool(const ScrubReport&)> on_progress = {};
};

struct CreateBucketOptions {
  bool if_missing = false;  // as in Admin::create_bucket_if_missing
  // Creates the bucket even if a member may not know that its name was dropped. That member may then
  // acknowledge writes that are lost.
  bool force = false;
};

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
  // node asked does not serve.
  Result<ClusterHealth> health();
  Result<RingInfo> ring(bool owners = false);
  Result<Explanation> explain(std::string_view key, std::string_view bucket = "");
  Result<LocalRecord> local_get(std::string_view node, std::string_view key, std::string_view bucket = "");
  // Of the node named, or of the one asked.
  Result<Statistics> statistics(std::string_view node = "", bool reset_latencies = false);
  Result<std::vector<BucketInfo>> buckets();
  // Once this has returned OK, every member serves requests for the bucket. FORBIDDEN with
  // StatusReason::kDropUnconfirmed: the name was dropped, and a member may not know that (docs/deleting.md).
  Status create_bucket(const BucketInfo& bucket);
  // Also succeeds if the bucket exists with this conflict rule and separator. It then gets the indexes that
  // it lacks, and its other settings stay.
  Status create_bucket_if_missing(const BucketInfo& bucket);
  // Like create_bucket(), with options.
  Status create_bucket_with(const BucketInfo& bucket, const CreateBucketOptions& options);
  // Absent fields stay as they are. The separator and the way conflicts are resolved can't be changed.
  using BucketChange = ringkv::BucketChange;
  Status change_bucket(std::string_view name, const BucketChange& change);
  // Removes a bucket with all its keys. When this returns, the bucket is gone, and a new one of that name is
  // empty. Each member erases its copies in the background, and resumes after a restart. Repeating the call
  // succeeds, unless 100 other buckets were dropped since.
  Status drop_bucket(std::string_view name);
  // Asks all members.
  Result<DropProgress> drop_progress();

  // Each of one node: by name, or "" the one asked. The whole cluster's is the sum over status().members.
  Result<std::vector<HintInfo>> hints(std::string_view node = "");
  Result<std::vector<LagInfo>> lag(std::string_view node = "");
  // This also reports how far the member has built each index.
  Result<TransferReport> transfers(std::string_view node = "");
  // Lists only keys that the caller may read, and with `bucket` only the keys of that bucket.
  Result<HotKeyReport> hot_keys(std::string_view node = "", std::string_view bucket = "");
  // The role monitor sees all entries, and any other token sees its own. A key needs the role read for its
  // bucket.
  Result<SlowReport> slow_requests(std::string_view node = "");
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
  // This scrub isn't limited by the Admin's timeout, and it ends within seconds if the caller's process does.
  // UNAVAILABLE: it has timed out, or `on_progress` has ended it.
  Result<ScrubReport> scrub(std::string_view node, const ScrubOptions& options);
  // Lists one member's background work (docs/tasks.md).
  Result<TaskReport> tasks(std::string_view node = "");
  // Holds the tasks that can wait for an hour, on all members. It reaches them like throttle().
  Status pause_tasks();
  Status resume_tasks();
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

  // Moves no data. A node that is started with --site needs the new name from then on.
  Status rename_site(std::string_view name, std::string_view new_name);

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
  // Returns HOST:PORT of the HTTP ports of up to 16 members. It leaves out those that don't answer in a
  // second.
  std::vector<std::string> http_addresses();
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
