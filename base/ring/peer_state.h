// What a node says of itself and gossip carries to all: versioned by that node alone, so the newer of two is
// simply the one to keep. Opinions about others (up, suspect, down) aren't here.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/environment/transport.h"
#include "base/ids.h"
#include "base/ring/backup_times.h"
#include "base/time.h"

namespace ringkv {

inline constexpr size_t kAddressBytesMax = 320;  // a host's name has at most 253
inline constexpr size_t kGivenUpMax = 500;       // members that one node names: any minority
inline constexpr size_t kReleaseBytesMax = 64;
inline constexpr size_t kHintWaitsMax = 16;  // a node reports only its longest ones
inline constexpr size_t kReleasedBootsMax = 16;

// A member that is not fit asks the others to have their writes stamped elsewhere (gossip/fitness.h). The
// numbers are sent to other nodes.
enum class Fitness : uint8_t {
  kFit = 0,
  kStarting = 1,
  kStopping = 2,
  kDiskSlow = 3,
  kDiskHangs = 4,
  kDiskFull = 5
};

constexpr bool has_stalled_disk(Fitness fitness) {
  return fitness == Fitness::kDiskSlow || fitness == Fitness::kDiskHangs;
}

// Health and the log report a backlog of compaction from here on.
inline constexpr uint32_t kNotableBacklogPercent = 20;

// A volume that compaction keeps busy has slow syncs too, and is not broken.
constexpr bool is_only_busy(Fitness fitness, uint32_t backlog_percent) {
  return fitness == Fitness::kDiskSlow && backlog_percent >= kNotableBacklogPercent;
}

// How long a node has held hints for another one.
struct HintWait {
  NodeId intended;
  uint64_t waiting_ms = 0;

  friend bool operator==(const HintWait&, const HintWait&) = default;
};

// The labels that a node was started with, where it keeps the ring's instead (Options::keep_labels). An empty
// or zero field means that there is no difference.
struct UnusedLabels {
  std::string rack = {};
  std::string host = {};
  double weight = 0;

  friend bool operator==(const UnusedLabels&, const UnusedLabels&) = default;
};

struct PeerState {
  NodeId node;
  Boot boot;
  uint64_t generation = 0;  // of the node: one more at every start
  uint64_t version = 0;     // within the generation: one more at every change
  Address peer_address;     // as advertised
  Address client_address;   // empty: it serves no clients of other processes
  uint64_t epoch = 0;       // of the ring that it has adopted and synced
  WallMicros wall = 0;      // its wall clock when it wrote this
  uint64_t keys = 0;
  uint64_t bytes = 0;
  uint64_t hints = 0;  // that it keeps for others
  uint64_t hint_bytes = 0;
  uint64_t lag_ms = 0;                 // how long it has lacked a write that anti-entropy has found
  uint32_t incomplete_partitions = 0;  // that it has yet to refill
  // For the closing of ended lives (docs/internals/versions.md): a digest of the latest boots that it
  // has met of every member; and the digest for which it has found that all members agree, and that it keeps
  // no hint with a dot of any other life. 0: none yet.
  uint64_t boots_met = 0;
  uint64_t boots_without_hints = 0;
  uint64_t ready_epoch = 0;  // of the begun change of the ring for which it has taken over what it is to own
  // Partitions that it doesn't own any more and of which it has data still; of those, how many their owners
  // have yet to pull from it.
  uint32_t former_partitions = 0;
  uint32_t former_untaken = 0;
  // While the ring changes: partitions that it takes over, and those of them that it has.
  uint32_t takeover_partitions = 0;
  uint32_t takeover_ready = 0;
  // Bytes a second (replication/convergence/transfer_pace.h): what it bears that anybody takes in, 0: nothing
  // is known; what it has taken in in the last second, with the cost of its tasks.
  uint64_t bears = 0;
  uint64_t taken_in = 0;
  // The latest limit that an operator has set of which it knows, for all members; 0: none.
  uint64_t transfer_limit = 0;
  WallMicros transfer_limit_set_at = 0;
  // Members that it hasn't reached for its own auto_remove_after (replication/topology/absences.h), in order
  // of id.
  std::vector<NodeId> given_up;
  bool forgetful = false;  // its vote counts only together with all others (gossip/older_copy.h)
  // The version of its program.
  std::string release = {};
  std::vector<HintWait> hint_waits = {};
  BackupTimes backups = {};  // the latest that it has heard of
  // The digest of the highest mark in its stored list of retired boots, or 0. The flag says that the stored
  // floors of all its partitions have that mark.
  uint64_t retired_head = 0;
  bool closed_retired_head = false;
  UnusedLabels unused_labels = {};  // Only warnings depend on it.
  uint64_t synced_batch = 0;        // See gossip/sync_progress.h.
  Fitness fitness = Fitness::kFit;
  std::vector<Boot> released_boots = {};  // These are stopping, and this node awaits no answer from them.
  Address resp_address = {};              // The advertised Redis port. It is empty unless the node is ready.
  // The latest pause of tasks that it has heard of. `kvctl tasks resume` sets one that ends at 0.
  WallMicros tasks_paused_until = 0;
  WallMicros tasks_pause_set_at = 0;
  bool is_idle = false;          // It has had no clients lately (node/data_plane/idleness.h).
  uint32_t backlog_percent = 0;  // of its compaction, as in EngineLoad
  // It has writes under way of keys whose reads have been switched to other owners.
  bool writes_former_keys = false;

  std::pair<uint64_t, uint64_t> age() const { return {generation, version}; }
  // This state was made from the node's join request, and no member has reported a start of it since.
  bool has_never_started() const { return boot && generation == 0; }

  friend bool operator==(const PeerState&, const PeerState&) = default;
};

}  // namespace ringkv
