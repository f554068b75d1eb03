// The records that the pulling node of an anti-entropy round holds in the range of storage keys that it is
// comparing.
//
// A window begins after the last key of the previous window, so the windows leave no gap. The first and the
// last one reach the edges of their leaves. A window must have all of the puller's records in its range, and
// no others, because the round erases those that the source doesn't list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "replication/convergence/round_difference.h"
#include "storage/range_walk.h"

namespace ringkv {

class RoundWindow {
 public:
  struct Held {
    OwnKey own;
    Hash128 hash;
    bool listed = false;  // The source has the key too.
  };
  using Records = std::map<std::string, Held, std::less<>>;  // by storage key

  explicit RoundWindow(uint32_t ring_partitions) : ring_partitions_(ring_partitions) {}

  void add(std::string storage_key, Held held, uint64_t content_bytes);
  bool is_full(size_t records_max) const;
  // Without this call, the window reaches the end of the leaves.
  void end_with(std::string storage_key) { through_ = std::move(storage_key); }
  // Begins the next window. After the last window, this begins the first window for another set of leaves.
  void move_on();

  const std::string& after() const { return after_; }
  const std::string& through() const { return through_; }
  bool is_first() const { return after_.empty(); }
  bool is_last() const { return through_.empty(); }
  bool is_only() const { return is_first() && is_last(); }
  // Returns the leaves of the partition that the window touches.
  LeafSet leaves() const;

  uint64_t bytes() const { return bytes_; }
  Records& records() { return records_; }
  const Records& records() const { return records_; }
  WindowDigest digest_in(const LeafSet& leaves) const;
  void mark_listed(const LeafSet& leaves);

 private:
  uint32_t leaf_with(std::string_view storage_key) const;

  uint32_t ring_partitions_;
  std::string after_;
  std::string through_;
  Records records_;
  uint64_t bytes_ = 0;
};

}  // namespace ringkv
