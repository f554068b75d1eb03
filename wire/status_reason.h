// Carries the code and the reason of a failure in the Status messages of both protocols.
//
// Release 0.8.0 refuses the code CONDITION_FAILED. That code therefore travels as INVALID_ARGUMENT, with the
// exact code in a field of its own.
#pragma once

#include <cstdint>

#include "ringkv/status.h"

namespace ringkv {

// The value of the field. Reasons that describe the sender's own process or connections are sent as zero,
// because the receiver would take them for its own.
uint32_t reason_to_send(const Status& status);

// Returns `received` with the reason of that number. A number of a later release gives no reason.
Status with_reason_from_number(const Status& received, uint32_t number);

// Fills all fields of a Protobuf Status but its message. `body` may have been used before.
template <class Body>
void fill_code_and_reason(const Status& status, Body& body) {
  const bool is_newer = status.code() == StatusCode::kConditionFailed;
  body.set_code(static_cast<uint32_t>(is_newer ? StatusCode::kInvalidArgument : status.code()));
  body.set_exact_code(is_newer ? static_cast<uint32_t>(status.code()) : 0);
  body.set_revision(status.revision());
  body.set_entry(!status.ok() && status.index() ? static_cast<uint32_t>(*status.index() + 1) : 0);
  body.set_reason(reason_to_send(status));
}

// `received` has the plain code and the message of the Protobuf Status `body`. Returns it with what the other
// fields add. An exact code of a later release is ignored.
template <class Body>
Status with_details_from(const Body& body, Status received) {
  if (received.code() == StatusCode::kInvalidArgument &&
      body.exact_code() == static_cast<uint32_t>(StatusCode::kConditionFailed))
    received = condition_failed(received.message(), body.revision());
  if (body.entry() != 0) received = received.with_index(body.entry() - 1);
  return with_reason_from_number(received, body.reason());
}

}  // namespace ringkv
