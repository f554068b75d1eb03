// The operations of an update and their results as bytes. They travel in this form between clients and nodes,
// so the format only grows. It is drawn in update_codec.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

// An encoded update or outcome may hold the largest value, and has some room to describe it.
inline constexpr size_t kUpdateBytesMax = kValueBytesMax + (size_t{256} << 10);

struct Update {
  std::vector<Operation> operations;
  bool keep_going = false;      // as in UpdateOptions
  bool joins_siblings = false;  // This is as in EncodedUpdate, and is not part of the encoding.
};

struct UpdateOutcome {
  std::vector<OperationResult> results;
  bool written = false;
  uint64_t now_ms = 0;  // the cluster's time, by which expiry was judged
};

inline bool is_bound(const Operation& operation) {
  return operation.kind == Operation::Kind::kAtLeast || operation.kind == Operation::Kind::kAtMost;
}

std::string encode_update(const std::vector<Operation>& operations, bool keep_going);
// INVALID_ARGUMENT or TOO_LARGE, naming the operation, also if one makes no sense.
Result<Update> decode_update(std::string_view bytes);
// The same for operations that must all be reads.
Result<std::vector<Operation>> decode_reads(std::string_view bytes);

std::string encode_outcome(const UpdateOutcome& outcome);
Result<UpdateOutcome> decode_outcome(std::string_view bytes);

std::string encode_entries(const std::vector<ValueEntry>& entries);
Result<std::vector<ValueEntry>> decode_entries(std::string_view bytes);

}  // namespace ringkv
