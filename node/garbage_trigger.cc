#include "node/garbage_trigger.h"

#include <algorithm>
#include <chrono>

namespace ringkv {
namespace {

constexpr uint64_t kRecordOverheadBytes = 100;  // token, context, version and index entry
constexpr uint64_t kGarbageBytesMin = uint64_t{8} << 20;
constexpr uint64_t kLivePerGarbageMax = 9;
// A burst of deletes gets one rewrite, after its end.
constexpr Duration kQuietAfterDeletes = std::chrono::seconds(20);
// A store that keeps shrinking doesn't wait for the end.
constexpr Duration kShrinkingPatience = std::chrono::minutes(2);

uint64_t estimated_size(const GarbageTrigger::Live& live) {
  return live.bytes + live.keys * kRecordOverheadBytes;
}

}  // namespace

// The files of a healthy store can be larger than its data, but not twice as large.
GarbageTrigger::GarbageTrigger(const Live& live, uint64_t stored_bytes)
    : size_(estimated_size(live)), peak_(size_), gone_(stored_bytes - std::min(stored_bytes, 2 * size_)) {}

// A store whose writes and deletes are steady and in balance is never due. The engine keeps up with that.
bool GarbageTrigger::is_due(const Live& live, Time now) {
  const uint64_t size = estimated_size(live);
  if (size < size_ || !shrank_at_) shrank_at_ = now;
  gone_ += size_ - std::min(size_, size);
  size_ = size;
  peak_ = std::max(peak_, size);

  const uint64_t enough = std::max(kGarbageBytesMin, size / kLivePerGarbageMax);
  if (peak_ - size < enough) {
    below_peak_since_.reset();
  } else if (!below_peak_since_) {
    below_peak_since_ = now;
  }
  return (gone_ >= enough && now >= *shrank_at_ + kQuietAfterDeletes) ||
         (below_peak_since_ && now >= *below_peak_since_ + kShrinkingPatience);
}

void GarbageTrigger::on_rewrite(const Live& live) { *this = GarbageTrigger(live, 0); }

}  // namespace ringkv
