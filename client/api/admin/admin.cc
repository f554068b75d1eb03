#include "ringkv/admin.h"

#include <algorithm>
#include <random>

#include "base/requests/client_message.h"
#include "base/requests/request_kinds.h"
#include "base/requests/security_requests.h"
#include "base/ring/index_description.h"
#include "base/text.h"
#include "client/api/admin/drop_progress.h"
#include "client/api/admin/plan_sizes.h"
#include "client/api/admin/scrub_follower.h"
#include "client/api/calls/reply_result.h"
#include "util/address.h"

namespace ringkv {
namespace {

template <class Part>
Result<Part> part_of(const Result<SecurityReport>& report, Part SecurityReport::* part) {
  if (!report.ok()) return report.status();
  return (*report).*part;
}

template <class Part>
Result<Part> part_of(const Result<SecurityReport>& report, std::optional<Part> SecurityReport::* part) {
  if (!report.ok()) return report.status();
  if (!((*report).*part)) return corruption("the node's answer lacks the report that was asked for");
  return *((*report).*part);
}

// It is never zero, which is nobody's id.
uint64_t random_request_id() {
  std::random_device random;
  return uint64_t{random()} << 32 | random() | 1;
}

// The node refuses zero with the allowed range.
uint64_t ttl_ms_of(std::chrono::milliseconds ttl) { return ttl.count() < 0 ? 0 : ttl.count(); }

std::string fixed_settings_of(const BucketInfo& bucket) {
  const std::string separator =
      bucket.separator.empty() ? "no separator" : cat("the separator ", display_key(bucket.separator));
  return cat(separator, " and the conflict rule ", display_key(bucket.conflict));
}

// An index without fields would be dropped by the change, so that is refused first.
Status add_missing_indexes(Admin& admin, const BucketInfo& present, const Indexes& wanted) {
  BucketChange change;
  for (const auto& [name, fields] : wanted) {
    if (fields.empty()) return parse_index(name, fields).status();
    const auto known = present.indexes.find(name);
    if (known == present.indexes.end() || known->second != fields) change.indexes[name] = fields;
  }
  return change.indexes.empty() ? Status() : admin.change_bucket(present.name, change);
}

// Returns nothing if no bucket has that name, and an error if it differs in a setting that can't be changed.
// A bucket that matches gets its missing indexes.
std::optional<Status> match_bucket(Admin& admin, const std::vector<BucketInfo>& buckets,
                                   const BucketInfo& wanted) {
  for (const BucketInfo& bucket : buckets) {
    if (bucket.name != wanted.name) continue;
    if (bucket.separator == wanted.separator && bucket.conflict == wanted.conflict)
      return add_missing_indexes(admin, bucket, wanted.indexes);
    return invalid_argument(cat("bucket ", display_key(bucket.name), " exists with ",
                                fixed_settings_of(bucket), ", but the call asks for ",
                                fixed_settings_of(wanted), "; choose another name"));
  }
  return std::nullopt;
}

// Without the right to list buckets, the node decides whether the declaration changes anything.
Status declare_unlisted(Admin& admin, const BucketInfo& wanted, bool force) {
  Status created = admin.create_bucket_with(wanted, {.force = force});
  if (created.reason() != StatusReason::kBucketExists) return created;
  return add_missing_indexes(admin, {.name = wanted.name}, wanted.indexes);
}

// A site with fewer members than replicas keeps one copy on each member.
size_t copies_in_ring(const RingInfo& ring) {
  if (ring.sites.empty()) return std::min<size_t>(ring.replicas, ring.members.size());
  size_t copies = 0;
  for (const RingSite& site : ring.sites) {
    const auto members =
        std::count_if(ring.members.begin(), ring.members.end(),
                      [&site](const MemberInfo& member) { return member.site == site.name; });
    copies += std::min<size_t>(site.replicas, members);
  }
  return copies;
}

}  // namespace

ClientReply Admin::ask(ClientRequest request) {
  request.timeout = std::min<std::chrono::milliseconds>(timeout_, std::chrono::hours(24));
  return await_reply(store_, [&](auto done) { store_.submit(std::move(request), std::move(done)); });
}

Result<SecurityReport> Admin::ask_security(ClientSecurity request) {
  return result_from<SecurityReport>(ask({std::move(request), {}}));
}

Result<ClusterStatus> Admin::status() { return result_from<ClusterStatus>(ask({ClientStatus{}, {}})); }

Result<ClusterStatus> Admin::checked_status() {
  return result_from<ClusterStatus>(ask({ClientStatus{.check_health = true}, {}}));
}

Result<ClusterHealth> Admin::health() {
  const Result<ClusterStatus> status = checked_status();
  if (!status.ok()) return status.status();
  if (!status->health) return corruption("the node's answer lacks its health check");
  return *status->health;
}

Result<RingInfo> Admin::ring(bool owners) { return result_from<RingInfo>(ask({ClientRing{owners}, {}})); }

Result<Explanation> Admin::explain(std::string_view key, std::string_view bucket) {
  return result_from<Explanation>(ask({ClientExplain{std::string(bucket), std::string(key)}, {}}));
}

Result<LocalRecord> Admin::local_get(std::string_view node, std::string_view key, std::string_view bucket) {
  return result_from<LocalRecord>(
      ask({ClientLocalGet{std::string(node), std::string(bucket), std::string(key)}, {}}));
}

Result<Statistics> Admin::statistics(std::string_view node, bool reset_latencies) {
  return result_from<Statistics>(ask({ClientStatistics{std::string(node), reset_latencies}, {}}));
}

Result<std::vector<BucketInfo>> Admin::buckets() {
  return result_from<std::vector<BucketInfo>>(ask({ClientBuckets{}, {}}));
}

Status Admin::create_bucket(const BucketInfo& bucket) { return create_bucket_with(bucket, {}); }

Status Admin::create_bucket_if_missing(const BucketInfo& bucket) {
  return create_bucket_with(bucket, {.if_missing = true});
}

Status Admin::create_bucket_with(const BucketInfo& bucket, const CreateBucketOptions& options) {
  const ClientCreateBucket create{.bucket = bucket, .force = options.force};
  if (!options.if_missing) return ask({create, {}}).status;
  // Looking first needs no change of the ring, so it also works while members are down.
  const Result<std::vector<BucketInfo>> before = buckets();
  if (before.status().code() == StatusCode::kForbidden) return declare_unlisted(*this, bucket, options.force);
  if (!before.ok()) return before.status();
  if (const std::optional<Status> match = match_bucket(*this, *before, bucket)) return *match;
  Status created = ask({create, {}}).status;
  if (created.reason() == StatusReason::kBucketExists && bucket.indexes.empty()) return {};
  if (created.code() != StatusCode::kInvalidArgument) return created;
  // Another program may have created the bucket meanwhile, with other indexes or settings.
  const Result<std::vector<BucketInfo>> after = buckets();
  return after.ok() ? match_bucket(*this, *after, bucket).value_or(created) : created;
}

Status Admin::drop_bucket(std::string_view name) {
  return ask({ClientDropBucket{std::string(name)}, {}}).status;
}

Result<DropProgress> Admin::drop_progress() {
  const Result<ClusterStatus> cluster = status();
  if (!cluster.ok()) return cluster.status();
  const Result<RingInfo> info = ring();
  if (!info.ok()) return info.status();
  const auto copies = static_cast<double>(copies_in_ring(*info));
  std::vector<MemberFigures> members;
  for (const MemberInfo& member : cluster->members) {
    members.push_back(
        {.name = member.name,
         .partitions = member.share * info->partitions * copies,
         .figures = member.state == "down" ? unavailable("it is down") : statistics(member.name)});
  }
  return drop_progress_of(members);
}

Status Admin::drop_traffic(std::string_view peer) {
  return ask({ClientFault{ClientFault::Kind::kDrop, std::string(peer), 0}, {}}).status;
}

Status Admin::drop_outgoing_traffic(std::string_view peer) {
  return ask({ClientFault{ClientFault::Kind::kDropOutgoing, std::string(peer), 0}, {}}).status;
}

Status Admin::delay_traffic(std::string_view peer, std::chrono::milliseconds delay) {
  if (delay.count() < 0) return invalid_argument("a delay must not be negative");
  return ask({ClientFault{ClientFault::Kind::kDelay, std::string(peer), static_cast<uint64_t>(delay.count())},
              {}})
      .status;
}

Status Admin::simulate_full_disk(bool full) {
  return ask({ClientFault{.kind = full ? ClientFault::Kind::kDiskFull : ClientFault::Kind::kDiskFree}, {}})
      .status;
}

Status Admin::heal_traffic() { return ask({ClientFault{}, {}}).status; }

Result<std::vector<HintInfo>> Admin::hints(std::string_view node) {
  return result_from<std::vector<HintInfo>>(ask({ClientHints{std::string(node)}, {}}));
}

Result<std::vector<LagInfo>> Admin::lag(std::string_view node) {
  return result_from<std::vector<LagInfo>>(ask({ClientLag{std::string(node)}, {}}));
}

Result<TransferReport> Admin::transfers(std::string_view node) {
  return result_from<TransferReport>(ask({ClientTransfers{std::string(node)}, {}}));
}

Result<HotKeyReport> Admin::hot_keys(std::string_view node, std::string_view bucket) {
  ClientHotKeys request{.node = std::string(node), .all_buckets = bucket.empty()};
  if (!bucket.empty()) request.buckets.emplace_back(bucket);
  return result_from<HotKeyReport>(ask({std::move(request), {}}));
}

Result<SlowReport> Admin::slow_requests(std::string_view node) {
  return result_from<SlowReport>(ask({ClientSlowRequests{std::string(node)}, {}}));
}

Status Admin::throttle(uint64_t bytes_per_second) {
  return ask({ClientThrottle{bytes_per_second}, {}}).status;
}

Result<RepairReport> Admin::repair(std::string_view node, std::optional<uint32_t> partition,
                                   bool accept_loss) {
  return result_from<RepairReport>(ask({ClientRepair{std::string(node), partition, accept_loss}, {}}));
}

Result<PurgeReport> Admin::purge(std::string_view node) {
  return result_from<PurgeReport>(ask({ClientPurge{std::string(node)}, {}}));
}

Result<CompactReport> Admin::compact(std::string_view node) {
  return result_from<CompactReport>(ask({ClientCompact{std::string(node)}, {}}));
}

Result<ScrubReport> Admin::scrub(std::string_view node) {
  return result_from<ScrubReport>(ask({ClientScrub{std::string(node)}, {}}));
}

Result<ScrubReport> Admin::scrub(std::string_view node, const ScrubOptions& options) {
  const auto begun = std::chrono::steady_clock::now();
  const auto passed = [begun] {
    return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - begun);
  };
  std::optional<Duration> timeout;
  if (options.timeout) timeout = std::min<std::chrono::milliseconds>(*options.timeout, std::chrono::years(1));
  ScrubFollower follower(std::string(node), random_request_id(), timeout);
  while (true) {
    ClientReply reply = await_reply(
        store_, [&](auto done) { store_.submit(follower.next_request(passed()), std::move(done)); });
    if (std::optional<ClientReply> last = follower.on_reply(std::move(reply), passed()))
      return result_from<ScrubReport>(*std::move(last));
    if (follower.progress().share_done && options.on_progress && !options.on_progress(follower.progress()))
      return unavailable("the caller has ended the scrub");
  }
}

