// Holds the coordinator's subscriptions. There is one for each topic, however many readers share it. This
// class reports which readers must read again. Readers do so after a notice, and also after each renewal,
// because a notice may have been lost.
//
// It is a core, so it does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class Subscriptions {
 public:
  using Reader = uint64_t;
  using Readers = std::vector<Reader>;

  static constexpr Duration kRenewEvery = std::chrono::seconds(10);
  static constexpr Duration kRetryAfter = std::chrono::seconds(1);  // if too few owners have acknowledged
  static constexpr Duration kAckPatience = std::chrono::milliseconds(500);  // for near owners
  // A subscription outlives its last reader by this time, because a client usually watches again at once.
  static constexpr Duration kLingerFor = std::chrono::seconds(2);
  static constexpr size_t kLingeringMax = 10'000;
  static constexpr size_t kRenewalsPerTickMax = 64;

  explicit Subscriptions(const RingView& view) : view_(view) {}

  void add(const WatchTopic& topic, const std::string& stored_bucket, Reader reader, Time now,
           MessageOutbox& outbox);
  void remove(const WatchTopic& topic, Reader reader, Time now, MessageOutbox& outbox);
  // Returns true once a majority of the owners in the bucket's scope has acknowledged the first Subscribe, or
  // has failed to.
  bool is_settled(const WatchTopic& topic) const { return topics_.at(topic).is_settled; }

  // The next three functions return the readers that must read again.
  Readers on_ack(NodeId from, const SubscribeAck& ack, Time now);
  Readers on_changed(const Changed& changed) const;
  Readers tick(Time now, MessageOutbox& outbox);
  Time tick_due_at() const { return alarms_.empty() ? Time::max() : alarms_.begin()->first; }

  // The next three functions walk all subscriptions. The renewals follow in the next ticks.
  void renew_all(Time now);
  void renew_owned_by(NodeId node, Time now);
  // Renews the subscriptions at members that have become reachable or unreachable.
  void on_view(Time now);

 private:
  struct Subscription {
    std::set<Reader> readers;
    std::string bucket;  // the bucket's stored name
    uint64_t request = 0;
    std::optional<Quorum> acks;  // set while that request is under way
    Time due_at;                 // the deadline for `acks`, or else the time of the next renewal
    Time alarm;                  // `due_at`, or the end of a subscription without readers
    bool is_settled = false;
    bool is_spread = false;  // True once its renewals are staggered against those that began with it.
  };

  void renew(const WatchTopic& topic, Subscription& subscription, Time now, MessageOutbox& outbox);
  void renew_soon(const WatchTopic& topic, Subscription& subscription, Time now);
  void settle(const WatchTopic& topic, Subscription& subscription, Time now, Readers& stale);
  void end(const WatchTopic& topic, MessageOutbox& outbox);
  void send_to_holders(const Subscribe& subscribe, MessageOutbox& outbox) const;
  void set_due(const WatchTopic& topic, Subscription& subscription, Time at);
  void set_alarm(const WatchTopic& topic, Subscription& subscription, Time at);
  Partition partition(const WatchTopic& topic) const;

  const RingView& view_;
  std::map<WatchTopic, Subscription> topics_;
  std::set<std::pair<Time, WatchTopic>> alarms_;
  std::set<NodeId> unreachable_;
  size_t lingering_ = 0;
  uint64_t last_request_ = 0;
};

}  // namespace ringkv
