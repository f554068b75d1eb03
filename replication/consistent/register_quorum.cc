#include "replication/consistent/register_quorum.h"

#include <algorithm>
#include <iterator>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"

namespace ringkv {
namespace {

bool has_majority_of(const std::vector<NodeId>& list, const std::vector<NodeId>& nodes) {
  const auto present =
      std::count_if(list.begin(), list.end(), [&nodes](NodeId owner) { return has_node(nodes, owner); });
  return list.empty() || present >= majority_of(static_cast<uint32_t>(list.size()));
}

// Node ids are random numbers, so a sum of their hashes identifies a set of them.
uint64_t sum_of_ids(const std::vector<NodeId>& nodes) {
  uint64_t sum = 0;
  for (const NodeId node : nodes) sum += node.value * (node.value ^ node.value >> 32 ^ 0x9E3779B97F4A7C15);
  return sum;
}

}  // namespace

bool has_node(const std::vector<NodeId>& nodes, NodeId node) { return std::ranges::contains(nodes, node); }

RegisterQuorum::RegisterQuorum(const RingView& view, Partition partition)
    : lists_(view.write_lists(partition)),
      is_switched_(view.ring().description().change && view.ring().description().change->switched),
      holders_(read_list()) {
  for (const NodeId node : is_switched_ ? lists_.present : lists_.next) {
    if (!has_node(holders_, node)) holders_.push_back(node);
  }
}

bool RegisterQuorum::is_reached_by(const std::vector<NodeId>& nodes) const {
  if (planted(Plant::kOneList)) return has_majority_of(read_list(), nodes);
  return has_majority_of(lists_.present, nodes) && has_majority_of(lists_.next, nodes);
}

std::vector<NodeId> RegisterQuorum::reachable(const RingView& view) const {
  std::vector<NodeId> nodes;
  nodes.reserve(holders_.size());
  std::copy_if(holders_.begin(), holders_.end(), std::back_inserter(nodes),
               [&view](NodeId node) { return view.is_reachable(node); });
  return nodes;
}

bool RegisterQuorum::is_in_read_list(NodeId node) const { return has_node(read_list(), node); }

uint64_t RegisterQuorum::owner_mark() const {
  return std::max<uint64_t>(1, sum_of_ids(lists_.present) + 0xD6E8FEB86659FD93 * sum_of_ids(lists_.next));
}

Status RegisterQuorum::lacking(std::string_view key, const RingView& view,
                               const OwnerFailures& failures) const {
  return unavailable(cat("key ", display_key(key), ": a consistent bucket needs a majority of the owners ",
                         view.names_of(lists_.present),
                         lists_.next.empty() ? "" : ", and a majority of the next owners ",
                         view.names_of(lists_.next), failures.text(view)));
}

}  // namespace ringkv
