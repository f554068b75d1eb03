// The one description of the fields of each admin report. The wire format (wire/client/wire_codec_reports.cc)
// and the JSON documents (client/api/json/json_reports.cc) are both derived from it. To add a field, add it
// to its struct and give it a line here.
//
// Released programs rely on the numbers and the names, so neither may ever change or be reused.
#pragma once

#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/requests/field.h"
#include "base/requests/security_requests.h"
#include "ringkv/admin_reports.h"
#include "ringkv/plan.h"
#include "ringkv/security.h"

namespace ringkv::reports {

// Fields<Report>::each(visit) calls visit(pointer to member, Field) for each field, in the order of the JSON.
template <class Report>
struct Fields;

template <>
struct Fields<MemberInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&MemberInfo::name, {1, "name"});
    field(&MemberInfo::id, {2, "id", Form::kHex, Shown::kInRing});
    field(&MemberInfo::state, {6, "state", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::rack, {3, "rack"});
    field(&MemberInfo::weight, {4, "weight"});
    field(&MemberInfo::status, {5, "status", Form::kPlain, Shown::kInRing});
    field(&MemberInfo::share, {7, "share", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::keys, {8, "keys", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::bytes, {9, "bytes", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::hints, {10, "hints", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::hint_bytes, {11, "hint_bytes", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::lag_seconds, {12, "lag_s", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::skew_seconds, {16, "skew_s", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::incomplete_partitions, {17, "incomplete_partitions", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::takeover_partitions, {18, "takeover_partitions", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::takeover_ready, {19, "takeover_ready", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::handover_partitions, {20, "handover_partitions", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::epoch, {15, "epoch", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::peer_address, {13, "peer", Form::kNullIfEmpty, Shown::kInStatus});
    field(&MemberInfo::client_address, {14, "client", Form::kNullIfEmpty, Shown::kInStatus});
    field(&MemberInfo::version, {21, "version", Form::kNullIfEmpty, Shown::kInStatus});
    field(&MemberInfo::voter, {22, "voter", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::stale, {23, "stale", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::down_seconds, {24, "down_seconds", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::cut_off, {25, "cut_off", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::never_started, {26, "never_started", Form::kPlain, Shown::kInStatus});
    field(&MemberInfo::site, {27, "site", Form::kNullIfEmpty});
    field(&MemberInfo::host, {28, "host", Form::kNullIfEmpty});
  }
};

template <>
struct Fields<CutLink> {
  template <class Visit>
  static void each(Visit field) {
    field(&CutLink::one, {1, "one"});
    field(&CutLink::other, {2, "other"});
  }
};

template <>
struct Fields<ClusterHealth> {
  template <class Visit>
  static void each(Visit field) {
    field(&ClusterHealth::healthy, {1, "healthy"});
    field(&ClusterHealth::node, {2, "node"});
    field(&ClusterHealth::summary, {3, "summary"});
    field(&ClusterHealth::reasons, {4, "reasons"});
    field(&ClusterHealth::warnings, {5, "warnings"});
    field(&ClusterHealth::partitions, {6, "partitions"});
    field(&ClusterHealth::unreadable_partitions, {7, "unreadable_partitions"});
    field(&ClusterHealth::unwritable_partitions, {8, "unwritable_partitions"});
    field(&ClusterHealth::unavailable_partitions, {9, "unavailable_partitions"});
    field(&ClusterHealth::cut_links, {10, "cut_links"});
  }
};

template <>
struct Fields<RetirementStatus> {
  template <class Visit>
  static void each(Visit field) {
    field(&RetirementStatus::retired_boots, {1, "retired_boots"});
    field(&RetirementStatus::waiting_boots, {2, "waiting_boots"});
    field(&RetirementStatus::held_up_by, {3, "held_up_by"});
  }
};

template <>
struct Fields<SiteInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&SiteInfo::name, {1, "name"});
    field(&SiteInfo::state, {2, "state"});
    field(&SiteInfo::is_own, {3, "own"});
    field(&SiteInfo::replicas, {4, "replicas"});
    field(&SiteInfo::nodes, {5, "nodes"});
    field(&SiteInfo::nodes_up, {6, "nodes_up"});
    field(&SiteInfo::voters, {7, "voters"});
    field(&SiteInfo::round_trip_seconds, {8, "round_trip_s"});
    field(&SiteInfo::lag_seconds, {9, "lag_s"});
  }
};

template <>
struct Fields<ClusterStatus> {
  template <class Visit>
  static void each(Visit field) {
    field(&ClusterStatus::epoch, {1, "epoch"});
    field(&ClusterStatus::lineage, {20, "lineage"});
    field(&ClusterStatus::change_under_way, {3, "change_under_way"});
    field(&ClusterStatus::voters, {4, "voters"});
    field(&ClusterStatus::members, {2, "members"});
    field(&ClusterStatus::cluster_id, {5, "cluster_id", Form::kHex});
    field(&ClusterStatus::stage, {6, "stage", Form::kNullIfEmpty});
    field(&ClusterStatus::steps, {7, "steps"});
    field(&ClusterStatus::waiting, {8, "waiting"});
    field(&ClusterStatus::health, {9, "health"});
    field(&ClusterStatus::last_backup_ms, {10, "last_backup_ms"});
    field(&ClusterStatus::retirement, {11, "retirement"});
    field(&ClusterStatus::sites, {12, "sites"});
  }
};

template <>
struct Fields<RingSite> {
  template <class Visit>
  static void each(Visit field) {
    field(&RingSite::name, {1, "name"});
    field(&RingSite::replicas, {2, "replicas"});
    field(&RingSite::owners, {3, "owners", Form::kUnlessEmpty});
  }
};

template <>
struct Fields<RingInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&RingInfo::epoch, {1, "epoch"});
    field(&RingInfo::digest, {2, "digest"});
    field(&RingInfo::replicas, {3, "replicas"});
    field(&RingInfo::partitions, {4, "partitions"});
    field(&RingInfo::placer, {5, "placer"});
    field(&RingInfo::members, {6, "members"});
    field(&RingInfo::lineage, {20, "lineage"});
    field(&RingInfo::stage, {8, "stage"});
    field(&RingInfo::steps, {9, "steps"});
    field(&RingInfo::waiting, {10, "waiting"});
    field(&RingInfo::features, {11, "features", Form::kUnlessEmpty});
    field(&RingInfo::owners, {7, "owners", Form::kUnlessEmpty});
    field(&RingInfo::sites, {12, "sites"});
  }
};

// On the wire, a map of indexes is a list of these.
struct NamedIndex {
  std::string name;
  std::vector<std::string> fields;
};

template <>
struct Fields<NamedIndex> {
  template <class Visit>
  static void each(Visit field) {
    field(&NamedIndex::name, {1, "name"});
    field(&NamedIndex::fields, {2, "fields"});
  }
};

template <>
struct Fields<BucketInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&BucketInfo::name, {1, "name"});
    field(&BucketInfo::conflict, {2, "conflict"});
    field(&BucketInfo::r, {3, "r"});
    field(&BucketInfo::w, {4, "w"});
    field(&BucketInfo::ttl_ms, {5, "ttl_ms"});
    field(&BucketInfo::separator, {6, "separator", Form::kBytes});
    field(&BucketInfo::scope, {7, "scope"});
    field(&BucketInfo::max_bytes, {8, "max_bytes"});
    field(&BucketInfo::indexes, {9, "indexes"});
  }
};

template <>
struct Fields<BucketSize> {
  template <class Visit>
  static void each(Visit field) {
    field(&BucketSize::name, {1, "name"});
    field(&BucketSize::bytes, {2, "bytes"});
  }
};

template <>
struct Fields<HintInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&HintInfo::intended, {1, "for"});
    field(&HintInfo::held_by, {2, "held_by"});
    field(&HintInfo::hints, {3, "hints"});
    field(&HintInfo::bytes, {4, "bytes"});
    field(&HintInfo::waiting_seconds, {5, "waiting_s"});
  }
};

template <>
struct Fields<LagInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&LagInfo::from, {1, "from"});
    field(&LagInfo::to, {2, "to"});
    field(&LagInfo::lag_seconds, {7, "lag_s"});
    field(&LagInfo::compared_seconds, {3, "compared_s"});
    field(&LagInfo::differing_partitions, {4, "differing_partitions"});
    field(&LagInfo::behind, {5, "behind"});
    field(&LagInfo::problem, {6, "problem", Form::kNullIfEmpty});
  }
};

