// Lists the owners of a register in one ring, and decides which sets of them are a quorum.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "replication/coordinator/owner_failures.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class RegisterQuorum {
 public:
  RegisterQuorum(const RingView& view, Partition partition);

  // A quorum is a majority of each write list.
  bool is_reached_by(const std::vector<NodeId>& nodes) const;

  // Returns the owners in both write lists. The owners in the read list come first.
  const std::vector<NodeId>& holders() const { return holders_; }
  std::vector<NodeId> reachable(const RingView& view) const;
  bool is_in_read_list(NodeId node) const;
  // Identifies the write lists, and is never 0. It is stored, so it must be the same in every release.
  uint64_t owner_mark() const;

  // Returns the UNAVAILABLE that says which owners are missing.
  Status lacking(std::string_view key, const RingView& view, const OwnerFailures& failures) const;

 private:
  const std::vector<NodeId>& read_list() const {
    return is_switched_ && !lists_.next.empty() ? lists_.next : lists_.present;
  }

  WriteLists lists_;
  bool is_switched_;
  std::vector<NodeId> holders_;
};

bool has_node(const std::vector<NodeId>& nodes, NodeId node);

}  // namespace ringkv
