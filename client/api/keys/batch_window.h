// Decides how many requests of a get_many or put_many may be in flight.
//
// The window bounds both the requests and their bytes. For gets it opens gradually, because the size of an
// answer is unknown beforehand. It halves when the store answers OVERLOADED.
#pragma once

#include <algorithm>
#include <cstddef>

namespace ringkv {

class BatchWindow {
 public:
  static constexpr size_t kRequestsAtFirst = 4;
  static constexpr size_t kRequestsMax = 256;
  static constexpr size_t kBytesMax = size_t{8} << 20;

  explicit BatchWindow(size_t requests_at_first = kRequestsAtFirst) : requests_allowed_(requests_at_first) {}

  // An empty window takes a request of any size.
  bool has_room_for(size_t bytes) const {
    if (requests_ == 0) return true;
    return requests_ < requests_allowed_ && bytes_ + bytes + (requests_ + 1) * answer_bytes_ <= kBytesMax;
  }
  bool empty() const { return requests_ == 0; }
  size_t requests() const { return requests_; }

  void on_sent(size_t bytes) {
    ++requests_;
    bytes_ += bytes;
  }

  void on_answered(size_t bytes, size_t answer_bytes) {
    leave(bytes);
    requests_allowed_ = std::min(requests_allowed_ + 1, kRequestsMax);
    answer_bytes_ = std::max(answer_bytes, answer_bytes_ - answer_bytes_ / 8);
  }

  void on_overloaded(size_t bytes) {
    leave(bytes);
    requests_allowed_ = std::max<size_t>(requests_allowed_ / 2, 1);
  }

 private:
  void leave(size_t bytes) {
    --requests_;
    bytes_ -= bytes;
  }

  size_t requests_ = 0;
  size_t bytes_ = 0;
  size_t requests_allowed_;
  size_t answer_bytes_ = 0;  // expected of each answer: the largest recent one
};

}  // namespace ringkv
