#include "replication/coordinator/reads/reply_merge.h"

#include <algorithm>

namespace ringkv {
namespace {

bool holds(const Record& record, const Dot& dot) {
  return std::any_of(record.versions.begin(), record.versions.end(),
                     [&dot](const Version& version) { return version.dot == dot; });
}

bool under_floor(const ReplicaGetReply& reply, const Dot& dot) {
  return reply.with_floor &&
         (reply.floor.covers(dot) || std::binary_search(reply.closed.begin(), reply.closed.end(), dot.actor));
}

// Only the reply's floor says that the version is superseded.
bool is_overruled_by(const ReplicaGetReply& reply, const Version& version) {
  return !holds(reply.record, version.dot) && !reply.record.context.covers(version.dot) &&
         under_floor(reply, version.dot);
}

}  // namespace

Record merged(const std::vector<const ReplicaGetReply*>& replies) {
  Record result;
  for (size_t i = 0; i < replies.size(); ++i) {
    Record own = replies[i]->record;
    for (const ReplicaGetReply* other : replies) {
      for (const Version& version : other->record.versions) {
        if (holds(own, version.dot) || own.context.covers(version.dot)) continue;
        if (!under_floor(*replies[i], version.dot)) continue;
        own.context.vector.raise(version.dot.actor, version.dot.counter);
        own.context.highest_time = std::max(own.context.highest_time, version.time);
      }
    }
    result = i == 0 ? std::move(own) : merge(result, own);
  }
  return result;
}

// An overruled tombstone matters beside a value, which it may have beaten by its time.
bool needs_audit(const ReplicaGetReply& reply, const std::vector<const ReplicaGetReply*>& replies) {
  if (!reply.unaudited) return false;
  bool has_value = false;
  bool overrules = false;
  for (const ReplicaGetReply* other : replies) {
    for (const Version& version : other->record.versions) {
      has_value = has_value || version.kind != VersionKind::kTombstone;
      overrules = overrules || is_overruled_by(reply, version);
    }
  }
  return has_value && overrules;
}

bool knows(const ReplicaGetReply& reply, const VersionVector& seen) {
  return std::all_of(seen.entries().begin(), seen.entries().end(), [&](const VersionVector::Entry& entry) {
    const Dot dot{entry.actor, entry.counter};
    return reply.record.context.covers(dot) || under_floor(reply, dot);
  });
}

}  // namespace ringkv
