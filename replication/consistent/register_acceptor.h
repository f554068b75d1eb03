// An owner's side of the registers: it promises ballots and votes for versions. Each step runs under its
// key's latch at the replica, so it sees every earlier change of the key. It is a core, and does no I/O.
#pragma once

#include <optional>
#include <string>

#include "replication/consistent/promises.h"
#include "replication/protocol/ring_view.h"
#include "replication/replica/replica.h"

namespace ringkv {

class RegisterAcceptor {
 public:
  // All of these must outlive the acceptor.
  struct Parts {
    Replica& replica;
    RecordStore& store;
    const Wholeness& wholeness;
    LeafLimits leaf_limits;
  };

  // `puts_refused` is the reason why the disk takes no new values, or empty.
  RegisterAcceptor(const Parts& parts, const RingView& view, Promises& promises,
                   const std::string& puts_refused)
      : parts_(parts), view_(view), promises_(promises), puts_refused_(puts_refused) {}

  void on(NodeId from, RegisterPrepare prepare, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RegisterAccept accept, Moment moment, MessageOutbox& outbox);
  void on(RegisterStamp stamp, Moment moment, MessageOutbox& outbox);
  void on(RegisterBury bury, Moment moment, MessageOutbox& outbox);

  // An incomplete owner must not vote, because it may have forgotten its promises. A future owner may vote
  // before the ring is switched, because it has made no promise that counts yet.
  bool may_vote(Partition partition) const;
  // Returns this node's record of the key, unless that is large or needs a read from disk. It may be out of
  // date.
  std::optional<Record> copy_at_hand(const Place& place) const;
  const BucketSizes& bucket_sizes() const { return parts_.replica.bucket_sizes(); }

 private:
  template <class Answer>
  KeyStep step_for(NodeId from, RequestNumber request, RegisterName& name, Time now) const;
  Status check_may_vote(const Place& place, uint64_t epoch) const;

  RegisterPromise promise(const RegisterPrepare& prepare, const Record& held, MessageOutbox& outbox);
  RegisterVote vote(const RegisterAccept& accept, Record arriving, const RecordHead& newest,
                    const Record& held, MessageOutbox& outbox);
  RegisterVote stamp(const RegisterStamp& stamp, const RecordHead& newest, Record held,
                     MessageOutbox& outbox);
  void bury(const RegisterBury& bury, const RecordHead& newest, const Record& held, Moment moment,
            MessageOutbox& outbox);
  void store_synced(const Place& place, EncodedRecord record, const RecordHead& newest,
                    MessageOutbox& outbox);

  const Parts parts_;
  const RingView& view_;
  Promises& promises_;
  const std::string& puts_refused_;
};

}  // namespace ringkv
