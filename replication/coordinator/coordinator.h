// The requests of clients under way on this node (Dynamo paper, section 4.5): checks them, finds out which of
// them have been here before, and hands each to those who see it through: Puts, Gets, Scans, Forwards. Each
// request is answered once, by its deadline.
//
// Any node takes any request. A put that this node may not stamp, since it is no owner of the key, goes to
// the first owner in its scope that can be reached. So does every write of a consistent bucket or of a bucket
// that takes updates, even from another owner.
// An owner with a full or stalled disk hands its puts on too. Everything else is coordinated here.
//
// A core: no I/O, no clock of its own. Loop thread.
#pragma once

#include <functional>
#include <string>

#include "base/ring/cluster_view.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/atomic_service.h"
#include "replication/coordinator/forwards.h"
#include "replication/coordinator/hot_keys.h"
#include "replication/coordinator/puts.h"
#include "replication/coordinator/reads/gets.h"
#include "replication/coordinator/reads/scans.h"
#include "replication/coordinator/reads/shared_gets.h"
#include "replication/coordinator/reads/sole_copy.h"
#include "replication/coordinator/register_service.h"
#include "replication/coordinator/request_environment.h"
#include "replication/protocol/core.h"

namespace ringkv {

class Coordinator final : public ProtocolCore {
 public:
  using Settings = CoordinatorSettings;
  using Arrival = ringkv::Arrival;

  // The ring is borrowed and must outlive its use: until the next set_ring.
  Coordinator(const Settings& settings, const Ring& ring)
      : environment_(settings, ring),
        gets_(environment_, std::bind_front(&Puts::on_read, &puts_),
              std::bind_front(&SharedGets::on_read, &shared_gets_)),
        shared_gets_(environment_, gets_),
        puts_(environment_, gets_, std::bind_front(&Coordinator::take_back, this)),
        scans_(environment_, std::bind_front(&Coordinator::get_chosen_version, this)),
        forwards_(environment_) {}

  // Call this before the first request of a boot. The node may have missed writes, and news of updates.
  void on_start(Time now) { puts_.on_start(now); }
  // Call this before the first request for a consistent bucket. The service shares the environment.
  void set_registers(RegisterService& registers) { registers_ = &registers; }
  void set_atomic_writes(AtomicService& atomic_writes) { atomic_writes_ = &atomic_writes; }
  RequestEnvironment& environment() { return environment_; }
  const RequestEnvironment& environment() const { return environment_; }
  // Routes a put again that has certainly not been stamped.
  void take_back(const ReturnedPut& returned, Moment moment, MessageOutbox& outbox);

  // Whatever is under way goes on by the new ring's lists; answers to what was asked by the old one don't
  // count.
  void set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) override;

  // What waits for a node that can't be reached any more is given up, or asked elsewhere.
  void set_view(const ClusterView& view, Moment moment, MessageOutbox& outbox) override;

  // So much later than `wall_now` it may be: times of expiry count from then.
  void set_clock_doubt(Duration doubt) { environment_.clock_doubt = doubt; }
  Duration clock_doubt() const { return environment_.clock_doubt; }
  bool keeps_hints() const { return environment_.settings.hints; }
  const RingView& view() const { return environment_.view; }  // as these two have set it

  // What was sent to the node before may be lost: what is unanswered is sent again.
  void on_link_restored(NodeId node, Moment, MessageOutbox& outbox) override;
  void on_boot(NodeId node, Moment moment, MessageOutbox& outbox) override;

  // While the disk is nearly full this node stamps only deletes. A put fails with this reason if no other
  // owner takes it.
  void refuse_puts(std::string reason) { puts_refused_ = std::move(reason); }
  void take_puts() { puts_refused_.clear(); }
  const std::string& puts_refused() const { return puts_refused_; }

  void on(const Arrival& arrival, ClientPut&& put, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientGet& get, MessageOutbox& outbox);
  std::optional<UpdateOutcome> read_at_once(const KeyReads& reads, WallMicros wall_now) {
    return read_sole_copies(environment_, reads, hot_keys_, wall_now);
  }
  void on(const Arrival& arrival, const ClientScan& scan, MessageOutbox& outbox) {
    start_scan(arrival, scan, nullptr, outbox);
  }
  // Without a cut, the scan reads the live stores.
  void start_scan(const Arrival& arrival, const ClientScan& scan, std::shared_ptr<ScannedCut> cut,
                  MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientLocalGet& get, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientExplain& explain, MessageOutbox& outbox);

  // Gets a consistent key for another core, as ForChosenVersion says. `bucket` is a stored name.
  void get_chosen_version(const Arrival& arrival, std::string_view bucket, std::string_view key,
                          MessageOutbox& outbox);
  // Takes the answer to such a get of a scan.
  void on(const ClientAnswer& answer, Moment moment, MessageOutbox& outbox) {
    scans_.on(answer, moment, outbox);
  }

