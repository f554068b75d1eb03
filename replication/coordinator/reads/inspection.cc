#include "replication/coordinator/reads/inspection.h"

#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "replication/coordinator/reads/reply_merge.h"
#include "ringkv/admin_reports.h"
#include "storage/record/record_codec.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

std::string_view name_of(Source source) {
  switch (source) {
    case Source::kPut:
      return "put";
    case Source::kReadRepair:
      return "read-repair";
    case Source::kHint:
      return "hint";
    case Source::kAntiEntropy:
      return "anti-entropy";
    case Source::kTransfer:
      return "transfer";
  }
  return "unknown";
}

std::vector<VersionInfo> version_infos(const Record& record) {
  std::vector<VersionInfo> infos;
  for (const Version& version : record.versions) {
    VersionInfo& info = infos.emplace_back();
    info.value = version.value;
    info.dot = dot_text(version.dot);
    info.tombstone = version.kind == VersionKind::kTombstone;
    info.time_us = version.time;
    if (version.expires_at_ms != 0) info.expires_at_ms = version.expires_at_ms;
    info.source = name_of(version.source);
    if (!is_typed(version.kind)) continue;
    VersionView typed = view_of(version, record.context.vector.retired());
    info.value = std::move(typed.value);
    info.type = std::move(typed.type);
    info.state = std::move(typed.lines);
  }
  return infos;
}

// What a get with R = `read_quorum` would answer from these replies, taken in preference order.
std::string would_answer(const GetRequest& get, size_t read_quorum, uint64_t now_ms) {
  std::vector<const ReplicaGetReply*> replies;
  for (const NodeId owner : get.plan().owners) {
    const ReplicaGetReply* reply = get.reply_of(owner);
    if (reply == nullptr || !reply->whole) continue;
    replies.push_back(reply);
    if (replies.size() == read_quorum) break;
  }
  if (replies.size() < read_quorum) return "unavailable";
  return merged(replies).has_live_value(now_ms) ? "found" : "not found";
}

ReplicaInfo replica_info(NodeId node, const RingView& view) {
  ReplicaInfo replica;
  replica.node = view.name_of(node);
  const Member* member = view.ring().description().find_member(node);
  if (member == nullptr) return replica;
  replica.rack = member->rack;
  if (view.ring().sites().size() > 1) replica.site = member->site;
  return replica;
}

std::string blocked_text(const Dot& dot, const RingView& view) {
  if (is_mark(dot.actor)) return cat("this node has yet to retire the ended runs of batch ", dot.counter);
  return cat("this node has yet to sync with ", view.name_of(dot.actor.node), " (run ",
             hex(dot.actor.boot.value), ", write ", dot.counter, ")");
}

// An owner that hasn't answered is shown as not alive. Hints come after the owners.
Explanation explanation(const GetRequest& get, const RingView& view, uint64_t now_ms) {
  Explanation explanation;
  explanation.token = get.question().place.token;
  explanation.partition = get.question().place.partition;
  explanation.epoch = view.ring().epoch();
  std::vector<NodeId> all = get.plan().owners;
  for (const NodeId owner : all) {
    ReplicaInfo& replica = explanation.replicas.emplace_back(replica_info(owner, view));
    const ReplicaGetReply* reply = get.reply_of(owner);
    if (reply == nullptr) continue;
    replica.alive = true;
    replica.whole = reply->whole;
    replica.versions = version_infos(reply->record);
    if (reply->record.has_live_value(now_ms)) continue;
    for (const Dot& dot : reply->blocked_by) replica.blocked_by.push_back(blocked_text(dot, view));
  }
  all.insert(all.end(), get.plan().others.begin(), get.plan().others.end());
  for (const NodeId node : all) {
    const ReplicaGetReply* reply = get.reply_of(node);
    if (reply == nullptr) continue;
    for (const ReplicaGetReply::HeldHint& hint : reply->hints) {
      ReplicaInfo& replica = explanation.replicas.emplace_back(replica_info(node, view));
      replica.alive = true;
      replica.hint_for = view.name_of(hint.intended);
      replica.versions = version_infos(hint.record);
    }
  }
  for (size_t r = 1; r <= get.plan().owners.size(); ++r) {
    explanation.would_answer.push_back(would_answer(get, r, now_ms));
  }
  return explanation;
}

}  // namespace

ClientReply local_get_reply(const Record& record, Context context, uint64_t now_ms) {
  return {.body = LocalRecord{record.has_live_value(now_ms), version_infos(record), std::move(context)}};
}

ClientReply explain_reply(const GetRequest& get, const RingView& view, uint64_t now_ms) {
  return {.body = explanation(get, view, now_ms)};
}

}  // namespace ringkv
