#include "tools/kvctl/files/preflight.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <vector>

#include "ringkv/wait.h"
#include "tools/kvctl/asked.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kHintsToldWithin{1000};

}  // namespace

Status check_bucket(Session& session) {
  const std::string& name = session.target().bucket;
  if (name.empty()) return {};
  const Result<std::vector<BucketInfo>> buckets = visible_buckets(session);
  if (!buckets.ok()) return buckets.status();
  if (std::any_of(buckets->begin(), buckets->end(), [&](const BucketInfo& one) { return one.name == name; }))
    return {};
  // The list may lack a bucket that was created a moment ago. For a read, the node asks the others first.
  return session.store().exists(name, session.get_options()).status();
}

Status warn_of_hints(Session& session, const std::string& consequence) {
  const Result<bool> may_monitor = session.may_monitor();
  if (!may_monitor.ok()) return may_monitor.status();
  if (!*may_monitor) {
    complain("note: " + consequence +
             " that are still held as hints; only a token with the role monitor can check for those");
    return {};
  }
  const Result<ClusterStatus> cluster = session.admin().status();
  if (!cluster.ok()) return cluster.status();
  Admin admin(session.store(), kHintsToldWithin);
  const std::optional<std::string> missing = missing_for_hints_drained(
      ask_each(cluster->members, [&](const std::string& name) { return admin.hints(name); }));
  if (!missing) return {};
  complain("warning: " + consequence +
           " that are still held as hints (run `kvctl wait hints-drained` first): " + *missing);
  return {};
}

Result<std::vector<BucketInfo>> visible_buckets(Session& session) {
  const Result<bool> may_monitor = session.may_monitor();
  if (!may_monitor.ok()) return may_monitor.status();
  if (!*may_monitor) return std::vector<BucketInfo>();
  return session.admin().buckets();
}

Result<Survey> survey_of_bucket(Session& session) {
  const Target& target = session.target();
  return WholeKeys(session.store())
      .survey({.all_buckets = false, .bucket = target.bucket, .timeout = target.timeout});
}

SurveyedClock clock_of_cluster(Session& session) {
  const Result<Survey> survey = survey_of_bucket(session);
  return survey.ok() ? SurveyedClock(*survey) : SurveyedClock();
}

}  // namespace ringkv::tools
