// The other end of other nodes' rounds: says what this node holds of what both own. Keeps nothing between two
// questions but reads under way.
//
// Digests and floors are read in one step of the loop, uncommitted writes included. Records are read from the
// disk, and a floor claims what is staged too: so a walk notes the floor, waits until all that was staged by
// then is committed, and only then reads. What it lists is then no earlier than its floor says.
//
// The puller erases what the floor covers and a walk doesn't list. So a walk also checks each Merkle leaf
// against the records that it finds, and fails if one is missing. A leaf that spans several steps or windows
// is checked once, in the step in which it begins.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "replication/convergence/convergence_environment.h"

namespace ringkv {

class RoundSource {
 public:
  static constexpr size_t kWalksMax = 64;  // under way; more: OVERLOADED

  explicit RoundSource(ConvergenceEnvironment& environment) : environment_(environment) {}

  void on(NodeId from, const RoundCompare& compare, Time now, MessageOutbox& outbox);
  void on(NodeId from, const RoundOpen& open, MessageOutbox& outbox);
  void on(NodeId from, RoundWalk walk, MessageOutbox& outbox);
  bool on(RangeRead& read, MessageOutbox& outbox);  // false: another's
  void on_committed(BatchNumber batch, MessageOutbox& outbox);

  size_t under_way() const { return walks_.size(); }

 private:
  struct Walk {
    NodeId from;
    RoundWalk asked;
    Floor floor;
    std::vector<Actor> closed;
    uint64_t drops = 0;
    LeafCheck leaf_check;
  };

  bool serves(Partition partition) const;
  Status check_served(Partition partition) const;
  void vouch(RoundLeaves& reply) const;
  void add_digests(const std::vector<Partition>& shared, RoundDigests& reply) const;
  Status check_keys(const RoundWalk& walk) const;
  void read(uint64_t ticket, MessageOutbox& outbox);
  SharedBytes filled(const std::string& bytes, const Mark& mark) const;

  ConvergenceEnvironment& environment_;
  std::unordered_map<uint64_t, Walk> walks_;      // by ticket
  std::multimap<BatchNumber, uint64_t> waiting_;  // tickets of walks that wait for a commit
};

}  // namespace ringkv
