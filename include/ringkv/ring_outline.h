// The facts about the ring that every client may know, whatever the roles of its token are. Admin::ring()
// tells more, but needs the role `monitor`.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "ringkv/client.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct RingOutline {
  uint32_t copies = 0;                    // of each key; fewer than N in a small cluster
  std::vector<uint64_t> member_ids = {};  // as in MemberInfo::id
  uint32_t site_copies = 0;               // the part of `copies` that is in the client's site
  std::vector<std::string> local_buckets = {};
};

// Asks a node and waits for its answer. The client must come from Client::connect.
Result<RingOutline> ring_outline(Client& client, std::chrono::milliseconds timeout = kRequestTimeoutDefault);

}  // namespace ringkv
#pragma GCC visibility pop
