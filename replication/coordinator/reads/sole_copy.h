// Reads in a cluster that keeps one copy of each key. If that copy is in this node's memory, nothing is left
// to compare, repair or wait for, so the read needs no request of its own.
//
// Each function returns nothing if the read must take the usual way. That way also words every error.
#pragma once

#include <optional>

#include "base/requests/key_reads.h"
#include "base/requests/update_codec.h"
#include "replication/coordinator/hot_keys.h"
#include "replication/coordinator/reads/get_request.h"
#include "replication/coordinator/request_environment.h"

namespace ringkv {

// Whether each key has one owner, and keeps that owner.
bool keeps_one_copy(const RingView& view);

// Returns the record from which a client's get can be answered.
std::optional<OwnCopy> read_sole_copy(RequestEnvironment& environment, const GetRequest::Question& question,
                                      Time now);

// Returns one result for each read, or nothing. The bucket must not be consistent. The reads count as hot
// keys only if they succeed.
std::optional<UpdateOutcome> read_sole_copies(RequestEnvironment& environment, const KeyReads& reads,
                                              HotKeys& hot_keys, WallMicros wall_now);

}  // namespace ringkv
