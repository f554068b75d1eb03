// A string or a counter that merges by itself: the bytes of its last set, and one share of the increments for
// each life of a node that has made some. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "ringkv/update.h"
#include "storage/record/record.h"

namespace ringkv {

__extension__ using WideSum = __int128;

// Only the life of `first` adds to a share, so of two copies the one with the higher counter has all of the
// other. If `first` is a mark, the share is the sum of all shares of the retired boots under that mark.
struct Share {
  Dot first;
  uint64_t last_counter = 0;
  HybridTime last_time = 0;
  WideSum sum = 0;

  friend bool operator==(const Share&, const Share&) = default;
};

struct Cell {
  ValueBytes base = {};
  HybridTime base_time = 0;        // zero: it was never set, and counts from 0
  std::vector<Share> shares = {};  // in order of their first dots

  friend bool operator==(const Cell&, const Cell&) = default;
};

// The later base wins, and the shares that are not later than it are dropped. Of the sums of retired boots,
// the one with the highest mark wins, and the shares under that mark are dropped.
void join_cell(Cell& cell, const Cell& other, const RetiredBoots* retired = nullptr);

// Replaces the shares under the mark by their sum. Every owner must hold all increments of those boots, so
// that concurrent folds come to the same sum.
void fold_shares(Cell& cell, const Mark& mark, const RetiredBoots& retired);

// A cell that gets a new expiry becomes a new version, but a context that has seen its base must still
// replace it. This function records the write that set the base, as a share that adds nothing.
void add_origin(Cell& cell, const Dot& origin);
bool is_origin(const Share& share);
// True if the cell is a plain value whose expiry alone has changed.
bool is_renewed(const Cell& cell);

// The base plus the shares. A base that is no integer stands alone.
ValueBytes text_of(const Cell& cell);
std::string wide_text(WideSum number);

// Returns the base plus the shares, or the fault if that is no integer of 64 bits.
OperationResult number_in(const Cell& cell);

// Adds to the share of the life of `dot`. The cell is unchanged if the result names a fault.
OperationResult increment_cell(Cell& cell, int64_t amount, const Dot& dot, HybridTime time);

}  // namespace ringkv
