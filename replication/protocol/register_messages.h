// The messages of consistent buckets (docs/internals/registers.md). Each key is a register, its owners are
// the acceptors, and one of them at a time acts as the proposer. They are sent only once the ring has
// kConsistentBucketsFeature.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/ids.h"
#include "base/requests/atomic_step.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "storage/place.h"
#include "storage/record/record.h"

namespace ringkv {

// A ballot becomes the time of the version that is proposed with it.
using RegisterBallot = HybridTime;

struct RegisterName {
  std::string bucket;  // its stored name
  std::string key;
  Place place = {};  // not sent; the receiving node computes it
};

// ---- Between nodes. The epoch gate covers all three requests.

// Asks an owner to refuse every lower ballot from now on.
struct RegisterPrepare {
  uint64_t request = 0;
  RegisterName name;
  uint64_t epoch = 0;
  RegisterBallot ballot = 0;
};

struct RegisterPromise {
  uint64_t request = 0;
  NodeId replica;
  Status status;
  RegisterBallot promised = 0;  // set if the owner has refused because it promised this ballot
  // The owner's encoded record, with a context that includes its floor. It is nullptr if the owner has
  // neither a record nor a floor.
  std::shared_ptr<const std::string> record = {};
};

// Asks an owner to vote for the one version of this encoded record.
struct RegisterAccept {
  uint64_t request = 0;
  RegisterName name;
  uint64_t epoch = 0;
  std::shared_ptr<const std::string> record;

  // A write's revision, and the revision that it replaces. Both are zero if the round writes nothing or has
  // found nothing. The vote doesn't depend on them.
  struct Descent {
    uint64_t revision = 0;
    uint64_t replaced = 0;
  };
  Descent descent = {};
};

// If the status is ok, the vote is on disk.
struct RegisterVote {
  uint64_t request = 0;
  NodeId replica;
  Status status;
  RegisterBallot promised = 0;  // as in RegisterPromise
};

// Asks the proposer for a round that changes nothing, because the owners' answers to a get did not agree.
struct RegisterRead {
  uint64_t request = 0;
  RegisterName name;
  Duration timeout{};
};

struct RegisterReadReply {
  uint64_t request = 0;
  NodeId replica;
  Status status;
  std::shared_ptr<const std::string> record = {};  // the encoded record that a quorum has voted for
};

// ---- Within one node

// Asks the proposer's own acceptor to give the version a dot and to vote for it. A RegisterVote follows in
// any case.
struct RegisterStamp {
  uint64_t request = 0;
  RegisterName name;
  uint64_t epoch = 0;
  Version version;
  CausalContext seen = {};  // The acceptor joins this into the record's context.
  bool may_exceed_group = false;
  Time deadline = {};
};

// The acceptor sends this message before the record is on disk, so that the other owners sync at the same
// time.
struct RegisterStamped {
  uint64_t request = 0;
  std::shared_ptr<const std::string> record;
  Dot dot;
};

// The sweeper asks the proposer to retire a delete marker or an expired value. There is no answer.
struct RegisterRetire {
  RegisterName name;
};

// All owners have voted for the marker with this dot, so the proposer's acceptor may replace it with a
// tombstone.
struct RegisterBury {
  RegisterName name;
  Dot marker;
};

// A proposer has waited long enough for this attempt's intent. There is no answer.
struct IntentOverdue {
  RegisterName name;
  AtomicAttempt attempt;
};

}  // namespace ringkv
