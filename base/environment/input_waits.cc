#include "base/environment/input_waits.h"

#include <algorithm>

namespace ringkv {

void InputWaits::on_stall(const Stall& stall) {
  if (stall.unread_bytes == 0) return on_socket_empty();
  for (Mark& mark : marks_) {
    if (mark.end <= read_) continue;
    mark.wait += stall.length;
    mark.last_byte_wait += stall.length;
  }
  if (backlog_ && stall.ended_at - stall.length >= backlog_->until) backlog_.reset();
  // The bytes that have reached the socket since an earlier stall may have waited for that one too.
  const Duration earlier = backlog_ ? backlog_->wait : Duration();
  mark_up_to(read_ + stall.unread_bytes, earlier + stall.length,
             earlier + std::min(stall.last_byte_wait, stall.length));
  if (stall.may_be_full && stall.length >= earlier)
    backlog_ = Backlog{stall.length, stall.ended_at + kBacklogArrivesWithin, stall.ended_at};
}

void InputWaits::on_read(size_t bytes, Time now) {
  if (backlog_ && bytes > 0) read_backlog(bytes, now);
  read_ += bytes;
}

// A sender with a backlog sends full segments, and the remainder follows them at once.
void InputWaits::read_backlog(size_t bytes, Time now) {
  constexpr size_t kFullSegmentBytesMin = 512;
  constexpr Duration kRemainderFollowsWithin = std::chrono::milliseconds(20);
  const bool has_caught_up = backlog_->socket_was_empty && bytes < kFullSegmentBytesMin;
  const bool is_new =
      now >= backlog_->until || (has_caught_up && now >= backlog_->last_read_at + kRemainderFollowsWithin);
  if (!is_new) mark_up_to(read_ + bytes, backlog_->wait, backlog_->wait);
  backlog_->last_read_at = now;
  backlog_->socket_was_empty = false;
  if (is_new || has_caught_up) backlog_.reset();
}

void InputWaits::mark_up_to(uint64_t end, Duration wait, Duration last_byte_wait) {
  if (marked_end() >= end) return;
  marks_.push_back({std::max(read_, marked_end()), end, wait, last_byte_wait});
  if (marks_.size() <= kMarksMax) return;
  marks_[1].start = marks_[0].start;
  marks_[1].wait = std::max(marks_[0].wait, marks_[1].wait);
  marks_.erase(marks_.begin());
}

void InputWaits::on_socket_empty() {
  for (Mark& mark : marks_) mark.end = std::min(mark.end, read_);
  if (backlog_) backlog_->socket_was_empty = true;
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
