// Who runs the ring, and changes it all the time: drafts steps, looks whether they were taken, and commits
// what was drafted, each by the requests that kvctl makes (now and then twice at once, or late); takes
// changes back; gives the place of a dead member to a node that waits.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

// In a run with sites, the nodes that share a host have this label. So a host always lies in one rack and
// site.
std::string shared_host(const std::string& site, const std::string& rack);

class RingOperator {
 public:
  // What the nemesis knows of its machines.
  struct Setting {
    std::vector<SimulatedNode*> nodes;
    std::function<bool(const SimulatedNode&)> may_leave;  // its seat goes, and the others are enough
    std::function<bool(const SimulatedNode&)> may_die;    // the same of one that can't vote meanwhile
    std::function<void(SimulatedNode&)> let_die;          // it is down for so long that it is given up
    std::function<const SimulatedNode*()> dead_member;    // for good; nullptr: none
  };

  RingOperator(World& world, Setting setting) : world_(world), setting_(std::move(setting)) {}

  // One step of somebody's work.
  void act();
  // Repairs, purges or scrubs at some node, or sets the pace of transfers.
  void do_chore();
  void rest() { resting_ = true; }

 private:
  using Steps = std::vector<PlanStep>;

  void change(const RingDescription& ring);
  void replace(const RingDescription& ring);
  void keep_replacing(const std::string& old_name, const std::string& by, bool force, uint32_t tries);
  void take_back(SimulatedNode& at, const RingDescription& ring);
  void draft(SimulatedNode& at, const Steps& steps);
  void commit_soon(SimulatedNode& at);
  void commit(SimulatedNode& at, uint64_t epoch);

  void add_step(const RingDescription& ring, Steps& steps);
  bool has_sites() const { return !setting_.nodes.front()->site().empty(); }
  void add_site_labels(const Member& member, Steps& steps);
  void add_site_replicas(const RingDescription& ring, const Member& member, Steps& steps);
  SimulatedNode* anybody() const;
  SimulatedNode* machine(const std::string& name) const;
  const Member& any_member(const RingDescription& ring) const;

  World& world_;
  const Setting setting_;
  bool resting_ = false;
};

}  // namespace ringkv::simulation