template <>
struct Fields<TransferInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&TransferInfo::from, {1, "from"});
    field(&TransferInfo::to, {2, "to"});
    field(&TransferInfo::partitions, {3, "partitions"});
    field(&TransferInfo::partitions_done, {4, "partitions_done"});
    field(&TransferInfo::keys, {5, "keys"});
    field(&TransferInfo::bytes, {6, "bytes"});
    field(&TransferInfo::seconds, {7, "seconds"});
    field(&TransferInfo::seconds_left, {8, "seconds_left"});
  }
};

template <>
struct Fields<IndexProgress> {
  template <class Visit>
  static void each(Visit field) {
    field(&IndexProgress::bucket, {1, "bucket"});
    field(&IndexProgress::index, {2, "index"});
    field(&IndexProgress::ready, {3, "ready"});
    field(&IndexProgress::share_done, {4, "share_done"});
    field(&IndexProgress::keys, {5, "keys"});
    field(&IndexProgress::skipped, {6, "skipped"});
    field(&IndexProgress::skipped_example, {7, "skipped_example", Form::kNullIfEmpty});
    field(&IndexProgress::failure, {8, "failure", Form::kNullIfEmpty});
  }
};

template <>
struct Fields<TaskInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&TaskInfo::kind, {1, "kind"});
    field(&TaskInfo::subject, {2, "subject", Form::kNullIfEmpty});
    field(&TaskInfo::state, {3, "state"});
    field(&TaskInfo::share_done, {4, "share_done"});
    field(&TaskInfo::bytes_per_second, {5, "bytes_per_second"});
    field(&TaskInfo::seconds_left, {6, "seconds_left"});
  }
};