Result<TaskReport> Admin::tasks(std::string_view node) {
  return tasks_from(ask({ClientTransfers{std::string(node)}, {}}));
}

Status Admin::pause_tasks() { return ask({ClientPauseTasks{true}, {}}).status; }
Status Admin::resume_tasks() { return ask({ClientPauseTasks{false}, {}}).status; }

Result<std::vector<PartitionSize>> Admin::partition_sizes(std::string_view node) {
  return result_from<std::vector<PartitionSize>>(ask({ClientPartitionSizes{std::string(node)}, {}}));
}

Status Admin::plan(std::vector<PlanStep> steps) { return ask({ClientPlan{std::move(steps)}, {}}).status; }

Result<PlanReport> Admin::show_plan() {
  Result<PlanOutline> outline = result_from<PlanOutline>(ask({ClientPlanShow{}, {}}));
  if (!outline.ok()) return outline.status();
  return counted(*std::move(outline));
}

PlanReport Admin::counted(PlanOutline outline) {
  Asked<std::vector<PartitionSize>> asked;
  for (const std::string& member : members_to_count(outline))
    add_reply(member, ask({ClientPartitionSizes{member}, {}}), asked);
  return counted_plan(std::move(outline), asked);
}

Result<uint64_t> Admin::commit_plan(uint64_t from_epoch) {
  const Status status = ask({ClientCommitPlan{from_epoch, random_request_id()}, {}}).status;
  if (!status.ok()) return status;
  return from_epoch + 1;
}

