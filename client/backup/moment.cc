#include "client/backup/moment.h"

#include <algorithm>

#include "base/plants.h"
#include "client/api/calls/reply_result.h"
#include "client/backup/page_reader.h"

namespace ringkv::backup {

Result<CutReport> cut_report_from(ClientReply reply) {
  if (is_from_older_release(reply)) {
    return forbidden("the node runs a release before 0.5.0; upgrade all members to read one moment")
        .with_reason(StatusReason::kCutsUnsupported);
  }
  Result<CutReport> report = result_from<CutReport>(std::move(reply));
  if (report.ok() &&
      report->survey.digests.size() != report->survey.digested_partitions.size() * kPartitionDigestBytes)
    return corruption("the cut's digests don't match its partitions");
  return report;
}

bool wants_another_cut(const Result<CutReport>& report, int tries) {
  if (tries >= kCutTriesMax) return false;
  if (!report.ok()) return patience_with(report.status(), kCutTryPause).count() > 0;
  const auto awaits_hints = [](const SurveyedMember& member) { return member.up && member.hints_for > 0; };
  return report->late_members > 0 || std::ranges::any_of(report->survey.members, awaits_hints);
}

ClusterSurvey survey_of_cut(const Survey& cut, const ClusterSurvey& before,
                            const std::optional<std::string>& bucket) {
  ClusterSurvey survey{before.cluster_id, planted(Plant::kBucketsBeforeCut) ? before.buckets : cut.buckets,
                       std::vector<std::string>(before.digests.size())};
  std::erase_if(survey.buckets,
                [&](const SurveyedBucket& one) { return bucket && one.settings.name != *bucket; });
  for (size_t i = 0; i < cut.digested_partitions.size(); ++i) {
    if (const uint32_t partition = cut.digested_partitions[i]; partition < survey.digests.size())
      survey.digests[partition] = cut.digests.substr(i * kPartitionDigestBytes, kPartitionDigestBytes);
  }
  for (const SurveyedMember& member : cut.members) {
    survey.hints += member.hints_for;
    const bool was_silent = std::ranges::count(before.silent_members, member.name) > 0;
    if (!member.up) (was_silent ? survey.silent_members : survey.late_members).push_back(member.name);
  }
  if (planted(Plant::kHintsBeforeCut)) survey.hints = before.hints;
  return survey;
}

bool PageSources::is_one_moment() const {
  return !cuts.contains(0) && (cuts.size() == 1 || planted(Plant::kMixCuts));
}

// The digests of a live parent were not read together with its keys, and say nothing of intents.
bool PageSources::trusts_digests(bool parent_is_one_moment) const {
  return parent_is_one_moment || !is_one_moment() || planted(Plant::kTrustLiveParent);
}

void PageSources::clear_digests_with_intents(std::vector<std::string>& digests) const {
  for (const uint32_t partition : partitions_with_intents) {
    if (partition < digests.size() && !planted(Plant::kDigestWithIntent)) digests[partition].clear();
  }
}

}  // namespace ringkv::backup
