// What a verb that works on many keys checks before it begins.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"
#include "ringkv/whole_keys.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

// INVALID_ARGUMENT if the bucket of --bucket doesn't exist.
Status check_bucket(Session& session);

// A scan reads a quorum of owners, which needn't have what a hint stands in for. If there are hints, this
// prints a warning that begins with `consequence`. It waits for no member for long. If the login may not see
// hints, it says so instead.
Status warn_of_hints(Session& session, const std::string& consequence);

// Returns all buckets, or none if the login may not list them.
Result<std::vector<BucketInfo>> visible_buckets(Session& session);

// A node of release 0.1.0 answers no survey, so this machine's clock has to do.
SurveyedClock clock_of_cluster(Session& session);

// Surveys the session's bucket, which needs only a role on it.
Result<Survey> survey_of_bucket(Session& session);

}  // namespace ringkv::tools
