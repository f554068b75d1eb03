// The purposes of a read of a key's replicas. Each purpose holds only the fields that it needs.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "base/ids.h"
#include "replication/protocol/messages.h"

namespace ringkv {

// The read serves a ClientGet.
struct ForClient {
  enum class Shows : uint8_t { kValues, kExistence, kJoinedValue };

  Shows shows = Shows::kValues;
  uint32_t r = 0;  // Zero is the bucket's default.
  bool is_hot = false;
  std::string seen = {};  // ClientGet::seen, shortened
  bool wants_confirmation = false;
  bool is_for_watch = false;
  bool reads_own_copy = false;
  uint64_t shared_read = 0;  // the read's number in SharedGets, if several gets may wait for it
  // If the answer needs less than the whole value, these are its reads, encoded like an update.
  std::string reads = {};
};

// The read serves the retry of a put. The answer is the put's receipt, if the record still holds the
// operation's version.
struct ForRetriedPut {
  OperationId operation;
  Boot first_tried;
  uint32_t w = 0;
  uint64_t api_token = 0;
  std::string outcome = {};  // set if the operation is an update
};

// An update waits for the record.
struct ForUpdate {
  RequestNumber update = 0;
};

// Another core needs the chosen version of a consistent key. The reply's `outcome` is an encoded record.
struct ForChosenVersion {};

// The next two purposes show an operator what the replicas hold, even if their partition is incomplete. Such
// reads repair nothing.
struct ForLocalGet {
  NodeId node;
};
struct ForExplain {};

using GetPurpose =
    std::variant<ForClient, ForRetriedPut, ForUpdate, ForChosenVersion, ForLocalGet, ForExplain>;

inline bool is_inspection(const GetPurpose& purpose) {
  return std::holds_alternative<ForLocalGet>(purpose) || std::holds_alternative<ForExplain>(purpose);
}

}  // namespace ringkv