template <>
struct Fields<TaskReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&TaskReport::paused_seconds, {2, "paused_seconds"});
    field(&TaskReport::tasks, {1, "tasks"});
  }
};

template <>
struct Fields<TransferReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&TransferReport::node, {1, "name"});
    field(&TransferReport::bytes_per_second, {2, "bytes_per_second"});
    field(&TransferReport::limit, {3, "throttle", Form::kAutoIfZero});
    field(&TransferReport::is_strained, {4, "strained"});
    field(&TransferReport::taken_in, {5, "taken_in"});
    field(&TransferReport::paused, {6, "paused", Form::kNullIfEmpty});
    field(&TransferReport::to_take_over, {7, "to_take_over"});
    field(&TransferReport::taken_over, {8, "taken_over"});
    field(&TransferReport::to_refill, {9, "to_refill"});
    field(&TransferReport::to_let_go, {10, "to_let_go"});
    field(&TransferReport::transfers, {11, "transfers"});
    field(&TransferReport::partitions_to_refill, {12, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::cut_off_from, {13, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::fullest_group_percent, {14, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::fullest_group_partition, {15, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::limited_buckets, {16, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::fullest_group_bucket, {17, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::fullest_group, {18, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::has_stuck_intents, {19, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::indexes, {20, "indexes", Form::kUnlessEmpty});
    field(&TransferReport::background, {21, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::cluster_is_idle, {22, "", Form::kPlain, Shown::kNever});
    field(&TransferReport::client_warnings, {23, "", Form::kPlain, Shown::kNever});
  }
};

template <>
struct Fields<RepairReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&RepairReport::differences, {1, "differences"});
    field(&RepairReport::keys_sent, {2, "keys_sent"});
    field(&RepairReport::bytes_sent, {3, "bytes_sent"});
    field(&RepairReport::partial, {5, "partial"});
    field(&RepairReport::partitions, {4, "partitions"});
    field(&RepairReport::problems, {6, "problems"});
    field(&RepairReport::accepted_loss, {7, "accepted_loss"});
  }
};

template <>
struct Fields<PurgeReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&PurgeReport::erased, {1, "erased"});
    field(&PurgeReport::blocked, {2, "blocked"});
    field(&PurgeReport::blocked_by, {3, "blocked_by"});
  }
};

template <>
struct Fields<CompactReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&CompactReport::bytes_before, {1, "bytes_before"});
    field(&CompactReport::bytes_after, {2, "bytes_after"});
  }
};

