// Carries the reason of a failure in the Status messages of both protocols.
//
// A node always sets the field, even to zero. Releases 0.1.0 and 0.2.0 lack it, and they drop it when they
// pass a failure on. Only then is the reason taken from the message, and no other code looks at their words.
#pragma once

#include <cstdint>

#include "ringkv/status.h"

namespace ringkv {

// The value of the field. Reasons that describe the sender's own process or connections are sent as zero,
// because the receiver would take them for its own.
uint32_t reason_to_send(const Status& status);

// Returns `received` with the reason of that number. A number of a later release gives no reason.
Status with_reason_from_number(const Status& received, uint32_t number);

// Returns `received` with the reason that its message implies, if there is one.
Status with_reason_from_message(const Status& received);

// `body` is the Protobuf message that `received` was read from.
template <class Body>
Status with_reason_from(const Body& body, const Status& received) {
  return body.has_reason() ? with_reason_from_number(received, body.reason())
                           : with_reason_from_message(received);
}

}  // namespace ringkv
