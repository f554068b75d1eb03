// Splits a key that is written too often for its owners into the keys KEY#0 … KEY#S-1, which lie all over the
// ring. A write goes to one of these parts. A read gets all S parts and merges them (docs/hot-keys.md).
//
//   ringkv::SplitKey likes(store, "likes:video-7", 16);
//   likes.increment();
//   Result<int64_t> total = likes.sum();
//
// Use one key as a counter, as a set or as a value, and don't mix these. A read is not a snapshot, and it
// fails if any part can't be read. Any thread may call a SplitKey. The store must outlive it.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

inline constexpr uint32_t kSplitPartsMax = 1024;

struct SplitOptions {
  std::string bucket = {};
  uint32_t r = 0;  // as in GetOptions
  uint32_t w = 0;  // this and the next one are as in PutOptions
  std::optional<Durability> durability = {};
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // for each part
  std::optional<Scope> scope = {};
};

class SplitKey {
 public:
  // Unless `parts` is 1 to kSplitPartsMax, every call fails with INVALID_ARGUMENT.
  SplitKey(Store& store, std::string key, uint32_t parts, SplitOptions options = {});

  // ---- A counter

  Status increment(int64_t amount = 1);
  // INVALID_ARGUMENT if a part is no integer, or if the sum doesn't fit into 64 bits.
  Result<int64_t> sum();

  // ---- A set

  Status add_member(std::string_view member);
  // Writes to every part, because the member may have been added with another number of parts.
  Status remove_member(std::string_view member);
  // The union of the parts, in order.
  Result<std::vector<std::string>> members();

  // ---- A value. It is stored behind the time of this machine's clock, which takes 17 bytes.

  Status put(std::string_view value);
  // The value with the latest time. Nothing if there is none.
  Result<std::optional<std::string>> newest();

  // Deletes all parts. After a failure some may be left, and the call can be repeated.
  Status remove();

  // For callers that write by themselves, for example with callbacks. The parts take turns.
  std::string next_part();
  std::vector<std::string> all_parts() const;

 private:
  Status check_parts() const;
  std::string part(uint64_t number) const;
  PutOptions put_options() const;
  Status update(const std::string& part, const Operation& operation);
  Result<std::vector<GetResult>> read_all(ValueType type);

  Store& store_;
  const std::string key_;
  const uint32_t parts_;
  const SplitOptions options_;
  std::atomic<uint64_t> turn_;
  std::atomic<uint64_t> last_time_us_ = 0;
};

}  // namespace ringkv
#pragma GCC visibility pop
