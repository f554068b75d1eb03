#include <algorithm>
#include <vector>

#include "ringkv/json.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/summary_text.h"
#include "tools/kvctl/text/terminal_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// Returns false also if the list of buckets is not available.
bool targets_consistent_bucket(Session& session) {
  const std::string& name = session.target().bucket;
  if (name.empty()) return false;
  const Result<std::vector<BucketInfo>> buckets = visible_buckets(session);
  return buckets.ok() && std::any_of(buckets->begin(), buckets->end(), [&](const BucketInfo& bucket) {
           return bucket.name == name && bucket.conflict == "consistent";
         });
}

}  // namespace

int run(Session& session, const LocalGetVerb& verb) {
  const Target& target = session.target();
  const Result<LocalRecord> record = session.admin().local_get(verb.node, verb.key, target.bucket);
  if (!record.ok()) return fail(record.status());
  if (target.json) {
    line_out(to_json({.key = verb.key, .bucket = target.bucket}, *record));
  } else {
    write_out(for_standard_output(to_text(*record)));
  }
  return record->found ? kDone : kNotFound;
}

int run(Session& session, const ExplainVerb& verb) {
  const Target& target = session.target();
  Result<Explanation> explanation = session.admin().explain(verb.key, target.bucket);
  if (!explanation.ok()) return fail(explanation.status());
  if (target.json) {
    line_out(to_json({.key = verb.key, .bucket = target.bucket}, *explanation));
  } else {
    if (targets_consistent_bucket(session)) explanation->would_answer.clear();  // Such a bucket has no R.
    write_out(for_standard_output(to_text(*explanation)));
  }
  return kDone;
}

int run(Session& session, const StatusVerb& verb) {
  const Result<ClusterStatus> status = session.admin().checked_status();
  if (!status.ok()) return fail(status.status());
  const bool in_full = verb.all || verb.verbose || !is_large_cluster(status->members.size());
  write_out(session.target().json ? to_json(*status) + '\n'
            : in_full             ? to_text(*status, verb.verbose)
                                  : summary_text(*status));
  return kDone;
}

int run(Session& session, const HealthVerb&) {
  const Result<ClusterHealth> health = session.admin().health();
  if (!health.ok()) return fail(health.status());
  write_out(session.target().json ? to_json(*health) + '\n' : to_text(*health));
  return health->healthy ? kDone : kConditionNotMet;
}

int run(Session& session, const RingVerb& verb) {
  const Result<RingInfo> ring = session.admin().ring(verb.owners);
  if (!ring.ok()) return fail(ring.status());
  write_out(session.target().json ? to_json(*ring) + '\n' : to_text(*ring));
  return kDone;
}

int run(Session& session, const StatsVerb& verb) {
  const Result<Statistics> statistics = session.admin().statistics(verb.node, verb.reset_latencies);
  if (!statistics.ok()) return fail(statistics.status());
  line_out(to_json(*statistics));
  return kDone;
}

}  // namespace ringkv::tools
