// Serves RequestService::read_at_once(). Such reads end within the call, so they take no place in the
// admission window. They are checked and counted like gets. If they would have to be refused or audited, they
// take the usual way instead.
//
// All calls happen on the loop thread.
#pragma once

#include <optional>

#include "base/requests/key_reads.h"
#include "base/requests/update_codec.h"
#include "node/data_plane/life.h"
#include "ports/access_control.h"
#include "ports/request_counts.h"
#include "ports/slow/slow_log.h"

namespace ringkv {

struct PartsOfRead {
  Life& life;
  AccessControl& access;
  RequestCounts& counts;
  SlowLog& slow_log;
};

std::optional<UpdateOutcome> read_at_once(const PartsOfRead& parts, const Caller& caller,
                                          const KeyReads& reads);

}  // namespace ringkv
