#include "backup/cluster_survey.h"

#include <chrono>
#include <map>
#include <thread>

#include "backup/chain.h"
#include "backup/page_reader.h"
#include "base/text.h"
#include "client/api/admin/counted.h"

namespace ringkv::backup {
namespace {

constexpr std::chrono::milliseconds kSurveyPause{200};
// A member that seems to be up and doesn't answer counts as down after this many surveys.
constexpr int kSurveyTriesMax = 3;

SurveyOptions survey_request(const BackupOptions& options, const std::string& member) {
  return {.node = member,
          .all_buckets = !options.bucket,
          .bucket = options.bucket.value_or(""),
          .timeout = options.timeout};
}

// Returns false if the caller wants to stop.
bool pause_survey(const BackupOptions& options, std::string_view phase) {
  std::this_thread::sleep_for(kSurveyPause);
  return !options.on_progress || options.on_progress({phase});
}

ClusterSurvey sum_of(const Survey& first, const std::map<std::string, Survey>& answers) {
  // The node that was asked first may not know the latest bucket yet.
  const Survey* newest = &first;
  ClusterSurvey sum{first.cluster_id};
  for (const auto& [name, answer] : answers) {
    if (answer.epoch > newest->epoch) newest = &answer;
    for (const SurveyedMember& member : answer.members) {
      sum.hints += member.hints_for;
      if (answers.contains(member.name)) sum.deliverable_hints += member.hints_for;
    }
  }
  for (const SurveyedMember& member : newest->members) {
    if (!answers.contains(member.name)) sum.silent_members.push_back(member.name);
  }
  sum.buckets = newest->buckets;
  sum.epoch = newest->epoch;
  return sum;
}

}  // namespace

std::vector<std::string> ClusterSurvey::degradations() const {
  std::vector<std::string> reasons;
  if (!silent_members.empty()) {
    reasons.push_back(cat(short_list(silent_members), silent_members.size() == 1 ? " was" : " were",
                          " down at the start, and may hold writes that no other member has"));
  }
  if (!late_members.empty()) {
    reasons.push_back(
        cat(short_list(late_members), " missed the moment, and may hold writes that no other member has"));
  }
  if (hints > 0) reasons.push_back(cat(counted(hints, "hint"), " had not been delivered at the start"));
  return reasons;
}

Result<Survey> survey_any_member(Store& store, const BackupOptions& options) {
  RequestRetry retry(retry_rule_of(options));
  while (true) {
    Result<Survey> survey = WholeKeys(store).survey(survey_request(options, ""));
    if (!retry.after(survey.status(), std::chrono::steady_clock::now())) return survey;
    if (!pause_survey(options, "waiting for the cluster")) return stopped_by_caller();
  }
}

Result<ClusterSurvey> survey_cluster(Store& store, const BackupOptions& options) {
  std::map<std::string, Survey> answers;
  for (int tries = 1;; ++tries) {
    const Result<Survey> first = survey_any_member(store, options);
    if (!first.ok()) return first.status();
    for (const SurveyedMember& member : first->members) {
      if (!member.up || answers.contains(member.name)) continue;
      Result<Survey> answer = WholeKeys(store).survey(survey_request(options, member.name));
      if (answer.status().code() == StatusCode::kForbidden) return answer.status();
      if (answer.ok()) answers.emplace(member.name, *std::move(answer));
    }
    ClusterSurvey sum = sum_of(*first, answers);
    if (sum.silent_members.empty() || tries == kSurveyTriesMax) return sum;
    if (!pause_survey(options, "waiting for the cluster")) return stopped_by_caller();
  }
}

Result<ClusterSurvey> survey_after_hints(Store& store, const BackupOptions& options) {
  const auto start = std::chrono::steady_clock::now();
  while (true) {
    Result<ClusterSurvey> survey = survey_cluster(store, options);
    if (!survey.ok() || survey->deliverable_hints == 0) return survey;
    const auto waited =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - start);
    if (waited >= options.hints_timeout || (options.strict && !survey->silent_members.empty())) return survey;
    if (!pause_survey(options, "waiting for hints")) return stopped_by_caller();
  }
}

}  // namespace ringkv::backup
