// The events that a node passes to every protocol core of its data plane. A core overrides those that concern
// it. The class Life (node/data_plane/life.h) lists the cores once, and calls them in that order.
//
// A core receives a message by declaring on([NodeId from,] Body, Moment, MessageOutbox&).
#pragma once

#include <optional>
#include <span>

#include "base/ring/cluster_view.h"
#include "base/time.h"
#include "replication/protocol/messages.h"
#include "replication/ring/ring.h"
#include "ringkv/status.h"

namespace ringkv {

class ProtocolCore {
 public:
  virtual ~ProtocolCore() = default;

  virtual void tick(Moment moment, MessageOutbox& outbox) = 0;
  // Before this time, tick() has only periodic work. See LoopHandler.
  virtual Time tick_due_at() const { return Time::max(); }

  // The ring stays valid until the next call.
  virtual void set_ring(const Ring&, Moment, MessageOutbox&) {}
  virtual void set_view(const ClusterView&, Moment, MessageOutbox&) {}
  // Messages to or from the node may have been lost.
  virtual void on_link_restored(NodeId, Moment, MessageOutbox&) {}
  // The node has restarted.
  virtual void on_boot(NodeId, Moment, MessageOutbox&) {}
  // Answers all requests that are under way, because this node can't finish them.
  virtual void fail_all(const Status& /*why*/, Time /*now*/, MessageOutbox&) {}
};

// A replica's committed record of a key.
struct OwnCopy {
  Record record;
  Mark mark;  // as in ReplicaGetReply
  size_t stored_bytes = 0;
};

// The coordinator calls its own node's replica through this interface. The replica does no I/O. It answers
// with PutStamped and StampPutAck, which come later if the key must be read first.
class OwnReplica {
 public:
  virtual ~OwnReplica() = default;

  virtual void on(StampPut&& put, Moment moment, MessageOutbox& outbox) = 0;
  virtual void on(StampRun&& run, Moment moment, MessageOutbox& outbox) = 0;
  // Returns nothing if a ReplicaGet would fail, or would wait for the disk or a commit. A read that is part
  // of a step (Replica::begin_step) counts for it, and returns nothing once the step is full.
  virtual std::optional<OwnCopy> read_at_once(const Place& place, bool is_part_of_step) = 0;
  // These two load what the store has in memory into the processor's cache.
  virtual void prefetch_for_write(const Place& place) const = 0;
  virtual void prefetch_for_reads(std::span<const Place> places) const = 0;
  virtual bool is_complete(Partition partition) const = 0;
  // Returns an error with the reason kCannotPropose if another owner must stamp the partition's runs.
  virtual Status check_stamps_runs(Partition partition) const = 0;
};

}  // namespace ringkv