template <>
struct Fields<ScrubReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&ScrubReport::partitions, {1, "partitions"});
    field(&ScrubReport::records, {2, "records"});
    field(&ScrubReport::wrong_leaves, {3, "wrong_leaves"});
    field(&ScrubReport::busy_leaves, {5, "busy_leaves"});
    field(&ScrubReport::index_corrections, {6, "index_corrections"});
    field(&ScrubReport::problems, {4, "problems"});
    field(&ScrubReport::share_done, {7, "", Form::kPlain, Shown::kNever});
    field(&ScrubReport::bytes_read, {8, "", Form::kPlain, Shown::kNever});
  }
};

template <>
struct Fields<PartitionSize> {
  template <class Visit>
  static void each(Visit field) {
    field(&PartitionSize::partition, {1, "partition"});
    field(&PartitionSize::keys, {2, "keys"});
    field(&PartitionSize::bytes, {3, "bytes"});
  }
};

template <>
struct Fields<PlanMoves> {
  template <class Visit>
  static void each(Visit field) {
    field(&PlanMoves::from, {kNotSent, "from"});
    field(&PlanMoves::to, {kNotSent, "to"});
    field(&PlanMoves::partitions, {kNotSent, "partitions"});
    field(&PlanMoves::keys, {kNotSent, "keys"});
    field(&PlanMoves::bytes, {kNotSent, "bytes"});
  }
};

// It travels inside a PlanOutline, whose shares are field 1.
template <>
struct Fields<PlanReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&PlanReport::from_epoch, {2, "from_epoch"});
    field(&PlanReport::stage, {3, "stage"});
    field(&PlanReport::steps, {4, "steps"});
    field(&PlanReport::moves, {kNotSent, "moves"});
    field(&PlanReport::seconds, {kNotSent, "seconds"});
    field(&PlanReport::below_n, {5, "below_n"});
    field(&PlanReport::rack_violations, {6, "rack_violations"});
    field(&PlanReport::warnings, {7, "warnings"});
    field(&PlanReport::waiting, {8, "waiting"});
    field(&PlanReport::not_ready, {9, "not_ready"});
    field(&PlanReport::bytes_per_second, {10, "bytes_per_second"});
    field(&PlanReport::bytes_between_sites, {kNotSent, "bytes_between_sites"});
  }
};

template <>
struct Fields<PlanOutline::Share> {
  template <class Visit>
  static void each(Visit field) {
    field(&PlanOutline::Share::from, {1, "from"});
    field(&PlanOutline::Share::to, {2, "to"});
    field(&PlanOutline::Share::counted_at, {3, "counted_at"});
    field(&PlanOutline::Share::partitions, {4, "partitions"});
    field(&PlanOutline::Share::crosses_sites, {5, "crosses_sites"});
  }
};

template <>
struct Fields<ForceReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&ForceReport::forced, {1, "forced"});
    field(&ForceReport::lineage, {2, "lineage"});
    field(&ForceReport::epoch, {3, "epoch"});
    field(&ForceReport::survivors, {4, "survivors"});
    field(&ForceReport::lost, {5, "lost"});
    field(&ForceReport::partitions, {6, "partitions"});
    field(&ForceReport::without_copy, {7, "without_copy"});
    field(&ForceReport::fewer_than_needed, {8, "fewer_than_needed"});
    field(&ForceReport::ends, {9, "ends"});
    field(&ForceReport::lost_sites, {10, "lost_sites"});
    field(&ForceReport::warnings, {11, "warnings"});
  }
};

template <>
struct Fields<HistorySample> {
  template <class Visit>
  static void each(Visit field) {
    field(&HistorySample::requests, {1, "requests"});
    field(&HistorySample::errors, {2, "errors"});
    field(&HistorySample::gets, {3, "gets"});
    field(&HistorySample::puts, {4, "puts"});
    field(&HistorySample::durations, {5, "durations"});
  }
};

template <>
struct Fields<HotKey> {
  template <class Visit>
  static void each(Visit field) {
    field(&HotKey::key, {1, "key"});
    field(&HotKey::bucket, {2, "bucket"});
    field(&HotKey::truncated, {3, "truncated"});
    field(&HotKey::token, {4, "token", Form::kHex});
    field(&HotKey::gets, {5, "gets"});
    field(&HotKey::writes, {6, "writes"});
    field(&HotKey::owners, {7, "owners"});
    field(&HotKey::consistent, {8, "consistent"});
  }
};

