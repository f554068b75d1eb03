// The reads that this node coordinates. Any node does: to ask the owners itself is one hop less than to have
// an owner ask them.
//
// A quorum read is answered once it is confirmed, or marked as unconfirmed where too few owners can be
// reached in time. Owners that differ are repaired: on the way, as far as the confirmation needs them, or
// afterwards.
//
// A get with r below a majority is answered from the nearest complete copies, and is always marked as
// unconfirmed. Its owners are compared and repaired after the answer.
#pragma once

#include <functional>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/slot_table.h"
#include "base/statistics/bounded_loads.h"
#include "base/statistics/latency_estimate.h"
#include "base/statistics/stall_watch.h"
#include "replication/coordinator/reads/get_request.h"
#include "replication/coordinator/reads/hedge_budget.h"
#include "replication/coordinator/reads/repair_watch.h"
#include "replication/coordinator/reads/stragglers.h"
#include "replication/coordinator/request_environment.h"

namespace ringkv {

inline RequestKind request_kind_of(const GetRequest::Question& question) {
  return question.shows(ForClient::Shows::kExistence) ? RequestKind::kExists : RequestKind::kGet;
}

class Gets {
 public:
  static constexpr Duration kHedgeAfterMin = std::chrono::milliseconds(2);
  // Until some other node's answers have been measured.
  static constexpr Duration kHedgeAfterUnmeasured = std::chrono::milliseconds(50);
  // So many comparisons after an early answer run at once, and one for each key. Further gets compare
  // nothing.
  static constexpr size_t kComparisonsMax = 1'000;
  static constexpr Duration kComparisonTimeout = std::chrono::seconds(2);

  // Gets the merged record of a read for an update, and whether that is confirmed. Such a read repairs
  // nobody, because the update sends the owners its own record.
  using OnRead =
      std::function<void(RequestNumber update, Result<Record> read, bool confirmed, Moment, MessageOutbox&)>;

  // Gets the answer of a shared read. It must not call back.
  using OnSharedRead = std::function<void(uint64_t read, ClientReply&& reply)>;

  Gets(RequestEnvironment& environment, OnRead on_read, OnSharedRead on_shared_read)
      : environment_(environment), on_read_(std::move(on_read)), on_shared_read_(std::move(on_shared_read)) {}

  // The question was checked, and there is room for it.
  void start(const Requester& requester, GetRequest::Question&& question, Moment moment,
             MessageOutbox& outbox);

  void on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox);
  void on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox);

  void wake(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox);
  Time tick_due_at() const { return gets_.none_due_before(); }
  void on_ring(Moment moment, MessageOutbox& outbox);  // all begin anew
  void on_view(Moment moment, MessageOutbox& outbox);
  void on_link_restored(NodeId node, MessageOutbox& outbox);
  void fail_all(const Status& why, MessageOutbox& outbox);

  bool contains(RequestNumber request) const {
    return gets_.contains(request) || stragglers_.contains(request) || repairs_.contains(request);
  }
  size_t size() const { return gets_.size() - compared_keys_.size(); }  // not answered yet

 private:
  struct Pace {
    Pace(LatencyEstimate& usual_silence, LatencyEstimate& usual_far_silence)
        : near_stalls(usual_silence), far_stalls(usual_far_silence) {}

    std::optional<LatencyEstimate> answers;
    StallWatch near_stalls;
    StallWatch far_stalls;  // used instead while the node is far
    RecentLoad load;
  };

  Result<GetRequest::Plan> plan(const GetRequest::Question& question, Time now) const;
  void put_loaded_last(std::vector<NodeId>& owners, Time now) const;
  void put_stalled_last(std::vector<NodeId>& owners, Time now) const;
  void put_catching_up_last(GetRequest::Plan& plan, bool includes_self) const;
  void put_nearest_first(std::vector<NodeId>& owners) const;
  void plan_other_list(const GetRequest::Question& question, RequestScope scope,
                       const BucketDescription& bucket, GetRequest::Plan& plan) const;
  RequestNumber insert(const Requester& requester, GetRequest::Question&& question, GetRequest::Plan&& plan,
                       Time started);
  void advance(RequestNumber request, Moment moment, MessageOutbox& outbox);
  bool advance_repair(RequestNumber request, GetRequest& get, Moment moment, MessageOutbox& outbox);
  void answer_early(RequestNumber request, GetRequest& get, Moment moment, MessageOutbox& outbox);
  bool may_compare(const GetRequest& get) const;
  void ask(const GetRequest& get, RequestNumber request, GetRequest::Ask ask, MessageOutbox& outbox) const;
  void repair(const GetRequest& get, RequestNumber request, const std::vector<NodeId>& owners,
              MessageOutbox& outbox);
  void set_alarm(RequestNumber request, const GetRequest& get);
  void finish(RequestNumber request, ClientReply&& reply, Moment moment, MessageOutbox& outbox);
  void answer(const GetRequest& get, ClientReply&& reply, Time now, MessageOutbox& outbox);
  void forget(RequestNumber request);
  void hand_to_update(RequestNumber request, Moment moment, MessageOutbox& outbox);
  Pace& pace_of(NodeId node) {
    return paces_.try_emplace(node, usual_silence_, usual_far_silence_).first->second;
  }
  StallWatch& stalls_of(NodeId node, Pace& pace) const {
    return environment_.view.is_far(node) ? pace.far_stalls : pace.near_stalls;
  }
  Duration usual_of(NodeId node) const;
  Duration allowance(NodeId node) const { return hedges_.allowance(usual_of(node)); }

  RequestEnvironment& environment_;
  const OnRead on_read_;
  const OnSharedRead on_shared_read_;
  SlotTable<GetRequest> gets_;
  std::unordered_set<KeyIdentity> compared_keys_;  // one for each comparison in `gets_`
  Stragglers stragglers_;
  RepairWatch repairs_{environment_.statistics};
  HedgeBudget hedges_;
  LatencyEstimate usual_silence_;  // of other nodes that are near
  LatencyEstimate usual_far_silence_;
  std::unordered_map<NodeId, Pace> paces_;
};

}  // namespace ringkv
