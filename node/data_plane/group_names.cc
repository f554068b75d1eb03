#include "node/data_plane/group_names.h"

#include <memory>

#include "base/text.h"

namespace ringkv {

void GroupNames::on_tick(const RingView& view, EngineJobs& jobs, Time now) {
  if (now < due_at_) return;
  due_at_ = now + kInterval;
  const FullLeaf fullest = fullest_own_leaf(view, store_, limits_);
  if (fullest.percent == 0) return known_.clear();
  if (now >= forget_at_) known_.clear();
  if (known_.empty()) forget_at_ = now + kKeptFor;
  if (!known_.try_emplace(fullest.leaf).second) return;
  const auto name = std::make_shared<GroupName>();
  jobs.run(
      Lane::kRead,
      [name, fullest, partitions = view.ring().partitions(), limits = limits_](Engine& engine) {
        *name = largest_group_in(engine, fullest, partitions, limits);
      },
      [this, name, fullest] {
        known_[fullest.leaf] = *name;
        if (name->bucket.empty()) return;
        log_.warning("storage", cat("group ", display_key(name->group), " of bucket '", name->bucket,
                                    "' in partition ", fullest.leaf / kLeavesPerPartition, " has reached ",
                                    fullest.percent, "% of its size limit"));
      });
}

}  // namespace ringkv
