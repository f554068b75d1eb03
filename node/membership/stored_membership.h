// Loads what a starting node has stored about itself and the other members.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "gossip/abandoned_writes.h"
#include "gossip/older_copy.h"
#include "gossip/peer_book.h"
#include "gossip/sync_progress.h"

namespace ringkv {

// The fields are as in OpenedStore. A record is empty if it has never been written.
struct MembershipRecords {
  std::string acceptor;
  std::string peers;
  std::string older_copy;
  std::string abandoned_writes;
  std::string sync_progress;
  std::vector<Boot> known_boots;
  uint64_t last_batch = 0;
};

struct StoredMembership {
  PeerBook book;
  AbandonedWrites abandoned;
  OlderCopy older_copy;
  SyncProgress sync_progress;
};

// Returns CORRUPTION if a record is damaged.
Result<StoredMembership> load_membership(const PeerHello& self, const MembershipRecords& records);

}  // namespace ringkv
