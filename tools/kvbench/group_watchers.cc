#include "tools/kvbench/group_watchers.h"

#include <utility>

#include "tools/kvbench/bench.h"

namespace ringkv::tools {

GroupWatchers::~GroupWatchers() {
  const std::lock_guard lock(mutex_);
  failure_ = unavailable("the measurement is over");
}

Status GroupWatchers::start(const BenchSettings& settings, const std::string& prefix) {
  const ClientOptions all = client_options_of(settings);
  for (size_t node = 0; node < all.nodes.size() && node < settings.watches; ++node) {
    ClientOptions one = all;
    one.nodes = {all.nodes[node]};
    one.route = false;
    Result<std::unique_ptr<Client>> connected = connect_for_bench(one);
    if (!connected.ok()) return connected.status();
    Client& client = *clients_.emplace_back(*std::move(connected));
    GroupWatchOptions options{.bucket = settings.bucket, .prefix = prefix};
    for (bool more = true; more;) {
      const Result<GroupChanges> answer = client.watch_group(options);
      if (!answer.ok()) return answer.status();
      options.after = answer->after;
      more = answer->more;
    }
    for (size_t i = node; i < settings.watches; i += all.nodes.size()) watch(client, options);
  }
  return failure();
}

Status GroupWatchers::failure() {
  const std::lock_guard lock(mutex_);
  return failure_;
}

void GroupWatchers::watch(Store& store, const GroupWatchOptions& options) {
  store.watch_group(options, [this, &store, next = options](const Result<GroupChanges>& answer) mutable {
    const std::lock_guard lock(mutex_);
    if (failure_.ok()) failure_ = answer.status();
    if (!failure_.ok()) return;
    next.after = answer->after;
    watch(store, next);
  });
}

}  // namespace ringkv::tools
