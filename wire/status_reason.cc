#include "wire/status_reason.h"

#include <string_view>

namespace ringkv {
namespace {

// These are the words of released nodes, so they never change. Released clients and nodes look for the same
// words in our messages. A message may name a user's key, so only its beginning or its end is compared.
StatusReason reason_in_message(StatusCode code, std::string_view message) {
  if (message.starts_with("the cluster uses TLS")) return StatusReason::kMemberNotProved;
  if (code == StatusCode::kInvalidArgument) {
    if (message.ends_with("the key holds a value of another type; nothing was written"))
      return StatusReason::kWrongType;
    if (message.starts_with("there is no bucket ")) return StatusReason::kNoSuchBucket;
    if (message == "a request with values that isn't a put") return StatusReason::kUpdatesUnsupported;
  }
  if (code == StatusCode::kForbidden &&
      (message.starts_with("the join token ") || message.starts_with("this cluster uses TLS, so ")))
    return StatusReason::kJoinToken;
  return StatusReason::kNone;
}

}  // namespace

Status with_reason_from_message(const Status& received) {
  return received.with_reason(reason_in_message(received.code(), received.message()));
}

}  // namespace ringkv
