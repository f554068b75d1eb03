#include "node/peer/refusal_log.h"

#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kNodesMax = 2000;

}  // namespace

void RefusalLog::tell(NodeId node, std::string_view what, const Status& why, Time now) {
  if (told_.size() >= kNodesMax) told_.clear();
  Told& told = told_[node];
  const bool is_new = told.reason != why.message() || now > told.last + kLastsAfter;
  if (is_new) told = {.reason = why.message(), .first = now};
  told.last = now;
  const bool may_pass = why.code() == StatusCode::kUnavailable || why.code() == StatusCode::kStaleEpoch;
  if (!may_pass || now >= told.first + kLastsAfter) {
    if (!std::exchange(told.warned, true)) log_.warning(room_, cat(what, ": ", why.message()));
  } else if (is_new) {
    log_.debug(room_, cat(what, ": ", why.message()));
  }
}

}  // namespace ringkv
