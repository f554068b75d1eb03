#include "wire/status_reason.h"

#include <algorithm>
#include <array>

namespace ringkv {
namespace {

constexpr std::array kSentReasons = {
    StatusReason::kWrongType,    StatusReason::kNoSuchBucket,      StatusReason::kMemberNotProved,
    StatusReason::kJoinToken,    StatusReason::kCannotPropose,     StatusReason::kOtherSite,
    StatusReason::kNodeStopping, StatusReason::kBucketExists,      StatusReason::kBucketFull,
    StatusReason::kOutOfBounds,  StatusReason::kAtomicUnsupported, StatusReason::kAtomicTooLarge,
    StatusReason::kCutLost,      StatusReason::kNoSuchIndex,       StatusReason::kIndexBuilding,
    StatusReason::kCutBusy,      StatusReason::kRecordTooLarge,    StatusReason::kOutcomeLost,
    StatusReason::kNodeLeft,     StatusReason::kDropUnconfirmed};

StatusReason sent_reason_with_number(uint32_t number) {
  const auto found = std::find_if(kSentReasons.begin(), kSentReasons.end(), [number](StatusReason reason) {
    return static_cast<uint32_t>(reason) == number;
  });
  return found == kSentReasons.end() ? StatusReason::kNone : *found;
}

}  // namespace

uint32_t reason_to_send(const Status& status) {
  return static_cast<uint32_t>(sent_reason_with_number(static_cast<uint32_t>(status.reason())));
}

Status with_reason_from_number(const Status& received, uint32_t number) {
  return received.with_reason(sent_reason_with_number(number));
}

}  // namespace ringkv
