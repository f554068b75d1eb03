#include "tools/simulation/workload/watch_load.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/history/range_page.h"
#include "tools/simulation/workload/operation_text.h"
#include "tools/simulation/workload/ordered_keys.h"

namespace ringkv::simulation {
namespace {

constexpr uint32_t kFirstWatcher = 1000;  // above the numbers of the workload's clients
constexpr size_t kFollowers = 2;
constexpr size_t kMirrors = 5;  // more than there are groups, so that some share a view
constexpr uint64_t kMirrorMovesOneIn = 6;
constexpr uint64_t kMirrorReopensOneIn = 20;
constexpr Duration kLongWait = std::chrono::seconds(20);  // longer than the time between two re-reads
constexpr Duration kShortWait = std::chrono::milliseconds(500);
constexpr Duration kTimeoutBeyondWait = std::chrono::seconds(5);
constexpr Duration kBetweenWaitsMax = std::chrono::milliseconds(400);
constexpr uint64_t kChangesNodeOneIn = 3;
// A watch that takes this long has not been answered by its first read.
constexpr Duration kSurelyWaited = std::chrono::seconds(1);

}  // namespace

WatchLoad::WatchLoad(World& world, SimulatedNetwork& network, History& history, Settings settings)
    : world_(world), history_(history), settings_(std::move(settings)), random_(settings_.seed) {
  const auto add_client = [&](const std::vector<Address>& nodes, bool route) {
    clients_.push_back(
        std::make_unique<SimulatedClient>(world_, network,
                                          SimulatedClient::Settings{.name = cat("w", clients_.size() + 1),
                                                                    .nodes = nodes,
                                                                    .route = route,
                                                                    .seed = random_.next(),
                                                                    .credentials = settings_.credentials}));
  };
  std::vector<Address> all;
  for (const Workload::Node& node : settings_.nodes) {
    add_client(node.addresses, false);
    all.insert(all.end(), node.addresses.begin(), node.addresses.end());
  }
  add_client(all, true);

  // Two watchers of one key may meet at a node, where they share their reads.
  const std::vector<std::string> keys = ordered_keys();
  const ClientWatch hot{.bucket = "", .key = "k0"};
  const ClientWatch winner{.bucket = std::string(kLwwBucket), .key = "k0"};
  const ClientWatch in_group{.bucket = std::string(kOrderedBucket), .key = keys[random_.below(keys.size())]};
  for (const ClientWatch& watch : {hot, hot, winner, in_group, in_group})
    watchers_.emplace_back().watch = watch;
  for (size_t i = 0; i < kFollowers; ++i) watchers_.emplace_back().range = any_narrow_range(random_);
  for (size_t i = 0; settings_.mirrors && i < kMirrors; ++i) open_mirror(watchers_.emplace_back());
  uint32_t number = kFirstWatcher;
  for (Watcher& watcher : watchers_) {
    watcher.number = number++;
    watcher.client = random_.below(clients_.size());
    schedule(watcher);
  }
}

std::vector<std::string> WatchLoad::client_names() const {
  std::vector<std::string> names;
  for (const auto& client : clients_) names.push_back(client->name());
  return names;
}

void WatchLoad::open_mirror(Watcher& watcher) {
  const ClientScan range = any_range(random_);
  watcher.mirror.emplace(range.bucket, range.prefix);
  watcher.cursor_source.reset();
}

void WatchLoad::schedule(Watcher& watcher) {
  const Duration pause(random_.below(static_cast<uint64_t>(kBetweenWaitsMax.count())));
  world_.events.after(pause, [this, &watcher] {
    if (keeps_views_ && watcher.mirror && watcher.cursor_source) return call(watcher, kShortWait);
    if (!settings_.may_watch()) return schedule(watcher);
    if (watcher.mirror && random_.one_in(kMirrorReopensOneIn)) {
      open_mirror(watcher);
      watcher.number += static_cast<uint32_t>(watchers_.size());  // The history takes it for a new client.
    }
    if (random_.one_in(watcher.mirror ? kMirrorMovesOneIn : kChangesNodeOneIn))
      watcher.client = random_.below(clients_.size());
    call(watcher, random_.one_in(5) ? kShortWait : kLongWait);
  });
}

void WatchLoad::watch_once_more(const std::set<std::string>& absent) {
  std::vector<size_t> present;
  for (size_t node = 0; node < settings_.nodes.size(); ++node) {
    if (!absent.contains(settings_.nodes[node].name)) present.push_back(node);
  }
  for (Watcher& watcher : watchers_) {
    if (!watcher.cursor_source || present.empty()) continue;
    const bool stays = watcher.mirror && std::count(present.begin(), present.end(), watcher.client) > 0;
    if (!stays) watcher.client = present[random_.below(present.size())];
    call(watcher, kShortWait);
  }
}

void WatchLoad::call(Watcher& watcher, Duration wait) {
  const auto wait_ms = static_cast<uint64_t>(wait / std::chrono::milliseconds(1));
  Operation operation;
  operation.client = watcher.number;
  operation.cursor_source = watcher.cursor_source;
  if (watcher.watch) {
    watcher.watch->wait_ms = wait_ms;
    operation.request = {*watcher.watch, kTimeoutBeyondWait};
  } else if (watcher.mirror) {
    operation.request = {watcher.mirror->request(wait_ms), kTimeoutBeyondWait};
  } else {
    operation.request = {ClientWaitingScan{watcher.range, wait_ms}, kTimeoutBeyondWait};
  }
  const OperationIndex index = history_.invoke(operation, world_.events.now());
  ++under_way_;
  last_deadline_ = std::max(last_deadline_, world_.events.now() + wait + kTimeoutBeyondWait);
  if (world_.trace.has_text()) remark(watcher, cat(name_of(index), " is ", text_of(operation)));
  submit(watcher, index, std::move(operation.request));
}

void WatchLoad::submit(Watcher& watcher, OperationIndex index, ClientRequest request) {
  SimulatedClient& client = *clients_[watcher.client];
  client.submit(std::move(request),
                [this, &watcher, index](ClientReply reply) { on_reply(watcher, index, std::move(reply)); });
  client.end_turn();
}

void WatchLoad::on_reply(Watcher& watcher, OperationIndex index, ClientReply reply) {
  if (watcher.mirror) reply.status = watcher.mirror->apply(reply);
  // The history gets all keys of a complete mirror, and not just the changes.
  if (watcher.mirror && reply.status.ok()) {
    if (!watcher.mirror->is_complete())
      return submit(watcher, index, {watcher.mirror->request(1), kTimeoutBeyondWait});
    reply.body = watcher.mirror->contents();
    watcher.cursor_source = index;
  }
  --under_way_;
  if (world_.trace.has_text()) remark(watcher, cat(name_of(index), ": ", text_of(reply)));
  history_.complete(index, std::move(reply), world_.events.now());
  const Operation& operation = history_.operations()[index];
  const bool waited = operation.completed_at > operation.invoked_at + kSurelyWaited;
  if (const auto* result = std::get_if<WatchResult>(&operation.reply.body)) {
    if (waited && result->changed) world_.sightings.saw(sighting::kWatchWoken);
    watcher.watch->after = result->after;
    watcher.cursor_source = index;
  } else if (const auto* page = std::get_if<ScanPage>(&operation.reply.body);
             page != nullptr && !watcher.mirror) {
    if (waited && !page->entries.empty()) world_.sightings.saw(sighting::kRangeWoken);
    follow(watcher, *page);
  }
  schedule(watcher);
}

// The workload has few keys, so a follower that has seen the last one of its range takes another range.
void WatchLoad::follow(Watcher& watcher, const ScanPage& page) {
  if (page.entries.empty()) return;
  watcher.range.from = page.entries.back().key + '\0';
  const std::vector<std::string> keys = ordered_keys();
  const auto is_ahead = [&](const std::string& key) { return is_in_range(watcher.range, key); };
  if (std::none_of(keys.begin(), keys.end(), is_ahead)) watcher.range = any_narrow_range(random_);
}

void WatchLoad::remark(const Watcher& watcher, const std::string& message) const {
  world_.trace.remark(world_.events.now(), clients_[watcher.client]->name(), "workload", message);
}

}  // namespace ringkv::simulation
