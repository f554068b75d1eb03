// The coordinator's side of watches and waiting scans (docs/internals/watches.md). It holds the waits of a
// node's clients. Waits that read the same data form a query, and share its reads. The query of a group watch
// reads from a view of its group (group/group_views.h).
//
// A wait is answered only by a read that began after the wait arrived. An earlier read could be older than
// what the client has seen at another node.
//
// One write can end thousands of waits, and a port encodes the reply for each. So replies leave at a bounded
// rate, and the node serves its other clients between the ticks.
//
// It is a core, so it does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/statistics/metrics.h"
#include "replication/protocol/core.h"
#include "replication/watch/subscriptions.h"
#include "replication/watch/watch_query.h"

namespace ringkv {

class GroupViews;

class Watches final : public ProtocolCore {
 public:
  static constexpr size_t kWaitsMax = 10'000;
  static constexpr size_t kQueryBytesMax = size_t{64} << 20;  // total size of keys, prefixes and bounds
  static constexpr size_t kReadsMax = 512;                    // reads under way; further reads are queued
  // A tick stops sending replies once they reach this total size, as WatchQuery::cost_of() counts it.
  static constexpr size_t kReplyBytesPerTick = size_t{2} << 20;
  // No read begins while the queued replies hold this much.
  static constexpr size_t kQueuedReplyBytesMax = size_t{64} << 20;
  // A failed read is repeated after the pause. The waits get the error if reads keep failing for longer.
  static constexpr Duration kFailurePause = std::chrono::milliseconds(250);
  static constexpr Duration kFailurePatience = std::chrono::seconds(1);

  explicit Watches(const RingView& view, Boot boot = {});
  ~Watches() override;

  // The request must be a watch or a waiting scan. It is answered exactly once, by a WatchAnswer.
  void add(const Requester& requester, const ClientRequest& request, Time now, MessageOutbox& outbox);
  // Takes the reply to a WatchRead.
  void on_read(uint64_t number, ClientReply reply, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const SubscribeAck& ack, Moment moment, MessageOutbox& outbox);
  void on(const Changed& changed, Moment moment, MessageOutbox& outbox);

  // These two functions answer waits with `why`. end_named() ends those whose names lie in [first, last].
  void end_named(const WaitName& first, const WaitName& last, const Status& why, Time now,
                 MessageOutbox& outbox);
  void end_all(const Status& why, Time now, MessageOutbox& outbox);

  // Call these after the coordinator's view has changed. The next ticks subscribe and read again.
  void set_ring(const Ring&, Moment moment, MessageOutbox& outbox) override;
  void set_view(const ClusterView&, Moment moment, MessageOutbox&) override {
    subscriptions_.on_view(moment.now);
  }
  void on_link_restored(NodeId node, Moment moment, MessageOutbox&) override {
    subscriptions_.renew_owned_by(node, moment.now);
  }
  void on_boot(NodeId node, Moment moment, MessageOutbox& outbox) override {
    on_link_restored(node, moment, outbox);
  }

  // A tick looks only at the waits, queries and subscriptions that are due.
  void tick(Moment moment, MessageOutbox& outbox) override;
  Time tick_due_at() const override;

  void add_to(Metrics& metrics) const;

 private:
  using Number = uint64_t;  // identifies a wait or a query; later ones have higher numbers
  using Numbers = std::vector<Number>;
  using Alarms = std::set<std::pair<Time, Number>>;

  struct Wait {
    Requester requester;
    WaitName name;
    Number query = 0;  // 0 once the wait's reply is queued
    std::string after;
    Time alarm;  // first the end of the waiting time, and then the deadline
    Time deadline;
    Time arrived;
  };

  struct Query {
    enum class State : uint8_t { kIdle, kQueued, kReading, kPausing };

    WatchQuery asked;
    KeyIdentity identity;
    Duration read_timeout = kRequestTimeoutDefault;
    // The waits are grouped by cursor, so that a read that finds no change visits none of them.
    std::map<std::string, std::set<Number>> waits = {};
    size_t size = 0;                // the total number of waits
    std::set<Number> overdue = {};  // The next read answers these waits, changed or not.

    std::optional<WatchTopic> topic = {};  // set once the query has subscribed
    std::string stored_bucket = {};        // the bucket of that topic
    State state = State::kIdle;
    bool is_stale = true;       // Something may have changed since its last read began.
    bool has_read = false;      // One of its reads has succeeded.
    Number last_covered = 0;    // the last wait that had arrived when its last read began
    Time read_began = {};       // when its last read began
    std::string position = {};  // the cursor of an empty page; the scan continues after it
    Time alarm = Time::max();   // when it reads again without a notice
    Time failing_since = {};    // valid while `failure` is set
    Status failure = {};
    Number group_view = 0;  // only for a group watch
  };

  struct QueuedReply {
    ClientReply reply;
    size_t bytes = 0;
    bool has_news = false;
    Numbers waits;  // The last wait is served first. Some may have ended meanwhile.
  };

  struct Counts {
    uint64_t changed = 0;
    uint64_t unchanged = 0;
    uint64_t ended = 0;
    uint64_t refused = 0;
    uint64_t reads = 0;
    uint64_t notices = 0;
  };

  Result<Number> query_for(const ClientRequest& request, Time now, MessageOutbox& outbox);
  void advance(Number number, Time now, MessageOutbox& outbox);
  Status subscribe(Number number, Query& query, Time now, MessageOutbox& outbox);
  void unsubscribe(Number number, Query& query, Time now, MessageOutbox& outbox);
  void forget(Number number, Time now, MessageOutbox& outbox);
  void read_again(const Numbers& queries, Time now, MessageOutbox& outbox);
  void start_reads(Time now, MessageOutbox& outbox);
  void read_view(Number number, Query& query, Time now, MessageOutbox& outbox);
  void take_result(Number number, Query& query, ClientReply& reply, Moment moment, MessageOutbox& outbox);
  void take_failure(Number number, Query& query, const Status& why, Time now, MessageOutbox& outbox);
  void on_wait_due(Number number, Time now, MessageOutbox& outbox);
  void set_alarm(Number number, Query& query, Time at);

  static Numbers waits_up_to(const Query& query, Number last, const std::string* except_cursor = nullptr);
  void queue_reply(const Numbers& waits, const ClientReply& reply, bool has_news);
  void send_replies(MessageOutbox& outbox);
  void answer(const Numbers& waits, ClientReply reply, uint64_t& count, MessageOutbox& outbox);
  void end(const Numbers& waits, const Status& why, Time now, MessageOutbox& outbox);
  Requester remove(Number number);
  void leave_query(Number number, Wait& wait);

  const RingView& view_;
  Subscriptions subscriptions_;
  const std::unique_ptr<GroupViews> groups_;
  std::map<Number, Wait> waits_;
  std::set<std::pair<WaitName, Number>> names_;
  Alarms wait_alarms_;
  std::map<Number, Query> queries_;
  std::unordered_map<KeyIdentity, Number> by_identity_;
  Alarms query_alarms_;
  std::deque<Number> queued_;
  std::deque<QueuedReply> replies_;
  size_t queued_reply_bytes_ = 0;
  size_t sent_bytes_ = 0;  // reply bytes sent since the last tick began
  size_t reads_ = 0;       // reads under way, including those of queries that are gone
  size_t query_bytes_ = 0;
  Number last_number_ = 0;
  Counts counts_;
};

}  // namespace ringkv
