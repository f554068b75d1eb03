// Answers an owner's part of a count from the bucket map (docs/internals/counts.md). The answer leaves out
// each partition whose count is not certain, and the coordinator scans those.
//
// A core: no I/O, no clock of its own. Loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/replica/wholeness.h"
#include "storage/record_store.h"

namespace ringkv {

class ReplicaCounts {
 public:
  // The store and `wholeness` outlive this object.
  ReplicaCounts(NodeId self, RecordStore& store, const Wholeness& wholeness)
      : self_(self), store_(store), wholeness_(wholeness) {}

  // A bucket with expiring keys needs a ReadSlice, which gets this ticket.
  void on_request(NodeId from, const ReplicaScan& scan, uint64_t ticket, MessageOutbox& outbox);
  // Returns false if the read is not one of this object's.
  bool on_read(const SliceRead& read, MessageOutbox& outbox);

 private:
  static constexpr size_t kWaitingMax = 256;

  struct Answer {
    NodeId to;
    RequestNumber request = 0;
    std::vector<PartitionCount> counts;
  };

  void send(Answer answer, const ExpiredKeys& expired, MessageOutbox& outbox) const;

  const NodeId self_;
  RecordStore& store_;
  const Wholeness& wholeness_;
  std::unordered_map<uint64_t, Answer> waiting_;  // by ticket
};

}  // namespace ringkv
