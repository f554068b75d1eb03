// Serves consistent buckets on one node (docs/internals/registers.md). This class owns the acceptor, the
// proposer and the gets, and dispatches each message to them. It is a core, so it does no I/O. All calls
// happen on the loop thread.
#pragma once

#include <cstddef>
#include <utility>

#include "base/statistics/metrics.h"
#include "replication/consistent/register_proposer.h"
#include "replication/consistent/register_reads.h"
#include "replication/coordinator/coordinator.h"
#include "replication/protocol/core.h"

namespace ringkv {

class Registers final : public RegisterService, public ProtocolCore {
 public:
  // The coordinator must outlive this object, and sends it the requests for consistent buckets from now on.
  Registers(Coordinator& coordinator, const RegisterAcceptor::Parts& parts, RegisterBallot ceiling);

  Status check_may_propose(const Place& place, std::string_view key) const override {
    return proposer_.check_may_propose(place, key);
  }
  void write(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
             MessageOutbox& outbox) override {
    proposer_.write(arrival, std::move(put), bucket, std::move(place), outbox);
  }
  void read(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox) override {
    reads_.start(arrival, std::move(question), outbox);
  }
  bool add_requester(const Place& place, RequestNumber write, const Requester& requester) override {
    return proposer_.add_requester(place, write, requester);
  }
  size_t under_way() const override { return proposer_.under_way() + reads_.size(); }

  void on(NodeId from, RegisterPrepare prepare, Moment moment, MessageOutbox& outbox) {
    acceptor_.on(from, std::move(prepare), moment, outbox);
  }
  void on(NodeId from, RegisterAccept accept, Moment moment, MessageOutbox& outbox) {
    proposer_.on_rival(accept);
    acceptor_.on(from, std::move(accept), moment, outbox);
  }
  void on(NodeId, RegisterStamp stamp, Moment moment, MessageOutbox& outbox) {
    acceptor_.on(std::move(stamp), moment, outbox);
  }
  void on(NodeId, RegisterBury bury, Moment moment, MessageOutbox& outbox) {
    acceptor_.on(std::move(bury), moment, outbox);
  }
  void on(NodeId from, RegisterRead read, Moment moment, MessageOutbox& outbox) {
    proposer_.on(from, std::move(read), moment, outbox);
  }
  void on(NodeId, RegisterRetire retire, Moment moment, MessageOutbox& outbox) {
    proposer_.on(std::move(retire), moment, outbox);
  }
  void on(NodeId, const RegisterPromise& promise, Moment moment, MessageOutbox& outbox) {
    proposer_.on(promise, moment, outbox);
  }
  void on(NodeId, RegisterStamped stamped, Moment moment, MessageOutbox& outbox) {
    proposer_.on(std::move(stamped), moment, outbox);
  }
  void on(NodeId, const RegisterVote& vote, Moment moment, MessageOutbox& outbox) {
    proposer_.on(vote, moment, outbox);
  }
  void on(NodeId, const RegisterReadReply& reply, Moment moment, MessageOutbox& outbox) {
    reads_.on(reply, moment, outbox);
  }
  void on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox) {
    reads_.on(std::move(reply), moment, outbox);
  }

  // Call this after an anti-entropy round has helped to fill the partition.
  void raise_fence(Partition partition);

  // Call each of these after the coordinator's function of the same name.
  void set_ring(const Ring&, Moment moment, MessageOutbox& outbox) override;
  void set_view(const ClusterView&, Moment moment, MessageOutbox& outbox) override;
  void on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) override;
  void tick(Moment moment, MessageOutbox& outbox) override;
  void fail_all(const Status& why, Time now, MessageOutbox& outbox) override;

  // Counts gets that sole_owner_reply() has answered.
  void count_quick_gets(uint64_t gets) { statistics_.quick_gets += gets; }
  const RegisterStatistics& statistics() const { return statistics_; }
  void add_to(Metrics& metrics) const;

 private:
  const RingView& view_;
  RegisterStatistics statistics_;
  Promises promises_;
  RegisterAcceptor acceptor_;
  RegisterReads reads_;
  RegisterProposer proposer_;
};

}  // namespace ringkv