template <>
struct Fields<HotKeyReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&HotKeyReport::seconds, {1, "seconds"});
    field(&HotKeyReport::requests, {2, "requests"});
    field(&HotKeyReport::keys, {3, "keys"});
    field(&HotKeyReport::members, {4, "members"});
  }
};

template <>
struct Fields<SlowRequest> {
  template <class Visit>
  static void each(Visit field) {
    field(&SlowRequest::id, {1, "id"});
    field(&SlowRequest::time_ms, {2, "time_ms"});
    field(&SlowRequest::node, {kNotSent, "node"});
    field(&SlowRequest::port, {3, "port"});
    field(&SlowRequest::client, {4, "client"});
    field(&SlowRequest::token, {5, "token", Form::kNullIfEmpty});
    field(&SlowRequest::address, {6, "address", Form::kNullIfEmpty});
    field(&SlowRequest::operation, {7, "operation"});
    field(&SlowRequest::bucket, {8, "bucket"});
    field(&SlowRequest::key, {9, "key", Form::kBytes});
    field(&SlowRequest::key_hidden, {10, "key_hidden"});
    field(&SlowRequest::bytes, {11, "bytes"});
    field(&SlowRequest::code, {12, "code"});
    field(&SlowRequest::failed, {13, "failed"});
    field(&SlowRequest::total_us, {14, "total_us"});
    field(&SlowRequest::queue_us, {15, "queue_us"});
    field(&SlowRequest::forward_us, {16, "forward_us"});
    field(&SlowRequest::read_us, {17, "read_us"});
    field(&SlowRequest::write_us, {18, "write_us"});
    field(&SlowRequest::last_owner, {19, "last_owner", Form::kNullIfEmpty});
    field(&SlowRequest::reason, {20, "reason", Form::kNullIfEmpty});
  }
};

template <>
struct Fields<SlowCount> {
  template <class Visit>
  static void each(Visit field) {
    field(&SlowCount::name, {1, "name"});
    field(&SlowCount::slow, {2, "slow"});
    field(&SlowCount::failed, {3, "failed"});
  }
};

template <>
struct Fields<SlowReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&SlowReport::requests, {1, "requests"});
    field(&SlowReport::clients, {2, "clients"});
    field(&SlowReport::buckets, {3, "buckets"});
    field(&SlowReport::members, {4, "members"});
  }
};

template <>
struct Fields<SurveyedBucket> {
  template <class Visit>
  static void each(Visit field) {
    field(&SurveyedBucket::settings, {1, "settings"});
    field(&SurveyedBucket::generation, {2, "generation"});
  }
};

template <>
struct Fields<SurveyedMember> {
  template <class Visit>
  static void each(Visit field) {
    field(&SurveyedMember::name, {1, "name"});
    field(&SurveyedMember::up, {2, "up"});
    field(&SurveyedMember::hints_for, {3, "hints_for"});
  }
};

template <>
struct Fields<Survey> {
  template <class Visit>
  static void each(Visit field) {
    field(&Survey::cluster_id, {1, "cluster_id"});
    field(&Survey::epoch, {2, "epoch"});
    field(&Survey::ring_is_changing, {3, "ring_is_changing"});
    field(&Survey::owners, {4, "owners"});
    field(&Survey::partitions, {5, "partitions"});
    field(&Survey::buckets, {6, "buckets"});
    field(&Survey::members, {7, "members"});
    // The numbers 8 and 9 are reserved.
    field(&Survey::now_ms, {10, "now_ms"});
  }
};

template <>
struct Fields<CutReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&CutReport::id, {1, "id", Form::kHex});
    field(&CutReport::keeper, {2, "keeper"});
    field(&CutReport::survey, {3, "survey"});
    field(&CutReport::late_members, {4, "late_members"});
  }
};

template <>
struct Fields<LoggedWarning> {
  template <class Visit>
  static void each(Visit field) {
    field(&LoggedWarning::time_ms, {1, "time_ms"});
    field(&LoggedWarning::is_error, {2, "is_error"});
    field(&LoggedWarning::source, {3, "source"});
    field(&LoggedWarning::message, {4, "message"});
    field(&LoggedWarning::count, {5, "count"});
  }
};

template <>
struct Fields<ProcessReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&ProcessReport::uptime_seconds, {1, "uptime_seconds"});
    field(&ProcessReport::cpu_seconds, {2, "cpu_seconds"});
    field(&ProcessReport::memory_bytes, {3, "memory_bytes"});
    field(&ProcessReport::http_address, {4, "http_address"});
    field(&ProcessReport::resp_address, {5, "resp_address"});
  }
};

