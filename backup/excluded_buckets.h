// The buckets that a backup or a restore leaves out.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "backup/restore/selection.h"
#include "base/text.h"
#include "ringkv/admin_reports.h"
#include "ringkv/status.h"

namespace ringkv::backup {

using BucketNames = std::vector<std::string>;

// Returns the names in order, each once.
inline BucketNames in_order(BucketNames names) {
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

inline bool is_among(const BucketNames& names, const std::string& name) {
  return std::ranges::contains(names, name);
}

inline void leave_out(const BucketNames& excluded, std::vector<SurveyedBucket>& buckets) {
  std::erase_if(buckets, [&](const SurveyedBucket& one) { return is_among(excluded, one.settings.name); });
}

// A misspelt name must not bring in the bucket that it was meant to keep out.
inline Status check_excluded(const BucketNames& excluded, const std::optional<std::string>& only,
                             const std::vector<SurveyedBucket>& known) {
  if (only && !excluded.empty())
    return invalid_argument("--bucket chooses one bucket, so it can't be used with --exclude-bucket");
  for (const std::string& name : excluded) {
    const auto has_name = [&name](const SurveyedBucket& one) { return one.settings.name == name; };
    if (std::none_of(known.begin(), known.end(), has_name))
      return invalid_argument(cat("there is no ", bucket_phrase(name), " to leave out"))
          .with_reason(StatusReason::kNoSuchBucket);
  }
  return {};
}

}  // namespace ringkv::backup
