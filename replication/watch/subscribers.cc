#include "replication/watch/subscribers.h"

#include <algorithm>
#include <map>
#include <utility>

namespace ringkv {
namespace {

void name_group_keys(const Commit& commit, Changed& changed) {
  if (commit.storage_keys.size() != commit.keys.size()) return;
  for (size_t i = 0; i < commit.keys.size(); ++i) {
    if (!std::binary_search(changed.topics.begin(), changed.topics.end(),
                            WatchTopic::of_group(commit.tokens[i])))
      continue;
    if (changed.group_keys.size() == Changed::kGroupKeysMax) return;
    changed.group_keys.push_back(commit.storage_keys[i]);
  }
  changed.names_all_keys = true;
}

}  // namespace

void Subscribers::on_subscribe(NodeId from, const Subscribe& subscribe, Time now, MessageOutbox& outbox) {
  remove(subscribe.topic, from);
  if (subscribe.ends) return;
  const bool is_full = size() >= kSubscriptionsMax;
  if (!is_full) {
    topics_[subscribe.topic].push_back({from, now + Subscribe::kLease});
    leases_.emplace(now + Subscribe::kLease, subscribe.topic, from);
    if (subscribe.topic.key == 0) ++group_leases_;
  }
  outbox.send(from, SubscribeAck{subscribe.request, subscribe.topic, is_full});
}

void Subscribers::on_committed(const Commit& commit, MessageOutbox& outbox) const {
  if (topics_.empty()) return;
  std::map<NodeId, std::set<WatchTopic>> touched;
  for (size_t i = 0; i < commit.keys.size(); ++i) {
    const Token token = commit.tokens[i];
    for (const WatchTopic& topic : {WatchTopic::of_key(token, commit.keys[i]), WatchTopic::of_group(token)}) {
      const auto found = topics_.find(topic);
      if (found == topics_.end()) continue;
      for (const Subscriber& subscriber : found->second) touched[subscriber.node].insert(topic);
    }
  }
  for (const auto& [node, topics] : touched) {
    Changed changed;
    for (const WatchTopic& topic : topics) {
      changed.topics.push_back(topic);
      if (changed.topics.size() < Changed::kTopicsMax && topic != *topics.rbegin()) continue;
      name_group_keys(commit, changed);
      outbox.send(node, std::exchange(changed, {}));
    }
  }
}

void Subscribers::tick(Moment moment, MessageOutbox&) {
  const Time now = moment.now;
  for (size_t lapsed = 0; lapsed < kLapsesPerTickMax && !leases_.empty(); ++lapsed) {
    const auto [until, topic, node] = *leases_.begin();
    if (until > now) return;
    remove(topic, node);
  }
}

void Subscribers::remove(WatchTopic topic, NodeId node) {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  std::vector<Subscriber>& all = found->second;
  const auto one = std::find_if(all.begin(), all.end(),
                                [node](const Subscriber& subscriber) { return subscriber.node == node; });
  if (one == all.end()) return;
  leases_.erase(std::tuple(one->until, topic, node));
  all.erase(one);
  if (topic.key == 0) --group_leases_;
  if (all.empty()) topics_.erase(found);
}

}  // namespace ringkv
