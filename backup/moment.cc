#include "backup/moment.h"

#include <algorithm>

#include "base/plants.h"
#include "util/request_retry.h"

namespace ringkv::backup {

bool wants_another_cut(const Result<CutReport>& report, int tries) {
  if (tries >= kCutTriesMax) return false;
  if (!report.ok()) return is_temporary(report.status());
  const auto awaits_hints = [](const SurveyedMember& member) { return member.up && member.hints_for > 0; };
  return report->late_members > 0 || std::ranges::any_of(report->survey.members, awaits_hints);
}

ClusterSurvey survey_of_cut(const Survey& cut, const ClusterSurvey& before,
                            const std::optional<std::string>& bucket) {
  ClusterSurvey survey{before.cluster_id, cut.buckets, cut.epoch};
  if (planted(Plant::kBucketsBeforeCut)) survey.buckets = before.buckets;
  std::erase_if(survey.buckets,
                [&](const SurveyedBucket& one) { return bucket && one.settings.name != *bucket; });
  for (const SurveyedMember& member : cut.members) {
    survey.hints += member.hints_for;
    const bool was_silent = std::ranges::count(before.silent_members, member.name) > 0;
    if (!member.up) (was_silent ? survey.silent_members : survey.late_members).push_back(member.name);
  }
  if (planted(Plant::kHintsBeforeCut)) survey.hints = before.hints;
  return survey;
}

bool PageSources::is_one_moment() const {
  if (planted(Plant::kMixCuts)) return !cuts.contains(0);
  return !cuts.contains(0) && cuts.size() == 1;
}

}  // namespace ringkv::backup
