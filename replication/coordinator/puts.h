// The puts and deletes that this node coordinates, as an owner of their keys: stamps each where its previous
// versions are known, sends the record that results to the other owners, has hints kept for those that can't
// take it now, and answers once W have acknowledged (replication/coordinator/put_copies.h says who counts).
//
// An answered put lingers until its other owners have acknowledged it too, or can't and a hint is kept, or
// its deadline has passed: who is silent for too long gets a hint then, and who acknowledges after all has
// its hint cancelled, so that slow nodes alone leave no hints behind. Bounded: a put that doesn't fit any
// more has its hints kept at once, and is forgotten.
//
// A write begins once it has the other owners' permits (replication/coordinator/permits.h). An update then
// waits for a read of its key. From its stamp on it is a put like any other. The updates of a busy key share
// those steps (replication/coordinator/shared_stamps.h).
//
// A run of imports is one put too (docs/internals/runs.md). It leaves no hints and never lingers. Its answer
// waits a while for all owners that can be reached. So does the read before a restore's single write.
//
// Of a write there are three answers: ok; refused, before anything was stamped; unknown, afterwards.
#pragma once

#include <chrono>
#include <functional>
#include <set>
#include <vector>

#include "base/slot_table.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/hint_delays.h"
#include "replication/coordinator/permits.h"
#include "replication/coordinator/put_request.h"
#include "replication/coordinator/reads/gets.h"
#include "replication/coordinator/request_environment.h"
#include "replication/coordinator/returned_put.h"
#include "replication/coordinator/shared_stamps.h"
#include "replication/coordinator/stamp_draft.h"

namespace ringkv {

class Puts {
 public:
  static constexpr size_t kLingeringMax = 10'000;
  static constexpr size_t kLingeringBytesMax = size_t{32} << 20;

  // A write waits for a silent owner's permit for half of its timeout, but at least for this long.
  static constexpr Duration kPermitPatienceMin = std::chrono::milliseconds(100);

  using OnReturned = std::function<void(const ReturnedPut&, Moment, MessageOutbox&)>;

  Puts(RequestEnvironment& environment, Gets& gets, OnReturned on_returned)
      : environment_(environment), gets_(gets), on_returned_(std::move(on_returned)) {}

  // The put was checked, this node owns its key, and there is room for it. If `stamps_updates` is false,
  // another owner stamps the updates of the key. A put without a context is then returned if the key turns
  // out to hold a typed value.
  void start(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
             RequestScope scope, bool stamps_updates, MessageOutbox& outbox);

  // All writes of such a bucket belong to their keys' first owners. `bucket` is a stored name.
  bool takes_updates(std::string_view bucket) const { return permits_.takes_updates(bucket); }
  void on(NodeId from, const PermitWanted& wanted, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const PermitsReset& reset, Moment moment, MessageOutbox& outbox);
  void on(const PermitGiven& given, Moment moment, MessageOutbox& outbox);
  // See PeerState::writes_former_keys.
  bool writes_former_keys() const;

  // False: not one of these.
  bool add_requester(RequestNumber request, const Requester& requester);
  bool on(const ReplicaGetReply& reply, Moment moment, MessageOutbox& outbox);
  bool on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox);

  void on_read(RequestNumber update, Result<Record> read, bool confirmed, Moment moment,
               MessageOutbox& outbox);
  void on(PutStamped stamped, Moment moment, MessageOutbox& outbox);
  void on(const StampPutAck& ack, Moment moment, MessageOutbox& outbox);

  // Looks at the puts whose deadline has come, or whose owners have been silent for too long.
  void tick(Moment moment, MessageOutbox& outbox);
  Time tick_due_at() const { return std::min(puts_.none_due_before(), permits_.tick_due_at()); }

