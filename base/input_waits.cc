#include "base/input_waits.h"

#include <algorithm>

namespace ringkv {

void InputWaits::on_stall(const Stall& stall) {
  if (stall.unread_bytes == 0) return on_socket_empty();
  for (Mark& mark : marks_) {
    if (mark.end <= read_) continue;
    mark.wait += stall.length;
    mark.last_byte_wait += stall.length;
  }
  const uint64_t end = read_ + stall.unread_bytes;
  if (!marks_.empty() && marks_.back().end >= end) return;
  const uint64_t start = marks_.empty() ? read_ : std::max(read_, marks_.back().end);
  marks_.push_back({start, end, stall.length, std::min(stall.last_byte_wait, stall.length)});
  if (marks_.size() <= kMarksMax) return;
  marks_[1].start = marks_[0].start;
  marks_[1].wait = std::max(marks_[0].wait, marks_[1].wait);
  marks_.erase(marks_.begin());
}

void InputWaits::on_socket_empty() {
  for (Mark& mark : marks_) mark.end = std::min(mark.end, read_);
}

void InputWaits::keep_last(size_t bytes) {
  std::erase_if(marks_, [&](const Mark& mark) { return mark.end + bytes <= read_; });
}

Duration InputWaits::wait_of(size_t bytes_behind) const {
  const uint64_t byte = read_ - bytes_behind;
  for (const Mark& mark : marks_) {
    if (mark.start < byte && byte <= mark.end) return byte == mark.end ? mark.last_byte_wait : mark.wait;
  }
  return {};
}

}  // namespace ringkv