Status Admin::cancel_plan(uint64_t from_epoch) { return ask({ClientCancelPlan{from_epoch}, {}}).status; }

Status Admin::rename_site(std::string_view name, std::string_view new_name) {
  return ask({ClientRenameSite{std::string(name), std::string(new_name)}, {}}).status;
}

Result<ForceReport> Admin::force_ring(std::vector<std::string> lost, bool apply) {
  return result_from<ForceReport>(ask({ClientForceRing{std::move(lost), apply}, {}}));
}

Status Admin::skew_clock(std::string_view node, std::chrono::milliseconds offset) {
  ClientFault fault{.kind = ClientFault::Kind::kClock, .peer = std::string(node)};
  fault.offset_ms = offset.count();
  return ask({std::move(fault), {}}).status;
}

Status Admin::change_bucket(std::string_view name, const BucketChange& change) {
  return ask({ClientChangeBucket{std::string(name), change}, {}}).status;
}

Result<NewToken> Admin::create_token(std::string_view name, std::vector<std::string> roles,
                                     std::optional<std::chrono::milliseconds> ttl) {
  ClientSecurity request{
      .action = SecurityAction::kCreateToken, .name = std::string(name), .roles = std::move(roles)};
  if (ttl) request.ttl_ms = ttl_ms_of(*ttl);
  return part_of(ask_security(std::move(request)), &SecurityReport::new_token);
}

