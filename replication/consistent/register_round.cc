#include "replication/consistent/register_round.h"

#include <utility>

#include "base/plants.h"
#include "storage/record/record_codec.h"

namespace ringkv {

RegisterRound::RegisterRound(const RingView& view, const RegisterName& name, RequestNumber number,
                             RegisterBallot ballot, bool is_retirement)
    : view_(view),
      name_(name),
      number_(number),
      ballot_(ballot),
      epoch_(view.ring().epoch()),
      is_retirement_(is_retirement),
      quorum_(view, name.place.partition) {}

void RegisterRound::prepare(MessageOutbox& outbox) {
  ask_all(outbox);
  ask(view_.self(), outbox);
}

// This node is awaited too, but its question differs in each phase.
void RegisterRound::ask_all(MessageOutbox& outbox) {
  awaited_ = quorum_.reachable(view_);
  failures_.add(view_, quorum_.holders());
  for (const NodeId owner : awaited_) {
    if (owner != view_.self()) ask(owner, outbox);
  }
}

void RegisterRound::ask(NodeId owner, MessageOutbox& outbox) const {
  RegisterName name = owner == view_.self() ? name_ : RegisterName{name_.bucket, name_.key};
  if (phase_ == Phase::kPreparing)
    return outbox.send(owner, RegisterPrepare{number_, std::move(name), epoch_, ballot_});
  outbox.send(owner, RegisterAccept{number_, std::move(name), epoch_, stamped_.record, descent_});
}

// Returns whether the answer is a new agreement.
bool RegisterRound::count(NodeId owner, const Status& status, RegisterBallot promised) {
  if (std::erase(awaited_, owner) == 0) return false;
  if (status.ok()) {
    agreed_.push_back(owner);
    return true;
  }
  was_outbid_ = was_outbid_ || promised != 0 || status.code() == StatusCode::kStaleEpoch;
  failures_.add(owner, status.message());
  return false;
}

void RegisterRound::on(const RegisterPromise& promise, const RetiredBoots* retired) {
  if (phase_ != Phase::kPreparing) return;
  Result<Record> record =
      promise.record == nullptr ? Result<Record>(Record()) : decode_record(*promise.record);
  if (!count(promise.replica, record.ok() ? promise.status : record.status(), promise.promised)) return;
  bool joins_contexts = is_retirement_;
  if (planted(Plant::kRetireWithoutContexts)) joins_contexts = false;
  if (joins_contexts) {
    record->context.vector.read_marks_by(retired);
    seen_.join(record->context);
  }
  // A future owner may still hold data from an earlier time as an owner.
  bool is_future_owner = !quorum_.is_in_read_list(promise.replica);
  if (planted(Plant::kValueFromGainer)) is_future_owner = false;
  if (is_future_owner) return;
  for (Version& version : record->versions) {
    if (!found_ || version.time > found_->time) found_ = std::move(version);
  }
}

std::optional<Version> RegisterRound::take_found() {
  if (found_ && found_->kind == VersionKind::kTombstone) found_.reset();
  if (found_) found_revision_ = found_->revision;
  return std::exchange(found_, std::nullopt);
}

void RegisterRound::propose(Version version, bool may_exceed_group, Time deadline, MessageOutbox& outbox) {
  phase_ = Phase::kStamping;
  awaited_ = {view_.self()};
  agreed_.clear();
  failures_ = {};
  was_outbid_ = false;
  if (version.revision == ballot_ && found_revision_ != 0) descent_ = {ballot_, found_revision_};
  version.time = ballot_;
  version.owner_mark = quorum_.owner_mark();
  outbox.send(view_.self(), RegisterStamp{number_, name_, epoch_, std::move(version), std::move(seen_),
                                          may_exceed_group, deadline});
}

void RegisterRound::on(RegisterStamped stamped, MessageOutbox& outbox) {
  phase_ = Phase::kVoting;
  stamped_ = std::move(stamped);
  ask_all(outbox);
}

void RegisterRound::on(const RegisterVote& vote) {
  if (phase_ != Phase::kPreparing) count(vote.replica, vote.status, vote.promised);
}

void RegisterRound::abandon() {
  awaited_.clear();
  agreed_.clear();
  was_outbid_ = true;
}

void RegisterRound::on_view() {
  failures_.add(view_, awaited_);
  std::erase_if(awaited_, [this](NodeId owner) { return !view_.is_reachable(owner); });
}

void RegisterRound::on_link_restored(NodeId node, MessageOutbox& outbox) const {
  if (node != view_.self() && has_node(awaited_, node)) ask(node, outbox);
}

// The promises must include this node's, because its stamp replaces what it holds. Any quorum of votes will
// do.
bool RegisterRound::suffice(const std::vector<NodeId>& nodes) const {
  if (phase_ == Phase::kPreparing && !has_node(nodes, view_.self())) return false;
  if (planted(Plant::kRetireByMajority)) return quorum_.is_reached_by(nodes);
  if (is_retirement_) return nodes.size() == quorum_.holders().size();
  return quorum_.is_reached_by(nodes);
}

bool RegisterRound::is_possible() const {
  if (phase_ == Phase::kStamping) return !awaited_.empty();
  std::vector<NodeId> nodes = agreed_;
  nodes.insert(nodes.end(), awaited_.begin(), awaited_.end());
  return suffice(nodes);
}

}  // namespace ringkv