template <>
struct Fields<HistoryReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&HistoryReport::samples, {1, "samples"});
    field(&HistoryReport::age_ms, {2, "age_ms"});
    field(&HistoryReport::disk_free_bytes, {3, "disk_free_bytes"});
    field(&HistoryReport::disk_reserve_bytes, {4, "disk_reserve_bytes"});
    field(&HistoryReport::warnings, {5, "warnings"});
    field(&HistoryReport::process, {6, "process"});
  }
};

template <>
struct Fields<TokenInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&TokenInfo::name, {1, "name"});
    field(&TokenInfo::id, {2, "id", Form::kHex});
    field(&TokenInfo::roles, {3, "roles"});
    field(&TokenInfo::created_at_ms, {4, "created_at_ms"});
    field(&TokenInfo::expires_at_ms, {5, "expires_at_ms"});
  }
};

template <>
struct Fields<NewToken> {
  template <class Visit>
  static void each(Visit field) {
    field(&NewToken::info, {1, "info"});
    field(&NewToken::token, {2, "token"});
    field(&NewToken::ca_pem, {3, "ca"});
    field(&NewToken::nodes, {4, "nodes"});
  }
};

template <>
struct Fields<JoinTokenInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&JoinTokenInfo::id, {1, "id", Form::kHex});
    field(&JoinTokenInfo::expires_at_ms, {2, "expires_at_ms"});
    field(&JoinTokenInfo::token, {3, "token", Form::kUnlessEmpty});
  }
};

template <>
struct Fields<Revocation> {
  template <class Visit>
  static void each(Visit field) {
    field(&Revocation::unconfirmed, {1, "unconfirmed"});
  }
};

template <>
struct Fields<CallerInfo> {
  template <class Visit>
  static void each(Visit field) {
    field(&CallerInfo::name, {1, "name"});
    field(&CallerInfo::roles, {2, "roles"});
    field(&CallerInfo::expires_at_ms, {3, "expires_at_ms"});
    field(&CallerInfo::encrypted, {4, "encrypted"});
    field(&CallerInfo::mode, {5, "mode"});
  }
};

template <>
struct Fields<MemberTls> {
  template <class Visit>
  static void each(Visit field) {
    field(&MemberTls::name, {1, "name"});
    field(&MemberTls::problem, {2, "problem", Form::kNullIfEmpty});
    field(&MemberTls::fingerprint, {3, "fingerprint", Form::kNullIfEmpty});
    field(&MemberTls::starts_at_ms, {4, "starts_at_ms"});
    field(&MemberTls::expires_at_ms, {5, "expires_at_ms"});
    field(&MemberTls::domain, {6, "domain", Form::kNullIfEmpty});
    field(&MemberTls::has_ca_keys, {7, "has_ca_keys"});
    field(&MemberTls::plain_requests, {8, "plain_requests"});
    field(&MemberTls::tokenless_requests, {9, "tokenless_requests"});
    field(&MemberTls::open_key_use_seconds, {10, "open_key_use_s"});
    field(&MemberTls::epoch, {11, "epoch"});
  }
};

template <>
struct Fields<TlsStatus> {
  template <class Visit>
  static void each(Visit field) {
    field(&TlsStatus::mode, {1, "mode"});
    field(&TlsStatus::domain, {2, "domain", Form::kNullIfEmpty});
    field(&TlsStatus::rotating, {3, "rotating"});
    field(&TlsStatus::members, {4, "members"});
    field(&TlsStatus::warnings, {5, "warnings"});
  }
};

template <>
struct Fields<SecurityReport> {
  template <class Visit>
  static void each(Visit field) {
    field(&SecurityReport::caller, {1, "caller"});
    field(&SecurityReport::new_token, {2, "new_token"});
    field(&SecurityReport::tokens, {3, "tokens"});
    field(&SecurityReport::join_tokens, {4, "join_tokens"});
    field(&SecurityReport::revocation, {5, "revocation"});
    field(&SecurityReport::status, {6, "status"});
    field(&SecurityReport::member, {7, "member"});
    field(&SecurityReport::pem, {8, "pem"});
  }
};

}  // namespace ringkv::reports
