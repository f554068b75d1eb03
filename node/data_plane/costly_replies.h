// Takes the replies that may complete the get of a large record out of the order of their connection.
//
// The last reply to a get sets off all work on the value, even if it is only a digest. A pipeline has many
// gets under way, and the replies for other clients would wait behind all of theirs. Any reply may be late,
// so the order doesn't matter to the coordinator.
//
// All calls happen on the loop thread.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <string_view>
#include <utility>

#include "replication/protocol/messages.h"

namespace ringkv {

class CostlyReplies {
 public:
  static constexpr size_t kLargeBytes = size_t{16} << 10;
  static constexpr size_t kHeldBytesMax = size_t{32} << 20;

  // The node's own replica bounds its replies itself, but they show which gets are large.
  void note(const ReplicaGetReply& reply) {
    if (bytes_of(reply) >= kLargeBytes) slot_of(reply) = reply.request;
  }
  // Returns true if it has taken another node's reply.
  bool hold(ReplicaGetReply& reply) {
    note(reply);
    if (slot_of(reply) != reply.request || held_bytes_ >= kHeldBytesMax) return false;
    held_bytes_ += bytes_of(reply);
    held_.push_back(std::move(reply));
    return true;
  }

  bool empty() const { return held_.empty(); }
  // Returns the oldest reply. There must be one.
  ReplicaGetReply take() {
    ReplicaGetReply reply = std::move(held_.front());
    held_.pop_front();
    held_bytes_ -= bytes_of(reply);
    return reply;
  }

 private:
  // This number is prime, because request numbers may grow in steps.
  static constexpr size_t kSlots = 1021;

  static size_t bytes_of(const ReplicaGetReply& reply) {
    size_t bytes = sizeof reply;
    for (const Version& version : reply.record.versions) bytes += std::string_view(version.value).size();
    return bytes;
  }
  RequestNumber& slot_of(const ReplicaGetReply& reply) { return large_gets_[reply.request % kSlots]; }

  std::array<RequestNumber, kSlots> large_gets_{};  // A later get may push one out.
  std::deque<ReplicaGetReply> held_;
  size_t held_bytes_ = 0;
};

}  // namespace ringkv
