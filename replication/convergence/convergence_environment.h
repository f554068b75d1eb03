// What all that converges in the background shares: the ring as seen from here, the stores, what is counted,
// numbers for what is under way.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "replication/convergence/hints_first.h"
#include "replication/convergence/missing_writes.h"
#include "replication/convergence/site_refill.h"
#include "replication/convergence/takeover.h"
#include "replication/convergence/transfer_pace.h"
#include "replication/protocol/arrival.h"
#include "replication/protocol/messages.h"
#include "replication/protocol/request_numbers.h"
#include "replication/protocol/ring_view.h"
#include "replication/replica/bucket_limits.h"
#include "replication/replica/wholeness.h"
#include "storage/hint_store.h"
#include "storage/large_leaves.h"
#include "storage/record_store.h"

namespace ringkv {

struct ConvergenceSettings {
  NodeId self;
  Boot boot;
  Duration round_interval = std::chrono::seconds(10);  // a pair, jittered; zero: only when asked to
  uint64_t hint_budget_bytes = uint64_t{256} << 20;    // for each intended node; zero: no hints are kept
  Duration drop_grace = std::chrono::minutes(10);      // data of former partitions are kept so long at least
  TokenFunction token = &token_of;
  LeafLimits leaf_limits = {};
  bool is_first_boot = true;  // of its data directory
  // It is called after each round that helps to fill a partition (replication/consistent/promises.h).
  std::function<void(Partition)> raise_fence = {};
  // It is called when a pull of all that is shared with the source has ended well.
  std::function<void(NodeId source, Time began)> on_round_completed = {};
  const BucketSizes* bucket_sizes = nullptr;                  // for the TransferReport
  const GroupsByLeaf* group_names = nullptr;                  // for the TransferReport
  std::function<void(TransferReport&)> complete_report = {};  // It adds the work of other cores.
};

// Counters since the start of this life; `stats` shows them by these names.
struct ConvergenceStatistics {
  uint64_t hints_stored = 0;      // or merged into one that was there
  uint64_t hints_refused = 0;     // budget or disk: never acknowledged
  uint64_t hints_overflown = 0;   // of those: earlier ones had filled the budget
  uint64_t hints_delivered = 0;   // acknowledged by the intended node, and removed
  uint64_t hints_cancelled = 0;   // the intended node had acknowledged the write after all
  uint64_t hints_redirected = 0;  // to the present owners, since the intended node owns the key no longer
  uint64_t rounds = 0;            // pulls from one node that have ended
  uint64_t rounds_equal = 0;      // of those: at the first message
  uint64_t rounds_failed = 0;
  uint64_t differences = 0;  // keys of which a source had something that was lacking here
  uint64_t keys_received = 0;
  uint64_t bytes_received = 0;
  uint64_t keys_sent = 0;
  uint64_t bytes_sent = 0;
  uint64_t leaves_opened = 0;
  uint64_t windows = 0;
  uint64_t windows_equal = 0;
  uint64_t tombstones_erased = 0;
  uint64_t expired_erased = 0;
  uint64_t entries_deferred = 0;  // The sweeper has moved them to the waiting list.
  uint64_t entries_replaced = 0;  // They were stale, or not in their queue.
  uint64_t leaves_compacted = 0;
  uint64_t lives_closed = 0;
};

struct ConvergenceEnvironment {
  ConvergenceEnvironment(const ConvergenceSettings& settings, const Ring& ring, RecordStore& store,
                         HintStore& hints, Wholeness& wholeness)
      : settings(settings),
        view(settings.self, ring, settings.token),
        store(store),
        hints(hints),
        wholeness(wholeness),
        numbers(Boot{~settings.boot.value}) {}

  RequestNumber next_number() { return numbers.next(AskingCore::kConvergence); }

  // A round from the source has ended and covers these partitions. `incomplete`: of those the source isn't
  // whole.
  void on_round(const std::vector<Partition>& partitions, NodeId source,
                const std::set<Partition>& incomplete);

  // Equal data aren't enough of a round: this node must learn all that the source claims there. Who has let
  // go what was deleted looks as empty as a disk that was wiped, and what it knows of that is in its floor
  // alone.
  bool needs_claims(Partition partition) const {
    return store.floors().is_limited(partition) || !wholeness.is_whole(partition) ||
           takeover.is_pending(partition);
  }

  // True while the ring changes or this node has incomplete partitions. No pull waits for hints then.
  bool lacks_data() const { return view.ring().description().change || wholeness.incomplete() > 0; }

  // This node may have forgotten votes that a proposer still counts. A new epoch ends that proposer's round,
  // so no anti-entropy round counts until this boot has had one chosen.
  bool awaits_new_epoch() const;

  // To the door that it came through, or to the node that has forwarded it.
  void answer(const Requester& requester, ClientReply reply, MessageOutbox& outbox) const;

  const ConvergenceSettings settings;
  RingView view;
  RecordStore& store;
  HintStore& hints;
  Wholeness& wholeness;
  Takeover takeover;
  SiteRefill refill{view, wholeness};
  HintsFirst hints_first{view, hints};
  MissingWrites missing;
  TransferPace pace;
  std::set<Partition> former;  // not owned any more, and some of it lies here still (former_ranges.h)
  uint64_t drops = 0;          // of those, so far: what is being read of one is void
  // Partitions where something deleted waits for dots of a member that doesn't own them (any more), and up to
  // where: it can say that nothing of its lives is lacking.
  std::map<NodeId, std::map<Partition, VersionVector>> unvouched;
  RequestNumbers numbers;
  ConvergenceStatistics statistics;
  bool may_have_lost_votes = !settings.is_first_boot;  // It is cleared once no partition is incomplete.
  bool has_renewed_ring = false;
  bool floors_raised = false;  // since the sweeper last looked
  std::string puts_refused;    // the disk is nearly full: no hints for others, no transfers into this node
};

}  // namespace ringkv
