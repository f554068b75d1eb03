// Asks all members what a backup must know before and after it reads the keys.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/backup.h"

namespace ringkv::backup {

struct ClusterSurvey {
  uint64_t cluster_id = 0;
  std::vector<SurveyedBucket> buckets = {};  // the chosen ones, in order of name
  uint64_t epoch = 0;                        // of the ring from which `buckets` were read
  std::vector<std::string> silent_members = {};
  uint64_t hints = 0;
  uint64_t deliverable_hints = 0;              // for members that have answered
  std::vector<std::string> late_members = {};  // They have answered, but are not in the cut.

  // Why a backup that starts now may lack acknowledged writes.
  std::vector<std::string> degradations() const;
};

// Asks one node, and repeats that while it fails.
Result<Survey> survey_any_member(Store& store, const BackupOptions& options);

Result<ClusterSurvey> survey_cluster(Store& store, const BackupOptions& options);

// Repeats the survey until no hint can be delivered, or until BackupOptions::hints_timeout has passed.
Result<ClusterSurvey> survey_after_hints(Store& store, const BackupOptions& options);

}  // namespace ringkv::backup
