// Takes cuts, keeps them while their clients renew them, and starts their exports (docs/internals/cuts.md).
//
// This core does no I/O. All calls happen on the loop thread.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/requests/admin_requests.h"
#include "replication/coordinator/coordinator.h"
#include "replication/cuts/kept_cut.h"

namespace ringkv {

class CutKeeper final : public ProtocolCore {
 public:
  struct Take {
    std::vector<NodeId> members;  // They are reachable.
    Survey survey;                // of the present ring
  };

  explicit CutKeeper(Coordinator& coordinator)
      : coordinator_(coordinator), environment_(coordinator.environment()) {}

  void on(const Arrival& arrival, Take take, MessageOutbox& outbox);
  // Renews or drops a cut.
  void on(const Arrival& arrival, const ClientCut& request, MessageOutbox& outbox);
  // The scan must name a cut.
  void on(Arrival arrival, ClientScan scan, MessageOutbox& outbox);
  void on(NodeId from, PinReply reply, Moment moment, MessageOutbox& outbox);

  void tick(Moment moment, MessageOutbox& outbox) override;
  Time tick_due_at() const override { return taking_ ? Time::min() : Time::max(); }
  void set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) override;
  // Also drops all cuts.
  void fail_all(const Status& why, Time now, MessageOutbox& outbox) override;

  size_t size() const { return kept_.size(); }

 private:
  struct Taking {
    Arrival arrival;
    Take take;
    std::shared_ptr<KeptCut> cut;
    PinStep step = PinStep::kHold;  // and then kRelease
    Time patient_until;
    std::set<NodeId> awaited;
    std::map<NodeId, PinReply> pins;  // the good answers to this step
    OwnerFailures failures;
  };
  struct Lease {
    std::shared_ptr<KeptCut> cut;
    Time taken_at;
    Time renewed_at;
  };

  void advance(Moment moment, MessageOutbox& outbox);
  void release(Moment moment, MessageOutbox& outbox);
  CutReport report() const;
  void give_up(const Status& why, MessageOutbox& outbox);
  void refuse_as_lost(const Requester& requester, MessageOutbox& outbox);

  Coordinator& coordinator_;
  RequestEnvironment& environment_;
  std::unique_ptr<Taking> taking_;
  std::map<uint64_t, Lease> kept_;
};

}  // namespace ringkv
