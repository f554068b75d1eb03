// These functions check the cluster before a load, dump or bulk delete, and report what it may have missed.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/bulk_job.h"
#include "ringkv/status.h"
#include "ringkv/whole_keys.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

// INVALID_ARGUMENT if the bucket of --bucket doesn't exist.
Result<BulkJob> begin_job(Session& session);

// Says so on standard error if there are hints to wait for.
AwaitHintsOptions announced_hint_wait();

// Prints the gaps, and returns the exit code. `consequence` says what a shortfall means for the verb.
int end_with_gaps(const ReadGaps& gaps, const std::string& consequence, bool strict);

// Returns all buckets, or none if the login may not list them.
Result<std::vector<BucketInfo>> visible_buckets(Session& session);

// Surveys the session's bucket, which needs only a role on it.
Result<Survey> survey_of_bucket(Session& session);

}  // namespace ringkv::tools
