// The views of the groups that a node's clients watch (docs/internals/watches.md). There is one view for each
// bucket, prefix and site. A view's readers are the queries of Watches. This class is part of that core, and
// does no I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/environment/random.h"
#include "base/statistics/metrics.h"
#include "replication/watch/group/group_view.h"
#include "replication/watch/subscriptions.h"

namespace ringkv {

class GroupViews {
 public:
  using Number = uint64_t;
  using Readers = Subscriptions::Readers;

  static constexpr size_t kViewsMax = 1000;
  static constexpr size_t kBytesMax = size_t{256} << 20;
  static constexpr size_t kReadsMax = 512;  // Beyond this, each view has one read at a time.
  // A view outlives its last reader by this time.
  static constexpr Duration kLingerFor = std::chrono::seconds(30);

  GroupViews(const RingView& ring, Subscriptions& subscriptions, Boot boot)
      : ring_(ring), subscriptions_(subscriptions), ids_(boot.value) {}

  // Returns true if the number belongs to a view or to a view's read, and false if it belongs to a query.
  static bool owns(Number number) { return number > kFirstNumber; }

  // Returns the number of the group watch's view.
  Result<Number> add(const WatchQuery& query, Number reader, Time now, MessageOutbox& outbox);
  void remove(Number number, Number reader, Time now, MessageOutbox& outbox);
  void forget_unused(Time now, MessageOutbox& outbox);
  // See GroupView::answer(). The cursor must be that of a query which was added.
  std::optional<GroupAnswer> answer(Number number, const std::string& cursor, GroupView::Arrivals arrived);

  // Schedules a comparison, because notices may have been lost before the subscription was made or renewed.
  void on_subscribed(Number number);
  void on_changed(Number number, const Changed& changed);
  void on_ring(Time now, MessageOutbox& outbox);
  // The next two functions return the readers of the views whose rounds have ended.
  Readers on_read(Number read, ClientReply&& reply, Moment moment, MessageOutbox& outbox);
  Readers tick(Moment moment, MessageOutbox& outbox);
  Time tick_due_at() const { return alarms_.empty() ? Time::max() : alarms_.begin()->first; }

  void add_to(Metrics& metrics) const;

 private:
  static constexpr Number kFirstNumber = Number{1} << 63;

  struct Entry {
    Number number;
    GroupView view;
    std::set<Number> readers = {};
    std::optional<std::string> stored_bucket = {};
    std::optional<WatchTopic> topic = {};  // set once the view has subscribed
    Time ends_at = Time::max();
    Time alarm = Time::max();
  };
  struct Read {
    Number view = 0;
    uint64_t state_id = 0;
    std::string key;
  };

  void follow_ring(Entry& entry, Time now, MessageOutbox& outbox);
  bool read_on(Entry& entry, Moment moment, MessageOutbox& outbox);
  void reset(Entry& entry, const Status& why, Time now);
  void forget(Number number, Time now, MessageOutbox& outbox);
  void set_alarm(Entry& entry);
  Status no_room() const;

  const RingView& ring_;
  Subscriptions& subscriptions_;
  SeededRandom ids_;
  std::map<Number, Entry> views_;
  std::unordered_map<KeyIdentity, Number> by_identity_;
  std::unordered_map<Number, Read> reads_;
  std::set<std::pair<Time, Number>> alarms_;
  Number last_number_ = kFirstNumber;
  size_t bytes_ = 0;
  uint64_t comparisons_ = 0;
};

}  // namespace ringkv
