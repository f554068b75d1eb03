#include "replication/consistent/registers.h"

#include <functional>

#include "base/ring/features.h"

namespace ringkv {

Registers::Registers(Coordinator& coordinator, const RegisterAcceptor::Parts& parts, RegisterBallot ceiling)
    : view_(coordinator.view()),
      promises_(parts.store, ceiling),
      acceptor_(parts, view_, promises_, coordinator.puts_refused()),
      reads_(coordinator.environment(), statistics_),
      proposer_(coordinator.environment(), promises_, acceptor_, reads_, statistics_,
                std::bind_front(&Coordinator::take_back, &coordinator)) {
  coordinator.set_registers(*this);
}

// Without the feature, no node has promised anything.
void Registers::raise_fence(Partition partition) {
  if (view_.ring().description().features.contains(kConsistentBucketsFeature))
    promises_.raise_fence(partition);
}

void Registers::set_ring(const Ring&, Moment moment, MessageOutbox& outbox) {
  proposer_.on_ring(moment, outbox);
  reads_.on_ring(moment.now, outbox);
}

void Registers::set_view(const ClusterView&, Moment moment, MessageOutbox& outbox) {
  proposer_.on_view(moment, outbox);
  reads_.on_view(moment.now, outbox);
}

void Registers::on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) {
  proposer_.on_link_restored(node, outbox);
  reads_.on_link_restored(node, moment.now, outbox);
}

void Registers::tick(Moment moment, MessageOutbox& outbox) {
  proposer_.tick(moment, outbox);
  reads_.tick(moment, outbox);
}

void Registers::fail_all(const Status& why, Time now, MessageOutbox& outbox) {
  proposer_.fail_all(why, now, outbox);
  reads_.fail_all(why, now, outbox);
}

void Registers::add_to(Metrics& metrics) const {
  metrics.counter("registers.rounds", statistics_.rounds,
                  "Rounds that this node has begun for keys of consistent buckets.");
  metrics.counter("registers.refused_ballots", statistics_.refused_ballots,
                  "Rounds that were repeated because an owner had promised a higher ballot.");
  metrics.counter("registers.conditions_failed", statistics_.conditions_failed,
                  "Writes whose condition was false.");
  metrics.counter("registers.quick_gets", statistics_.quick_gets,
                  "Gets of consistent keys that needed no round.");
  metrics.counter("registers.gets_by_round", statistics_.gets_by_round,
                  "Gets of consistent keys that needed a round.");
  metrics.counter("registers.retired", statistics_.retired,
                  "Delete markers and expired values that this node has retired.");
}

}  // namespace ringkv
