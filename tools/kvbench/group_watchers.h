// The --watches of the workload `mirror`. They load the nodes as mirrors do, but keep no keys.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "ringkv/client.h"
#include "ringkv/group_watch.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

class GroupWatchers {
 public:
  ~GroupWatchers();

  // Spreads the watchers over the given nodes. They begin with the group's present cursor.
  Status start(const BenchSettings& settings, const std::string& prefix);
  // The first error of a watcher. It ends all of them.
  Status failure();

 private:
  void watch(Store& store, const GroupWatchOptions& options);

  std::recursive_mutex mutex_;  // guards `failure_`. A client may call back from within a call.
  Status failure_;
  std::vector<std::unique_ptr<Client>> clients_;  // They are last, because they call back when destroyed.
};

}  // namespace ringkv::tools
