// Recognizes a data directory that was restored from a snapshot of its running disk.
//
// Such a copy knows its last boot, but lacks that boot's later writes. So each node gossips the number of its
// last synced batch that held records or votes. The members store that number, and tell it to the node when
// it greets them. A node whose log of that boot ends earlier is an older copy (older_copy.h). A crash or a
// power cut never looks like that, because a number is announced only after its sync.
//
// This is a core without I/O. All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/outbox.h"
#include "base/ring/ring_description.h"
#include "gossip/greeting.h"
#include "ringkv/status.h"

namespace ringkv {

inline constexpr std::string_view kSyncProgressKey = "sync progress";

class SyncProgress {
 public:
  static constexpr size_t kBootsOfMemberMax = 4;

  explicit SyncProgress(NodeId self) : self_(self) {}

  // Takes the value of a record of take_record(), or "". Returns CORRUPTION if it is damaged.
  Status load(std::string_view bytes);

  // Call at a start, with this directory's earlier boots (latest last) and the last batch in its log.
  void close_own_boots(const std::vector<Boot>& boots, uint64_t last_batch);
  // Returns the boots of this node that have come further than its directory.
  std::vector<Boot> cut_short(const std::vector<SyncedBatch>& known_elsewhere) const;

  void on_heard(NodeId member, SyncedBatch synced);
  std::vector<SyncedBatch> known_of(NodeId member) const;
  // Forgets the nodes that the ring doesn't name.
  void keep_members(const RingDescription& ring);

  // Returns the record to store, if anything has changed since the last call.
  std::optional<MetaRecord> take_record();

 private:
  NodeId self_;
  // The latest boot comes last. This node's own entry says where its directory's log of each boot ends.
  std::map<NodeId, std::vector<SyncedBatch>> nodes_;
  bool changed_ = false;
};

}  // namespace ringkv
