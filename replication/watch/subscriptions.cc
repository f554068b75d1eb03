#include "replication/watch/subscriptions.h"

#include <algorithm>

#include "base/plants.h"

namespace ringkv {

void Subscriptions::add(const WatchTopic& topic, const std::string& stored_bucket, Reader reader, Time now,
                        MessageOutbox& outbox) {
  const auto [found, is_new] = topics_.try_emplace(topic);
  Subscription& subscription = found->second;
  if (!is_new && subscription.readers.empty()) --lingering_;
  subscription.readers.insert(reader);
  subscription.bucket = stored_bucket;
  if (is_new) return renew(topic, subscription, now, outbox);
  set_alarm(topic, subscription, subscription.due_at);
}

void Subscriptions::remove(const WatchTopic& topic, Reader reader, Time now, MessageOutbox& outbox) {
  Subscription& subscription = topics_.at(topic);
  subscription.readers.erase(reader);
  if (!subscription.readers.empty()) return;
  if (++lingering_ > kLingeringMax) return end(topic, outbox);
  set_alarm(topic, subscription, now + kLingerFor);
}

Subscriptions::Readers Subscriptions::on_ack(NodeId from, const SubscribeAck& ack, Time now) {
  const auto found = topics_.find(ack.topic);
  if (found == topics_.end()) return {};
  Subscription& subscription = found->second;
  if (!subscription.acks || subscription.request != ack.request) return {};
  Quorum& acks = *subscription.acks;
  if (ack.is_full) {
    acks.on_failure(from);
  } else {
    acks.on_success(from);
  }
  Readers stale;
  if (acks.reached() || !acks.possible()) settle(ack.topic, subscription, now, stale);
  return stale;
}

Subscriptions::Readers Subscriptions::on_changed(const Changed& changed) const {
  Readers stale;
  for (const WatchTopic& topic : changed.topics) {
    const auto found = topics_.find(topic);
    if (found != topics_.end())
      stale.insert(stale.end(), found->second.readers.begin(), found->second.readers.end());
  }
  return stale;
}

Subscriptions::Readers Subscriptions::tick(Time now, MessageOutbox& outbox) {
  Readers stale;
  for (size_t renewals = 0; renewals < kRenewalsPerTickMax && tick_due_at() <= now;) {
    const WatchTopic topic = alarms_.begin()->second;
    Subscription& subscription = topics_.at(topic);
    if (subscription.readers.empty()) {
      end(topic, outbox);
    } else if (subscription.acks) {
      settle(topic, subscription, now, stale);
    } else {
      renew(topic, subscription, now, outbox);
      ++renewals;
    }
  }
  return stale;
}

void Subscriptions::renew_all(Time now) {
  for (auto& [topic, subscription] : topics_) renew_soon(topic, subscription, now);
}

void Subscriptions::renew_owned_by(NodeId node, Time now) {
  for (auto& [topic, subscription] : topics_) {
    const std::vector<NodeId> holders = view_.holders_of(partition(topic));
    if (std::ranges::contains(holders, node)) renew_soon(topic, subscription, now);
  }
}

void Subscriptions::on_view(Time now) {
  std::set<NodeId> unreachable;
  for (const Member& member : view_.ring().description().members) {
    const bool is_unreachable = !view_.is_reachable(member.node);
    if (is_unreachable) unreachable.insert(member.node);
    if (is_unreachable != unreachable_.contains(member.node)) renew_owned_by(member.node, now);
  }
  unreachable_ = std::move(unreachable);
}

// A later acknowledgement than the majority's needs no read of its own. A read follows the Subscribe on the
// same connection, so every owner that it asks has the subscription by then.
void Subscriptions::renew(const WatchTopic& topic, Subscription& subscription, Time now,
                          MessageOutbox& outbox) {
  const BucketDescription* bucket = view_.ring().description().find_stored_bucket(subscription.bucket);
  const SiteNumber site = bucket != nullptr && bucket->is_local ? view_.own_site() : kNoSite;
  const std::vector<NodeId> owners = view_.owners_of(partition(topic), site);
  Quorum& acks = subscription.acks.emplace(owners, majority_of(static_cast<uint32_t>(owners.size())));
  for (const NodeId owner : owners) {
    if (!view_.is_reachable(owner)) acks.on_failure(owner);
  }
  subscription.request = ++last_request_;
  send_to_holders({.request = subscription.request, .topic = topic}, outbox);
  set_due(topic, subscription,
          acks.possible() ? now + kAckPatience + 2 * view_.longest_round_trip(owners) : now);
}

void Subscriptions::renew_soon(const WatchTopic& topic, Subscription& subscription, Time now) {
  subscription.acks.reset();
  subscription.is_spread = false;
  set_due(topic, subscription, std::min(subscription.due_at, now));
}

void Subscriptions::settle(const WatchTopic& topic, Subscription& subscription, Time now, Readers& stale) {
  Duration pause = kRetryAfter;
  if (subscription.acks && subscription.acks->reached()) {
    constexpr auto kSpreadMicros = static_cast<uint64_t>(kRenewEvery.count() / 2);
    const Duration earlier(WatchTopic::Hash()(topic) % kSpreadMicros);
    pause = std::exchange(subscription.is_spread, true) ? kRenewEvery : kRenewEvery - earlier;
  }
  subscription.acks.reset();
  set_due(topic, subscription, now + pause);
  const bool was_settled = std::exchange(subscription.is_settled, true);
  if (planted(Plant::kReadBeforeSubscribe) && !was_settled) return;
  stale.insert(stale.end(), subscription.readers.begin(), subscription.readers.end());
}

void Subscriptions::end(const WatchTopic& topic, MessageOutbox& outbox) {
  alarms_.erase({topics_.at(topic).alarm, topic});
  topics_.erase(topic);
  --lingering_;
  send_to_holders({.topic = topic, .ends = true}, outbox);
}

void Subscriptions::send_to_holders(const Subscribe& subscribe, MessageOutbox& outbox) const {
  for (const NodeId holder : view_.holders_of(partition(subscribe.topic))) {
    if (view_.is_reachable(holder)) outbox.send(holder, subscribe);
  }
}

void Subscriptions::set_due(const WatchTopic& topic, Subscription& subscription, Time at) {
  subscription.due_at = at;
  if (!subscription.readers.empty()) set_alarm(topic, subscription, at);
}

void Subscriptions::set_alarm(const WatchTopic& topic, Subscription& subscription, Time at) {
  alarms_.erase({std::exchange(subscription.alarm, at), topic});
  alarms_.emplace(at, topic);
}

Partition Subscriptions::partition(const WatchTopic& topic) const {
  return partition_of(topic.token, view_.ring().partitions());
}

}  // namespace ringkv
