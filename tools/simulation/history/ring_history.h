// Which rings there were, and from when on: who has held a key all the time, so that what he held must still
// be there, and of how many copies there were then.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "replication/ring/ring.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Returns the part of a preference list that lies in the site. It may be empty.
std::span<const uint16_t> owners_in_site(const Ring& ring, std::span<const uint16_t> list,
                                         std::string_view site);

class RingHistory {
 public:
  // A ring is seen up to so much later than some node has adopted it.
  static constexpr Duration kSeenLate = std::chrono::seconds(1);

  bool is_new(const Ring& ring) const { return rings_.empty() || ring.epoch() > rings_.back().ring->epoch(); }
  // How many rings had been seen at two moments, and may have been there by a time: where these are the same
  // for two looks at a key, so is every answer about its owners since some earlier moment.
  struct Situation {
    size_t at_first = 0;
    size_t at_last = 0;
    size_t by_time = 0;

    friend auto operator<=>(const Situation&, const Situation&) = default;
  };
  Situation situation(Step first, Step last, Time until) const;

  // In order of epochs.
  void note(const Ring& ring, Step step, Time now);

  // Returns the same rings as local requests see them, with only that site's owners in each list. A list from
  // before the site's joining or after its leaving stays whole, because the site has its data from those
  // owners. An empty name returns this history. The result is valid until the next note().
  const RingHistory& in_site(const std::string& site) const;
  // True if the site has owners in both lists of every ring from that step on.
  bool has_served(std::string_view site, Step from) const;

  // nullptr: nobody has been seen in that epoch.
  const Ring* find(uint64_t epoch) const;
  // When that epoch was first seen, or the last one before it; 0: none was.
  Step seen_at(uint64_t epoch) const;
  const Ring* newest() const { return rings_.empty() ? nullptr : rings_.back().ring.get(); }

  bool stayed_member(std::string_view node, Step from, Time until) const;
  bool anybody_left() const;

  // By every ring from then on the node was one of the key's owners.
  bool stayed(std::string_view bucket, std::string_view key, std::string_view node, Step from,
              Time until) const;

  // By the rings of that time a default quorum of each of the key's lists, the present one and the next, is
  // among these nodes.
  bool quorum_of_each_list(std::string_view bucket, std::string_view key,
                           const std::vector<std::string_view>& nodes, Step at) const;

  // Whether the newest ring has the node among the key's owners.
  bool owns_at_last(std::string_view bucket, std::string_view key, std::string_view node) const;

  // By the newest ring so many are left of the key's owners without these that they are a read quorum, and a
  // write quorum of each list.
  bool quorum_without(std::string_view bucket, std::string_view key,
                      const std::set<std::string>& nodes) const;

  // The key has had the same owners all the time, and wasn't to get others.
  bool rested(std::string_view bucket, std::string_view key, Step from, Time until) const;

  // How many owners the key's lists had, those of rings that were to come included.
  struct Copies {
    uint32_t fewest = 0;
    uint32_t most = 0;
  };
  Copies copies(std::string_view bucket, std::string_view key, Step from, Step until) const;
  // Of any list up to then, as some node that has missed all since may have it still.
  uint32_t most_copies_until(Step until) const;

 private:
  struct Seen {
    Step step;
    Time at;
    std::shared_ptr<const Ring> ring;
    Copies copies;  // of all lists
  };

  // What all rings say of one key. Checkers ask it for each write and each reading of the key.
  struct Key {
    GroupDigest digest;
    // For each ring the first one, from it on, by which the owners aren't those of that ring alone.
    std::vector<size_t> rests_until;
    // Of each node that was asked for: the first one, from a ring on, by which it is no owner.
    std::map<std::string, std::vector<size_t>, std::less<>> owns_until;
  };

  using List = std::span<const uint16_t>;
  List in_scope(const Ring& ring, List list) const;
  List present(const Ring& ring, Partition partition) const {
    return in_scope(ring, ring.preference_list(partition));
  }
  List next(const Ring& ring, Partition partition) const {
    return in_scope(ring, ring.next_preference_list(partition));
  }
  bool is_owner(const Ring& ring, std::string_view node, Partition partition) const;
  Copies with_lists(Copies copies, const Ring& ring, Partition partition) const;

  Key& key_of(std::string_view bucket, std::string_view key) const;
  std::vector<size_t> rests_until(const GroupDigest& digest) const;
  std::vector<size_t> owns_until(const GroupDigest& digest, std::string_view node) const;
  bool holds_from(const std::vector<size_t>& holds_until, Step from, Time until) const;
  std::vector<Seen>::const_iterator in_force(Step step) const;

  std::string site_;  // It is empty unless in_site() has made this history.
  mutable std::map<std::string, std::unique_ptr<RingHistory>> in_sites_;
  std::vector<Seen> rings_;
  using Keys = std::map<std::pair<std::string, std::string>, Key>;
  mutable Keys keys_;                               // of these rings
  mutable Keys::value_type* last_asked_ = nullptr;  // one key is asked for many times in a row
};

}  // namespace ringkv::simulation
