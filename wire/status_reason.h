// Finds the reason of a failure that a node has sent. Releases 0.1.0 and 0.2.0 send only a code and a
// message. This is the only place that recognizes their messages.
#pragma once

#include "ringkv/status.h"

namespace ringkv {

// Returns `received` with the reason that its message implies, if there is one.
Status with_reason_from_message(const Status& received);

}  // namespace ringkv
