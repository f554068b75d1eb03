#include "wire/status_reason.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace ringkv {
namespace {

constexpr std::array kSentReasons = {
    StatusReason::kWrongType,       StatusReason::kNoSuchBucket,  StatusReason::kUpdatesUnsupported,
    StatusReason::kMemberNotProved, StatusReason::kJoinToken,     StatusReason::kCannotPropose,
    StatusReason::kOtherSite,       StatusReason::kNodeStopping,  StatusReason::kBucketExists,
    StatusReason::kBucketFull,      StatusReason::kOutOfBounds,   StatusReason::kAtomicUnsupported,
    StatusReason::kAtomicTooLarge,  StatusReason::kCutLost,       StatusReason::kCutsUnsupported,
    StatusReason::kNoSuchIndex,     StatusReason::kIndexBuilding, StatusReason::kCutBusy,
    StatusReason::kRecordTooLarge};

StatusReason sent_reason_with_number(uint32_t number) {
  const auto found = std::find_if(kSentReasons.begin(), kSentReasons.end(), [number](StatusReason reason) {
    return static_cast<uint32_t>(reason) == number;
  });
  return found == kSentReasons.end() ? StatusReason::kNone : *found;
}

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

uint32_t reason_to_send(const Status& status) {
  return static_cast<uint32_t>(sent_reason_with_number(static_cast<uint32_t>(status.reason())));
}

Status with_reason_from_number(const Status& received, uint32_t number) {
  return received.with_reason(sent_reason_with_number(number));
}

Status with_reason_from_message(const Status& received) {
  return received.with_reason(reason_in_message(received.code(), received.message()));
}

}  // namespace ringkv
