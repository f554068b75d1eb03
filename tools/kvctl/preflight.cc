#include "tools/kvctl/preflight.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <vector>

#include "ringkv/wait.h"
#include "tools/kvctl/asked.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::milliseconds kHintsToldWithin{1000};

}  // namespace

Status check_bucket(Session& session) {
  const std::string& name = session.target().bucket;
  if (name.empty()) return {};
  const Result<std::vector<BucketInfo>> buckets = session.admin().buckets();
  if (!buckets.ok()) return buckets.status();
  if (std::any_of(buckets->begin(), buckets->end(), [&](const BucketInfo& one) { return one.name == name; }))
    return {};
  // The list may lack a bucket that was created a moment ago. For a read, the node asks the others first.
  return session.store().exists(name, session.get_options()).status();
}

void warn_of_hints(Session& session, const ClusterStatus& cluster, const std::string& consequence) {
  Admin admin(session.store(), kHintsToldWithin);
  const std::optional<std::string> missing = missing_for_hints_drained(
      ask_each(cluster.members, [&](const std::string& name) { return admin.hints(name); }));
  if (!missing) return;
  complain("warning: " + consequence +
           " that are still held as hints (run `kvctl wait hints-drained` first): " + *missing);
}

}  // namespace ringkv::tools
