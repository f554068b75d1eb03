// Which partitions this node has in whole. An owner is whole for a partition when it has finished a round
// from at least N - w + 1 other owners since its data there was new, wiped, damaged or restored from an old
// copy: so many that every acknowledged write is held by one of them (w: the smallest default of any bucket).
// They must be whole themselves, unless they are all others that there are (as with three copies).
// They must also include the site count of the node's own site, or all its other owners (site_counts.h).
// Until then it takes writes and doesn't count for reads. A plain restart changes nothing.
//
// Decides; what it decides is put on disk by its caller. Loop thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/outbox.h"
#include "replication/ring/ring.h"
#include "ringkv/status.h"
#include "storage/merkle/leaf_journal.h"

namespace ringkv {

class Wholeness {
 public:
  explicit Wholeness(uint32_t partitions);

  // As record() made it; "": whole everywhere. CORRUPTION when it is damaged.
  Status load(std::string_view bytes);
  std::string encode() const;

  bool is_whole(Partition partition) const { return !incomplete_[partition]; }
  uint32_t incomplete() const { return incomplete_count_; }
  std::vector<Partition> incomplete_partitions() const;  // in order

  // A round compares what is staged, but reads see only what is committed. A partition that becomes whole
  // from now on can therefore be read only after the commit of this batch.
  void set_last_staged(BatchNumber batch) { last_staged_ = batch; }
  BatchNumber readable_after(Partition partition) const { return readable_after_[partition]; }
  bool is_all_readable(BatchNumber committed) const;
  std::vector<Partition> unreadable_partitions(BatchNumber committed) const;  // in order

  void lose(Partition partition);
  void make_whole(Partition partition);
  void lose_all();
  // What the node doesn't own it needn't have.
  void forget_foreign(const Ring& ring, NodeId self);

  // A round from `source` has ended and covers these partitions; it counts for those that gets ask the source
  // for. True when one became whole by it.
  bool on_round(const std::vector<Partition>& partitions, NodeId source, const Ring& ring,
                const std::set<Partition>& incomplete_there = {}, SiteNumber own_site = kNoSite);
  // Rounds from it, or into this node, that were counted don't count any more: it has another life, or lost
  // data.
  void forget_rounds_from(NodeId source);
  void forget_rounds() { rounds_.clear(); }

  // To be put on disk: what changed since the last call.
  std::optional<MetaRecord> take_record();

 private:
  std::vector<bool> incomplete_;
  uint32_t incomplete_count_ = 0;
  BatchNumber last_staged_ = 0;
  std::vector<BatchNumber> readable_after_;
  BatchNumber all_readable_after_ = 0;
  std::map<Partition, std::map<NodeId, bool>> rounds_;  // of incomplete ones: from whom, and was he whole
  bool changed_ = false;
};

}  // namespace ringkv
