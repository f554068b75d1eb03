// The steps of Db::leave.
#pragma once

#include <chrono>

#include "client/api/calls/awaited_store.h"
#include "ringkv/status.h"

namespace ringkv {

Steps<Status> leave_cluster(const AwaitedStore& store, std::chrono::milliseconds timeout);

inline Status only_peer_leaves() {
  return invalid_argument("a client is not a member of the cluster, so it can't leave; close it instead");
}

}  // namespace ringkv
