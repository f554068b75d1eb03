#include "tools/kvctl/files/preflight.h"

#include <utility>
#include <vector>

namespace ringkv::tools {

Result<BulkJob> begin_job(Session& session) {
  return BulkJob::begin(session.store(), session.target().bucket, session.target().timeout);
}

AwaitHintsOptions announced_hint_wait() {
  const auto announce = [has_said = false](const BackupProgress& progress) mutable {
    if (progress.phase == "waiting for hints" && !std::exchange(has_said, true))
      complain("waiting up to a minute for hints that counted towards W");
    return true;
  };
  return {.on_progress = announce};
}

int end_with_gaps(const ReadGaps& gaps, const std::string& consequence, bool strict) {
  for (const std::string& warning : gaps.warnings) complain("warning: " + warning);
  if (gaps.shortfall.empty()) return kDone;
  const std::string shortfall = consequence + ": " + gaps.shortfall;
  if (!strict) complain("warning: " + shortfall);
  return end_incomplete(shortfall, strict);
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

}  // namespace ringkv::tools
