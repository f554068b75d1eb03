// The owner's side of watches. It knows which coordinators want to hear of changes to which topics. It keeps
// that only in memory, because a coordinator subscribes again when an owner restarts.
//
// It is a core, so it does no I/O. All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <set>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "replication/protocol/core.h"
#include "replication/protocol/messages.h"
#include "storage/record_store.h"

namespace ringkv {

class Subscribers final : public ProtocolCore {
 public:
  // Beyond this, a subscription is refused, and its coordinator reads once a second instead.
  static constexpr size_t kSubscriptionsMax = 100'000;

  void on_subscribe(NodeId from, const Subscribe& subscribe, Time now, MessageOutbox& outbox);
  // Call this once gets can see the commit. It costs two hash lookups for each key, and nothing at all while
  // there is no subscription.
  void on_committed(const Commit& commit, MessageOutbox& outbox) const;
  // Forgets the subscriptions whose lease has ended.
  void tick(Moment moment, MessageOutbox&) override;

  size_t size() const { return leases_.size(); }
  bool has_groups() const { return group_leases_ > 0; }

 private:
  static constexpr size_t kLapsesPerTickMax = 1024;

  struct Subscriber {
    NodeId node;
    Time until;
  };

  void remove(WatchTopic topic, NodeId node);

  std::unordered_map<WatchTopic, std::vector<Subscriber>, WatchTopic::Hash> topics_;
  std::set<std::tuple<Time, WatchTopic, NodeId>> leases_;
  size_t group_leases_ = 0;
};

}  // namespace ringkv
