// Membership uses the data plane only through this interface. The data plane persists membership's records,
// adopts rings, receives what membership has learned, and reports a summary. Life implements it. Membership
// sees no store, hint or replica message.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>

#include "base/outbox.h"
#include "base/ring/cluster_view.h"
#include "base/ring/peer_state.h"
#include "gossip/messages.h"
#include "replication/convergence/boot_closing.h"
#include "replication/convergence/boot_retirement.h"
#include "replication/convergence/transfer_pace.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class DataPlane {
 public:
  virtual ~DataPlane() = default;

  // ---- Persisting. These records are synced in the same batches as the data.

  // Calls `then` once the record is on disk.
  virtual void record(const MetaRecord& record, std::function<void()> then) = 0;
  // Stores the outbox's records and sends its messages. A message behind a record waits for that record.
  virtual void perform(GossipOutbox& outbox) = 0;

  // ---- The ring

  virtual const RingView& ring_view() const = 0;
  virtual const Ring& ring() const = 0;
  // The ring takes effect at once. It is on disk before any message that relies on it leaves.
  virtual void adopt_ring(RingDescription ring, std::function<void()> on_disk) = 0;

  // ---- What membership has learned

  virtual void set_view(const ClusterView& view) = 0;
  // Messages to or from the node may have been lost.
  virtual void on_link_restored(NodeId node) = 0;
  // The node has restarted.
  virtual void on_boot(NodeId node) = 0;
  // Sets the latest boots of all members, as far as the members agree on them.
  virtual void set_boots(BootClosing::Boots boots) = 0;
  virtual void retire_boots_alone() = 0;  // See BootRetirement::retire_alone.
  // Sets the offset between this machine's clock and the cluster's time.
  virtual void set_clock(int64_t correction_micros, Duration doubt, bool is_confirmed) = 0;
  // Called once a second with what the operator and the other members say about the pace of transfers.
  virtual void pace_transfers(TransferPace::Second second) = 0;
  // Takes the result of backlog_of_cluster(), at least once a second.
  virtual void set_cluster_backlog(uint32_t percent) = 0;
  // Holds the tasks that can wait until this time of the cluster.
  virtual void pause_tasks(WallMicros until) = 0;
  // Call this if the data directory turns out to be an older copy. No partition serves reads until it has
  // caught up.
  virtual void lose_all() = 0;

  // ---- Reporting

  // Returns this node's gossip state with only the figures about its data filled in.
  virtual PeerState summary() const = 0;
  virtual Fitness disk_fitness() const = 0;
  virtual uint32_t own_backlog() const = 0;  // of compaction, in percent
  // Returns whether a request that was forwarded to the node is still unanswered.
  virtual bool has_forwarded_to(NodeId node) const = 0;
  virtual const BootRetirement& retirement() const = 0;
  // Returns true if this node may have lost votes of a consistent bucket, and waits for a ring that names its
  // boot. It can catch up only after that.
  virtual bool awaits_new_epoch() const = 0;
};

}  // namespace ringkv
