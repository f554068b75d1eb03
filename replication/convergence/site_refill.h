// Decides when an owner that lacks a partition may pull it from another site, so that the data crosses the
// long link once (docs/internals/anti-entropy.md).
//
// An owner *has the data* of a partition if it is complete, or has finished a round with an owner that had
// the data. An owner without the data waits for its *neighbours*, which are the partition's other owners in
// its site. It pulls from a neighbour that has the data. If none has, the first owner pulls from another
// site. A neighbour that can't be reached or makes no progress is passed over.
//
// This class only decides the order of rounds. No rule that counts finished rounds relies on it. It does no
// I/O and reads no clock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/protocol/ring_view.h"
#include "replication/replica/wholeness.h"

namespace ringkv {

// Returns the partitions whose data the sender lacks, in order.
std::vector<Partition> partitions_without_data(const RoundDigests& digests);

class SiteRefill {
 public:
  static constexpr Duration kPollPause = std::chrono::milliseconds(250);
  // A neighbour is passed over after this many polls without progress, which take 30 s.
  static constexpr uint32_t kQuietPollsMax = 120;

  // Both arguments must outlive this object.
  SiteRefill(const RingView& view, const Wholeness& wholeness) : view_(view), wholeness_(wholeness) {}

  // Call this when the ring has changed, or this node has lost data.
  void begin_again();

  // ---- This node

  // The next two events must come from a source that has the partition's data.
  void on_record_stored(Partition partition);
  void on_round(Partition partition);
  // Always returns false in a ring with one site.
  bool lacks_data(Partition partition) const;
  // Fills in `filled` and `fill_progress`. `incomplete` must be set.
  void report(RoundDigests& digests) const;

  // ---- Its neighbours

  void on_report(NodeId from, const RoundDigests& digests);
  void on_boot(NodeId node);
  // Returns the neighbours that were waited for since the last call. The caller asks each for a report.
  std::vector<NodeId> poll();
  // Returns the partitions whose data the neighbour has and this node lacks, in order.
  std::vector<Partition> to_pull_from(NodeId neighbour) const;

  // Returns true if a round with an owner in another site must wait. Without `waits_for_first`, it waits only
  // for a neighbour that may have the data already.
  bool must_wait(Partition partition, bool waits_for_first);

 private:
  struct Neighbour {
    std::optional<std::vector<Partition>> without_data;  // as last reported, in order
    uint64_t progress = 0;
    uint32_t quiet_polls = 0;

    bool is_passed_over() const { return quiet_polls >= kQuietPollsMax; }
    bool is_known_to_lack(Partition partition) const;
  };

  bool has_several_sites() const { return view_.ring().sites().size() > 1; }

  const RingView& view_;
  const Wholeness& wholeness_;
  std::set<Partition> filled_;  // partitions whose data has arrived since the last ring change
  uint64_t progress_ = 0;
  uint64_t progress_at_poll_ = 0;
  std::map<NodeId, Neighbour> neighbours_;
  std::set<NodeId> awaited_;
};

}  // namespace ringkv
