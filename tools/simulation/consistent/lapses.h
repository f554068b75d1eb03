// The times at which the guarantee of consistent buckets did not hold for a partition (docs/consistent.md):
// half or more of its owners lacked data that they had lost, an owner accepted a loss, or an older copy of a
// directory took part before it had noticed its age.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "replication/replica/wholeness.h"
#include "replication/ring/ring.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class Lapses {
 public:
  struct Lapse {
    Step from = 0;
    Step until = 0;
    std::string_view cause;  // a sighting
  };

  // A machine as it is now.
  struct Machine {
    std::string_view name;
    Boot boot = {};
    const Wholeness* wholeness = nullptr;  // It is nullptr unless the node serves.
    bool lacks_all = false;  // Every partition that it owns is incomplete. That is how an older copy ends.
  };

  // Call it at short intervals. `now` is the present step of the history.
  void look(const History& history, const Ring& ring, const std::vector<Machine>& machines, Step now);
  // The lapse has begun since the last look.
  void add(Partition partition, std::string_view cause, Step now);

  // Whether the machine has been put back to an older copy, and hasn't noticed it.
  bool is_unnoticed_copy(std::string_view machine) const;

  // Returns the first lapse that has ended after this step. The keys that were in use by then may have forked
  // for good.
  std::optional<Lapse> first_after(Partition partition, Step step) const;

 private:
  struct Loss {
    Boot boot;                    // the last one that has served before the loss
    std::set<Partition> lacking;  // what the machine has not fetched again since
    bool is_noticed = true;       // An older copy takes itself for complete at first.
    bool is_discovered = false;   // A damaged file loses nothing while the boot goes on that has written it.
  };

  void follow(const Machine& machine);
  bool lacks_half(const Ring& ring, std::span<const uint16_t> list, Partition partition) const;

  size_t losses_seen_ = 0;
  std::map<std::string, Boot, std::less<>> boots_;
  std::map<std::string, std::vector<Loss>, std::less<>> losses_;
  std::map<Partition, std::vector<Lapse>> lapses_;
  Step last_look_ = 0;
};

}  // namespace ringkv::simulation
