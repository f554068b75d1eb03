// This struct describes a client's get, write or scan at the moment when the node answers it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/environment/listeners.h"
#include "base/requests/request_timing.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

struct FinishedRequest {
  // Keys and bucket names are truncated to this length. In a refused request, the bucket name may be any
  // bytes.
  static constexpr size_t kNameBytesMax = 64;
  static constexpr size_t kReasonBytesMax = 300;

  ListenerId door = kNoListener;
  uint64_t token = 0;
  std::string_view token_name = {};
  std::string_view address = {};    // HOST:PORT, or empty
  std::string_view party = {};      // the token's name, else the IP address, else "embedded"
  std::string_view operation = {};  // get, put, delete, update, import, scan, or a refused Redis command
  std::string_view bucket = {};
  std::string_view key = {};  // or a scan's prefix
  size_t bytes = 0;
  StatusCode code = StatusCode::kOk;
  Duration total = {};
  RequestTiming timing = {};
  std::string_view last_owner = {};  // a name, or empty
  std::string_view reason = {};      // the error's message
};

// A false condition is not a failure. A missing key has the code OK, so NOT_FOUND is a missing bucket.
constexpr bool counts_as_failed(StatusCode code) {
  return code != StatusCode::kOk && code != StatusCode::kConditionFailed;
}

inline constexpr std::array<std::pair<std::string_view, Duration RequestTiming::*>, 4> kRequestStages = {
    {{"queue", &RequestTiming::queue},
     {"forward", &RequestTiming::forward},
     {"read", &RequestTiming::read},
     {"write", &RequestTiming::write}}};

}  // namespace ringkv
