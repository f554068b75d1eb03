// Checks a client's scan against its bucket, and turns it into the question of a ScanRequest. These functions
// are pure.
#pragma once

#include <string_view>

#include "base/requests/data_requests.h"
#include "replication/coordinator/reads/scan_request.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

// The caller sets the question's deadline and its list of retired boots.
Result<ScanRequest::Question> scan_question(const ClientScan& scan, const RingView& view);

// Returns INVALID_ARGUMENT unless a scan of this prefix reads one group. The message names `options`, which
// are the options that require a single group. It also says how to get a bucket or a prefix that fits.
Status check_reads_one_group(const BucketDescription& bucket, std::string_view prefix,
                             std::string_view options);

// Returns the scan that reads one slot of atomic writes for this export of a cut.
ScanRequest::Question slot_question(const ScanRequest::Question& exported, std::string_view slot,
                                    const RingView& view);

}  // namespace ringkv
