// One put (or delete) under way at its coordinator: from what it reads first to W acknowledgements (Dynamo
// paper, section 4.5), and on until its slow owners have it or a hint is kept for them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "replication/coordinator/owner_failures.h"
#include "replication/coordinator/permits.h"
#include "replication/coordinator/put_copies.h"
#include "replication/coordinator/request_statistics.h"
#include "replication/coordinator/stamp_draft.h"
#include "replication/protocol/messages.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/request_scope.h"

namespace ringkv {

class PutRequest {
 public:
  struct Asked {
    std::string bucket;
    std::string key;
    Place place;
    Conflict conflict = Conflict::kSiblings;
    uint32_t w = 0;  // as asked; 0: the bucket's default
    bool primary = false;
    bool sync = true;
    Time deadline;
    OperationId operation;
    size_t held_bytes = 0;
    RequestKind counted_as = RequestKind::kPut;
    uint64_t api_token = 0;  // the operation's
    RequestScope scope = {};
    bool is_run = false;          // `key` and `place` are then those of its first key.
    bool reads_versions = false;  // Other writes read only if this node may lack some.
    bool is_of_restore = false;   // See replication/coordinator/restore_rules.h.

    // Other writes go on even if their read fails.
    bool needs_read() const { return reads_versions && !is_of_restore; }
  };

  // It waits for permits, and is no update. An update waits in its own stage.
  struct Waiting {
    StampDraft draft;
  };
  // It has its client's context, and waits for a read that Gets makes, because this node may lack an update.
  struct Checking {
    StampPut stamp;
  };
  // It asks owners what there is to replace; nothing has been stamped.
  struct Reading {
    StampPut stamp;
    Quorum answers;
    CausalContext held;
    bool has_seen_typed = false;
  };
  // An update waits for its read, which Gets makes. Nothing has been stamped.
  struct Updating {
    // See replication/coordinator/shared_stamps.h. A rider stays in this stage until it is answered.
    enum class Role : uint8_t { kOnItsOwn, kWaits, kRides, kRidesStamped };

    StampPut stamp;
    StampUpdate update;
    Role role = Role::kOnItsOwn;
  };
  // The own replica has been asked, and may have stamped it.
  struct Stamping {};
  // Stamped: the record is on its way to all owners.
  struct Replicating {
    SharedBytes record;  // of a run: all its records
    CausalContext context;
    bool siblings_stay = false;
    PutCopies copies;
    bool answered = false;        // it lingers for its slow owners
    bool leaves_version = false;  // An owner holds a version that the run has not replaced.
  };
  using Stage = std::variant<Stamping, Waiting, Checking, Reading, Updating, Replicating>;

  PutRequest(Requester requester, Asked&& asked, Time started)
      : asked_(std::move(asked)),
        requesters_{requester},
        started_(started),
        half_time_(started + (asked_.deadline - started) / 2) {}
  // Makes a carrier. It has no requester of its own.
  PutRequest(std::vector<RequestNumber> riders, Asked&& asked, Time started, Time half_time)
      : asked_(std::move(asked)), started_(started), half_time_(half_time), riders_(std::move(riders)) {}

  // A retry of the same operation waits for the same outcome.
  void add_requester(Requester requester) { requesters_.push_back(requester); }

  Stage& stage() { return stage_; }
  const Stage& stage() const { return stage_; }
  bool may_be_written() const {
    if (const auto* updating = std::get_if<Updating>(&stage_))
      return updating->role == Updating::Role::kRidesStamped;
    return std::holds_alternative<Stamping>(stage_) || std::holds_alternative<Replicating>(stage_);
  }
  bool is_answered() const {
    const auto* replicating = std::get_if<Replicating>(&stage_);
    return replicating != nullptr && replicating->answered;
  }

  // Of an owner that was asked what it holds.
  void on_reply(const ReplicaGetReply& reply);
  // Of an owner that was sent the record, or of a node that was asked to keep it for one. Returns the hints
  // that aren't needed any more.
  std::vector<PutCopies::Hint> on_ack(const ReplicaPutAck& ack);

  // Of an update that the replica has applied. If it is unchanged, the record that goes out is the one that
  // it saw.
  void set_outcome(std::string outcome, bool unchanged) {
    outcome_ = std::move(outcome);
    unchanged_ = unchanged;
  }
  const std::string& outcome() const { return outcome_; }
  bool is_unchanged() const { return unchanged_; }

  // The put as it came. It is kept while the put may still have to go to another owner.
  std::unique_ptr<ClientPut>& original() { return original_; }

  // The times before its deadline at which it must be looked at, apart from the earliest.
  std::vector<Time>& later_alarms() { return later_alarms_; }

  OwnerFailures& failures() { return failures_; }
  const OwnerFailures& failures() const { return failures_; }

  const Asked& asked() const { return asked_; }
  const std::vector<Requester>& requesters() const { return requesters_; }
  Time started() const { return started_; }
  // No step waits beyond this time for something that the write can do without.
  Time half_time() const { return half_time_; }
  // After a wait for permits, the steps get half of the time that is left.
  void renew_half_time(Time now) { half_time_ = now + (asked_.deadline - now) / 2; }

  // It is set from the moment at which the write has its permits until its answer. A rider has none.
  Permits::WriteNumber& write_number() { return write_number_; }

  // Some of them may have ended by their deadlines.
  const std::vector<RequestNumber>& riders() const { return riders_; }
  bool is_carrier() const { return !riders_.empty(); }
  void leave_riders() { riders_.clear(); }
  // Further updates of its key wait for this one.
  void mark_as_awaited() { is_awaited_ = true; }
  bool is_awaited() const { return is_awaited_; }

  // See PutReceipt::unconfirmed.
  void mark_as_unconfirmed() { is_unconfirmed_ = true; }
  bool is_unconfirmed() const { return is_unconfirmed_; }

 private:
  Asked asked_;
  std::vector<Requester> requesters_;
  Time started_;
  Time half_time_;
  std::vector<RequestNumber> riders_;
  Stage stage_;
  std::vector<Time> later_alarms_;
  OwnerFailures failures_;
  std::unique_ptr<ClientPut> original_;
  std::string outcome_;
  Permits::WriteNumber write_number_ = 0;
  bool unchanged_ = false;
  bool is_awaited_ = false;
  bool is_unconfirmed_ = false;
};

}  // namespace ringkv