  void on_start(Time now);
  // By the new ring's lists, under new numbers: answers counted together are of one epoch.
  void on_ring(Moment moment, MessageOutbox& outbox);
  void on_view(Moment moment, MessageOutbox& outbox);
  void on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox);
  void on_boot(NodeId node, Moment moment, MessageOutbox& outbox);
  void fail_all(const Status& why, Moment moment, MessageOutbox& outbox);

  size_t size() const { return puts_.size() - lingering_; }  // not answered yet
  size_t lingering() const { return lingering_; }

 private:
  void enter_operation(RequestNumber request);
  void wake_at(RequestNumber request, Time time);
  void wake_when_patience_ends(RequestNumber request, Time asked_at);
  void wake(RequestNumber request, Moment moment, MessageOutbox& outbox);
  // Returns false if the write has to wait. begin() is then called again.
  bool take_permits(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void begin(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void resume_waiting(Moment moment, MessageOutbox& outbox);
  // Returns true if the write begins anew, because this node has stood still since it began to read.
  bool begins_anew(RequestNumber request, Moment moment, MessageOutbox& outbox);
  template <class Counts>
  Permits::Writes begun_writes(Counts counts) const;
  void begin_put(RequestNumber request, StampDraft&& draft, Moment moment, MessageOutbox& outbox);
  void start_update(RequestNumber request, StampDraft draft, Moment moment, MessageOutbox& outbox);
  void begin_update(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void begin_waiting_updates(const std::vector<std::vector<RequestNumber>>& lists, Moment moment,
                             MessageOutbox& outbox);
  void stamp_update(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void wake_update(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void begin_riders_alone(RequestNumber carrier, Moment moment, MessageOutbox& outbox);
  void answer_riders(const PutRequest& carrier, const ClientReply& reply, Moment moment,
                     MessageOutbox& outbox);
  void read_record(RequestNumber request, Time deadline, Moment moment, MessageOutbox& outbox);
  void stamp_after_check(RequestNumber request, const Result<Record>& read, Moment moment,
                         MessageOutbox& outbox);
  bool is_only_owner(Partition partition) const;
  bool may_lack_writes(const PutRequest::Asked& asked, Time now) const;
  void note_end(PutRequest& put, Time now, MessageOutbox& outbox);
  void read_first(RequestNumber request, StampPut stamp, Moment moment, MessageOutbox& outbox);
  void ask(NodeId owner, RequestNumber request, const PutRequest& put, MessageOutbox& outbox) const;
  void stamp(RequestNumber request, StampPut&& stamp, Moment moment, MessageOutbox& outbox);
  void stamp_run(RequestNumber request, std::vector<StampPut> stamps, Moment moment, MessageOutbox& outbox);
  void return_for_typed_value(RequestNumber request, Moment moment, MessageOutbox& outbox);

  // ---- puts_replicating.cc: what was stamped goes out
  PutCopies copies_of(const PutRequest& put, Time now) const;
  // To the owners that don't hold it.
  void send_out(RequestNumber request, PutRequest& put, Moment moment, MessageOutbox& outbox);
  void send_copy(NodeId owner, RequestNumber request, const PutRequest& put, MessageOutbox& outbox) const;
  void send_hint(const PutCopies::Hint& hint, RequestNumber request, const PutRequest& put,
                 MessageOutbox& outbox) const;
  void cancel(const std::vector<PutCopies::Hint>& hints, const PutRequest& put, MessageOutbox& outbox) const;
  bool leaves_hints(const PutRequest& put) const {
    return environment_.settings.hints && !put.asked().is_run;
  }
  void ask_keepers(RequestNumber request, PutRequest& put, Moment moment, MessageOutbox& outbox);
  void replicate_anew(RequestNumber request, Moment moment, MessageOutbox& outbox);
  // False: there is nobody to wait for, or no room to.
  bool linger(PutRequest& put, Moment moment, MessageOutbox& outbox);
  void end_lingering(RequestNumber request);
  static size_t lingering_bytes_of(const PutRequest& put);

  // Answers when it is decided.
  void advance(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void advance_run(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void advance_reading(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void stamp_after_read(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void fail(RequestNumber request, const std::string& why, Moment moment, MessageOutbox& outbox);
  bool fails_for_its_owners(RequestNumber request, Moment moment, MessageOutbox& outbox);
  bool fails_for_its_bucket(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void expire(RequestNumber request, Moment moment, MessageOutbox& outbox);
  void finish(RequestNumber request, ClientReply&& reply, Moment moment, MessageOutbox& outbox);
  // `doer` is the put itself, or its carrier.
  void answer(PutRequest& put, const PutRequest& doer, ClientReply&& reply, Time now, MessageOutbox& outbox);
  ClientReply receipt_of(const PutRequest& put) const;
  ClientReply unknown_outcome(const PutRequest& put, std::string_view reason) const;
  uint32_t acknowledged_bits(const PutRequest& put) const;

  RequestEnvironment& environment_;
  Gets& gets_;
  const OnReturned on_returned_;
  HintDelays hint_delays_{environment_.view, environment_.settings.hint_delay};
  Permits permits_{environment_.view, environment_.numbers};
  SlotTable<PutRequest> puts_;
  std::set<RequestNumber> waiting_;  // These wait for permits.
  SharedStamps shared_stamps_{puts_};
  size_t lingering_ = 0;  // of them
  size_t lingering_bytes_ = 0;
};

}  // namespace ringkv
