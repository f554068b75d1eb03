// Keeps track of the batches of retired boots that one connection has carried. A peer must have a batch
// before it gets a message with that batch's mark.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "replication/protocol/messages.h"

namespace ringkv {

class RetiredFeed {
 public:
  // `peer_head` is the head of the peer's list of retired boots, from its welcome on this connection.
  explicit RetiredFeed(uint64_t peer_head = 0) : peer_head_(peer_head) {}

  // Returns the next batches that the peer may lack, and counts them as sent.
  std::optional<RetiredBatches> next(const RetiredBoots& retired) {
    RetiredBatches message;
    for (; passed_ < retired.size() && message.batches.size() < RetiredBatches::kBatchesMax; ++passed_) {
      if (!retired.is_under_head(passed_, peer_head_)) message.batches.push_back(retired.batch(passed_));
    }
    return message.batches.empty() ? std::nullopt : std::optional(std::move(message));
  }

 private:
  uint64_t peer_head_;
  size_t passed_ = 0;
};

}  // namespace ringkv