  // Hands a request on to a node by name: what only that node can answer. UNAVAILABLE at once where it can't
  // be reached.
  void forward(const Arrival& arrival, ClientRequest request, NodeId to, MessageOutbox& outbox);

  // A put that another node, no owner of its key, hands on. Other bodies are the shell's.
  // `arrival.requester` names that node and its number of the request.
  void on(const Arrival& arrival, ForwardedRequest request, MessageOutbox& outbox);
  void on(ForwardedReply reply, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const ForwardProbe& probe, Moment moment, MessageOutbox& outbox) {
    forwards_.on(from, probe, moment.now, outbox);
  }
  void on(NodeId from, const PermitWanted& wanted, Moment moment, MessageOutbox& outbox) {
    puts_.on(from, wanted, moment, outbox);
  }
  void on(NodeId from, const PermitsReset& reset, Moment moment, MessageOutbox& outbox) {
    puts_.on(from, reset, moment, outbox);
  }
  void on(const PermitGiven& given, Moment moment, MessageOutbox& outbox) { puts_.on(given, moment, outbox); }

  void on(PutStamped stamped, Moment moment, MessageOutbox& outbox);
  void on(const StampPutAck& ack, Moment moment, MessageOutbox& outbox);
  void on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox);
  void on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox);
  void on(ReplicaScanReply reply, Moment moment, MessageOutbox& outbox);

  // Answers what is past its deadline, asks others beside owners that are slow.
  void tick(Moment moment, MessageOutbox& outbox) override;
  // Before this time, tick() has no request to look at.
  Time tick_due_at() const override {
    if (under_way() > 0) return Time::min();
    return std::min({puts_.tick_due_at(), gets_.tick_due_at(), environment_.numbers.next_alarm_at()});
  }

  // The store has failed: whatever was stamped may or may not be on disk.
  void fail_all(const Status& why, Time now, MessageOutbox& outbox) override;

  RequestStatistics& statistics() { return environment_.statistics; }
  const RequestStatistics& statistics() const { return environment_.statistics; }
  const HotKeys& hot_keys() const { return hot_keys_; }
  bool writes_former_keys() const { return puts_.writes_former_keys(); }
  bool has_forwarded_to(NodeId node) const { return forwards_.awaits(node); }
  Forwards::Backlog stalled_forwards(Time now, Duration patience) const {
    return forwards_.stalled(now, patience);
  }
  size_t under_way() const {
    return puts_.size() + gets_.size() + shared_gets_.size() + scans_.size() + forwards_.size() +
           (registers_ == nullptr ? 0 : registers_->under_way()) +
           (atomic_writes_ == nullptr ? 0 : atomic_writes_->under_way());
  }

 private:
  Load load(const Arrival& arrival) const;

  // True when the operation was here before, or may have been: it isn't stamped, but answered from what is
  // known.
  bool answered_as_retry(const Arrival& arrival, const ClientPut& put, const BucketDescription& bucket,
                         const Place& place, MessageOutbox& outbox);
  bool answered_from_table(const Arrival& arrival, const ClientPut& put, const BucketDescription& bucket,
                           const Place& place, MessageOutbox& outbox);
  void read_for_retry(const Arrival& arrival, const ClientPut& put, const BucketDescription& bucket,
                      const Place& place, MessageOutbox& outbox);
  // The owners in `declined` have refused to stamp the put, the last of them with `refused`.
  void route(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
             RequestScope scope, std::vector<NodeId> declined, Status refused, MessageOutbox& outbox);
  std::optional<RingView::Route> route_to_first_owner(const BucketDescription& bucket, const Place& place,
                                                      RequestScope scope,
                                                      const std::vector<NodeId>& declined) const;
  void relay(const Arrival& arrival, ClientPut&& put, NodeId owner, MessageOutbox& outbox);
  Status check_may_stamp(const ClientPut& put, const BucketDescription& bucket, const Place& place,
                         RequestScope scope) const;
  void hand_on_again(const Arrival& arrival, const Forwards::Returned& returned, MessageOutbox& outbox);
  void start_get(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox);
  void wake(RequestNumber request, Moment moment, MessageOutbox& outbox);

  RequestEnvironment environment_;
  std::string puts_refused_;
  HotKeys hot_keys_;
  Gets gets_;
  SharedGets shared_gets_;
  Puts puts_;
  Scans scans_;
  Forwards forwards_;
  RegisterService* registers_ = nullptr;
  AtomicService* atomic_writes_ = nullptr;
};

}  // namespace ringkv
