// A ring description made ready for requests: every partition's preference list, precomputed, so that a
// lookup after the hash is one table read. Immutable; replaced when the epoch changes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/ring/ring_description.h"

namespace ringkv {

class Ring {
 public:
  // The description must be a valid one (as decode_ring_description returns).
  explicit Ring(RingDescription description, TokenFunction token = &token_of);

  const RingDescription& description() const { return description_; }
  const std::string& encoded() const { return encoded_; }
  const std::string& digest() const { return digest_; }
  uint64_t epoch() const { return description_.epoch; }
  uint32_t partitions() const { return description_.partitions(); }

  Token token(const GroupDigest& group) const { return token_(group); }
  Partition partition(const GroupDigest& group) const { return partition_of(token_(group), partitions()); }
  // Takes a bucket's plain name. A bucket that this ring doesn't have counts as plain.
  Partition partition(std::string_view bucket, std::string_view key) const {
    const BucketDescription* known = description_.find_bucket(bucket);
    return partition(group_digest_of(bucket, key, known == nullptr ? Separator() : known->separator));
  }

  // Returns the owners as positions in description().members. Each site has min(its copies, its members with
  // partitions) of them, in order of acceptance. The sites follow each other in an order that rotates with
  // the partition. The next list is the one that a change under way leads to, and else the present one.
  std::span<const uint16_t> preference_list(Partition partition) const { return present_.of(partition); }
  std::span<const uint16_t> next_preference_list(Partition partition) const {
    return description_.change ? next_.of(partition) : present_.of(partition);
  }
  // Whom gets ask: the present list until the change is switched.
  std::span<const uint16_t> read_list(Partition partition) const {
    return description_.change && description_.change->switched ? next_.of(partition)
                                                                : present_.of(partition);
  }
  // On either list: puts reach it, and it holds copies.
  bool is_owner(NodeId node, Partition partition) const;
  bool is_present_owner(NodeId node, Partition partition) const {
    return is_on(preference_list(partition), node);
  }
  bool is_next_owner(NodeId node, Partition partition) const {
    return is_on(next_preference_list(partition), node);
  }

  const Member& member(uint16_t position) const { return description_.members[position]; }

  struct Site {
    SiteNumber number = kNoSite;
    std::string name;
    uint32_t present_copies = 0;  // in each present list; 0 while the site joins
    uint32_t next_copies = 0;     // in each next list; 0 while it leaves

    // A site serves local requests only while it is in every write list.
    bool serves() const { return present_copies > 0 && next_copies > 0; }
  };
  // In order of their numbers.
  const std::vector<Site>& sites() const { return sites_; }
  const Site* find_site(SiteNumber number) const;
  // Returns kNoSite for a member whose site has left.
  SiteNumber site_of(uint16_t position) const { return site_of_[position]; }
  // Whether the ring has recorded kSitesFeature.
  bool has_scopes() const { return has_scopes_; }
  // True while a change lowers the number of copies in some site.
  bool lists_shrink() const;

  // Share of all replica copies that a member holds, 0 to 1.
  double share(uint16_t position) const;

 private:
  // Of all partitions, one behind the other, each of as many owners.
  struct Lists {
    std::vector<uint16_t> positions;
    uint32_t copies = 0;

    std::span<const uint16_t> of(Partition partition) const {
      return {positions.data() + size_t{partition} * copies, copies};
    }
  };
  uint16_t present_position(std::string_view name) const;
  bool is_on(std::span<const uint16_t> list, NodeId node) const;
  Lists lists_of(std::vector<uint16_t> positions) const;
  void find_sites();

  RingDescription description_;
  std::string encoded_;
  std::string digest_;
  TokenFunction token_;
  Lists present_;
  Lists next_;                         // while a change is under way
  std::vector<uint32_t> copies_held_;  // by member, in the present lists
  std::vector<Site> sites_;
  std::vector<SiteNumber> site_of_;  // by member
  bool has_scopes_ = false;
};

}  // namespace ringkv
