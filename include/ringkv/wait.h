// Waits until the cluster is in some state, as `kvctl wait` does. Works with a Db and with a Client.
//
//   const ringkv::Status joined = ringkv::wait_until_joined(*db, {.members = 3});
//
// These calls block the caller's thread and poll the cluster. At the time-out they return UNAVAILABLE, and
// the message names what is still missing. They fail at once if the store is closed, if the options are
// wrong, in a callback of the store, and in a child of fork().
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct WaitOptions {
  std::chrono::milliseconds timeout{60'000};  // 0: check once
  // Also waits until at least this many members have joined the ring. A member that is down still counts.
  uint32_t members = 0;
  // Only for wait_until_joined: waits for the member of this name alone, which must also be up.
  std::string member = {};
  // For one question to one node. A comparison of copies may take all of `timeout`.
  std::chrono::milliseconds request_timeout = kRequestTimeoutDefault;

  // The callbacks are optional, and run on the caller's thread.
  // Called after each check that fails, with one line that names what is missing.
  std::function<void(const std::string& missing)> on_missing = {};
  // wait_until_converged calls this before a member compares its copies. `number` counts from 1 to `of`.
  std::function<void(const std::string& member, size_t number, size_t of)> on_comparing = {};
  // wait_until_converged calls this for each member that has too few copies left to serve all its reads.
  std::function<void(const std::string& warning)> on_warning = {};
};

// Waits until no member is joining or leaving, every member has its vote, and a majority has the latest ring.
// A node that has not asked to join yet is unknown to the cluster, so set `members` to wait for it.
Status wait_until_joined(Store& store, const WaitOptions& options = {});

// Waits until all members are up and have joined, no hints are left, and all copies are equal. It makes each
// member compare and repair its copies, which is real work in a large cluster.
Status wait_until_converged(Store& store, const WaitOptions& options = {});

// Waits until every member answers and holds no hints.
Status wait_until_hints_drained(Store& store, const WaitOptions& options = {});

// The check of wait_until_hints_drained, for answers that the caller has collected with Admin::hints. Returns
// nothing if every member has answered and holds no hints. Otherwise returns a line that names the others.
std::optional<std::string> missing_for_hints_drained(const Asked<std::vector<HintInfo>>& asked);

}  // namespace ringkv
#pragma GCC visibility pop
