// One ballot of one key at its proposer. The round asks the owners and counts their promises, and then their
// votes. It belongs to one epoch. The proposer decides which version the round proposes.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "replication/consistent/register_quorum.h"
#include "replication/protocol/messages.h"

namespace ringkv {

class RegisterRound {
 public:
  enum class Phase : uint8_t { kPreparing, kStamping, kVoting };

  // The view and the name must outlive the round. A retirement needs all owners instead of a quorum.
  RegisterRound(const RingView& view, const RegisterName& name, RequestNumber number, RegisterBallot ballot,
                bool is_retirement);

  void prepare(MessageOutbox& outbox);
  void on(const RegisterPromise& promise, const RetiredBoots* retired);
  // Returns the version with the highest ballot among the owners in the read list, or nothing if that is a
  // tombstone. Call it once, after enough owners have promised.
  std::optional<Version> take_found();

  // Gives the version its ballot and owner mark, and has this node stamp it by the deadline.
  void propose(Version version, bool may_exceed_group, Time deadline, MessageOutbox& outbox);
  void on(RegisterStamped stamped, MessageOutbox& outbox);
  void on(const RegisterVote& vote);
  // Ignores all answers, as if the round had been outbid.
  void abandon();

  void on_view();
  // Repeats the request if the node has not answered it.
  void on_link_restored(NodeId node, MessageOutbox& outbox) const;

  // has_enough() is true once enough owners have agreed in this phase. is_possible() is true while that can
  // still happen.
  bool has_enough() const { return suffice(agreed_); }
  bool is_possible() const;
  // Returns true if an owner has refused for a reason that a later round may overcome.
  bool was_outbid() const { return was_outbid_; }
  Status failure() const { return quorum_.lacking(name_.key, view_, failures_); }

  Phase phase() const { return phase_; }
  RegisterBallot ballot() const { return ballot_; }
  uint64_t epoch() const { return epoch_; }
  const RegisterQuorum& quorum() const { return quorum_; }
  const std::vector<NodeId>& agreed() const { return agreed_; }
  const RegisterStamped& stamped() const { return stamped_; }

 private:
  bool suffice(const std::vector<NodeId>& nodes) const;
  void ask_all(MessageOutbox& outbox);
  void ask(NodeId owner, MessageOutbox& outbox) const;
  bool count(NodeId owner, const Status& status, RegisterBallot promised);

  const RingView& view_;
  const RegisterName& name_;
  const RequestNumber number_;
  const RegisterBallot ballot_;
  const uint64_t epoch_;
  const bool is_retirement_;
  const RegisterQuorum quorum_;

  Phase phase_ = Phase::kPreparing;
  std::vector<NodeId> awaited_;
  std::vector<NodeId> agreed_;
  OwnerFailures failures_;
  bool was_outbid_ = false;
  std::optional<Version> found_;
  CausalContext seen_;  // the joined contexts of all owners; only used in a retirement
  uint64_t found_revision_ = 0;
  RegisterAccept::Descent descent_;
  RegisterStamped stamped_;
};

}  // namespace ringkv
