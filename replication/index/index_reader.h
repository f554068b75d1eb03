// Answers a coordinator's question for this member's entries of an index.
//
// This core does no I/O. All calls happen on the loop thread.
#pragma once

#include <memory>
#include <vector>

#include "replication/index/index_check.h"
#include "replication/protocol/core.h"
#include "replication/protocol/ring_view.h"
#include "replication/replica/wholeness.h"

namespace ringkv {

class IndexReader final : public ProtocolCore {
 public:
  IndexReader(const RingView& view, const RecordStore& store, const Wholeness& wholeness,
              const IndexCheck& check)
      : view_(view), store_(store), wholeness_(wholeness), check_(check) {}

  void on(NodeId from, IndexRead read, Moment moment, MessageOutbox& outbox);

  void tick(Moment /*moment*/, MessageOutbox& /*outbox*/) override {}
  void set_ring(const Ring& /*ring*/, Moment /*moment*/, MessageOutbox& /*outbox*/) override {
    served_ = nullptr;
  }

 private:
  struct Slice;

  static Status read_slice(Engine& engine, Slice& slice);
  Status check_may_answer(uint64_t index);
  void on_slice(NodeId to, Slice& slice, Status status, Time now, MessageOutbox& outbox);

  const RingView& view_;
  const RecordStore& store_;
  const Wholeness& wholeness_;
  const IndexCheck& check_;
  // It says for each partition whether gets ask this member. It is made when a ring first needs it.
  std::shared_ptr<const std::vector<bool>> served_;
  size_t reads_ = 0;  // under way
  Time may_compact_at_;
};

}  // namespace ringkv
