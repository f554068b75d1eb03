// Lines up the replies of one round of a scan by key. It decodes the copies of a key only where the owners
// differ, because only those must be merged.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/protocol/ring_view.h"
#include "storage/scan_bounds.h"

namespace ringkv {

struct ScanCopy {
  NodeId node;
  Record record;
  Hash128 hash;
  bool is_from_get = false;
  bool stands_for_all = false;  // Every owner that was asked has this hash.
};

// The views point into the replies.
struct ScanRow {
  std::string_view storage_key;
  // If all owners that were asked have the same hash, these are the first one and its encoded record.
  NodeId first_owner;
  std::string_view agreed;
  std::vector<ScanCopy> copies;  // only if they differ
};

class ScanRows {
 public:
  using OwnersAsked = std::function<size_t(Partition partition)>;

  // All arguments outlive this object. `retired` may be null.
  ScanRows(const RingView& view, const ScanBounds& bounds, const RetiredBoots* retired)
      : view_(view), bounds_(bounds), retired_(retired) {}

  // Takes the entries up to `horizon`, or all if that is empty. They must be in the scan's order.
  void add(const ReplicaScanReply& reply, std::string_view horizon);
  // Returns the rows in the scan's order.
  Result<std::vector<ScanRow>> line_up(const OwnersAsked& owners_asked) const;
  // Returns the copies of a row, or one that stands for all.
  Result<std::vector<ScanCopy>> copies_of(ScanRow row) const;

 private:
  struct Found {
    std::string_view storage_key;
    std::string_view record;
    NodeId node;
  };

  Result<ScanCopy> decoded(NodeId node, std::string_view record) const;

  const RingView& view_;
  const ScanBounds& bounds_;
  const RetiredBoots* const retired_;
  std::vector<Found> found_;  // in the scan's order, and for one key in the order of the replies
};

}  // namespace ringkv