std::vector<std::string> Admin::http_addresses() {
  constexpr size_t kMembersAskedMax = 16;
  std::vector<std::string> addresses;
  const Result<ClusterStatus> cluster = status();
  if (!cluster.ok()) return addresses;
  Admin quick(store_, std::chrono::seconds(1));
  size_t asked = 0;
  for (const MemberInfo& member : cluster->members) {
    if (member.state == "down" || ++asked > kMembersAskedMax) continue;
    const ClientReply reply = quick.ask({ClientHistory{member.name}, {}});
    const auto* history = get_body_if<HistoryReport>(&reply.body);
    if (history == nullptr || !history->process) continue;
    Result<HostPort> address = host_port_from(history->process->http_address);
    if (!address.ok()) continue;
    if (address->host == "0.0.0.0" || address->host == "::") {  // Nobody can dial these.
      const Result<HostPort> advertised = host_port_from(member.client_address);
      if (!advertised.ok()) continue;
      address->host = advertised->host;
    }
    addresses.push_back(address->to_text());
  }
  return addresses;
}

Result<std::vector<TokenInfo>> Admin::tokens() {
  return part_of(ask_security({SecurityAction::kListTokens}), &SecurityReport::tokens);
}

Result<Revocation> Admin::revoke_token(std::string_view name) {
  return part_of(ask_security({SecurityAction::kRevokeToken, std::string(name)}),
                 &SecurityReport::revocation);
}

Result<CallerInfo> Admin::whoami() {
  return part_of(ask_security({SecurityAction::kWhoAmI}), &SecurityReport::caller);
}

Result<JoinTokenInfo> Admin::create_join_token(std::chrono::milliseconds ttl) {
  const Result<SecurityReport> report =
      ask_security({.action = SecurityAction::kCreateJoinToken, .ttl_ms = ttl_ms_of(ttl)});
  if (!report.ok()) return report.status();
  if (report->join_tokens.size() != 1) return corruption("the node's answer lacks the new join token");
  return report->join_tokens.front();
}

Result<std::vector<JoinTokenInfo>> Admin::join_tokens() {
  return part_of(ask_security({SecurityAction::kListJoinTokens}), &SecurityReport::join_tokens);
}

Result<Revocation> Admin::revoke_join_token(uint64_t id) {
  return part_of(ask_security({.action = SecurityAction::kRevokeJoinToken, .id = id}),
                 &SecurityReport::revocation);
}

Result<TlsStatus> Admin::tls_status() {
  return part_of(ask_security({SecurityAction::kTlsStatus}), &SecurityReport::status);
}

Result<std::string> Admin::tls_ca() {
  return part_of(ask_security({SecurityAction::kTlsCa}), &SecurityReport::pem);
}

Result<TlsStatus> Admin::enable_tls() {
  return part_of(ask_security({SecurityAction::kEnableTls}), &SecurityReport::status);
}

Result<TlsStatus> Admin::require_tls(bool force) {
  return part_of(ask_security({.action = SecurityAction::kRequireTls, .force = force}),
                 &SecurityReport::status);
}

Result<TlsStatus> Admin::rotate_ca() {
  return part_of(ask_security({SecurityAction::kRotateCa}), &SecurityReport::status);
}

Result<TlsStatus> Admin::finish_ca_rotation() {
  return part_of(ask_security({SecurityAction::kFinishRotation}), &SecurityReport::status);
}

}  // namespace ringkv
