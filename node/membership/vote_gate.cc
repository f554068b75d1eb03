#include "node/membership/vote_gate.h"

#include <tuple>
#include <utility>

#include "base/plants.h"

namespace ringkv {
namespace {

constexpr Duration kAskEarlierVotersAgain = std::chrono::milliseconds(500);

}  // namespace

// A node gets such a vote only while it holds the ring before. If it skips an epoch, a later one has been
// chosen, so the gate has been passed.
bool VoteGate::holds_back(const RingDescription& held, const RingDescription& next,
                          std::string_view encoded) {
  if (wait_ && wait_->ring.description == encoded && wait_->answers_needed > 0) return true;
  if (const std::optional<Wait> ended = std::exchange(wait_, std::nullopt);
      ended && ended->ring.description == encoded)
    return false;
  if (planted(Plant::kVoteBeforeSpread)) return false;
  if (next.lineage != held.lineage || next.epoch != held.epoch + 1) return false;
  Wait wait{.ring = {next.lineage, next.epoch, std::string(encoded)}};
  for (const Member& member : held.members) {
    if (member.voter) wait.unheard.insert(member.node);
  }
  for (const Member& member : next.members) {
    if (member.voter && !wait.unheard.contains(member.node)) wait.new_voters.insert(member.node);
  }
  if (wait.new_voters.size() < 2 || !wait.new_voters.contains(self_)) return false;
  wait.answers_needed = wait.unheard.size() / 2 + 1;
  wait_ = std::move(wait);
  return true;
}

void VoteGate::on_held(NodeId from, const EpochHeld& held) {
  if (!wait_ || std::tie(held.lineage, held.epoch) != std::tie(wait_->ring.lineage, wait_->ring.epoch))
    return;
  if (wait_->unheard.erase(from) > 0 && wait_->answers_needed > 0) --wait_->answers_needed;
}

void VoteGate::on_sent(NodeId from, const RingChosen& ring) {
  if (wait_ && wait_->new_voters.contains(from) && ring.description == wait_->ring.description)
    wait_->answers_needed = 0;
}

// The ring goes with the second question, because its proposer may have ended before it told the voters.
void VoteGate::advance(Time now, GossipOutbox& outbox) {
  if (!wait_ || now < wait_->ask_at) return;
  wait_->ask_at = now + kAskEarlierVotersAgain;
  for (const NodeId voter : wait_->unheard) {
    if (wait_->has_asked) outbox.send(voter, RingChosen(wait_->ring));
    outbox.send(voter, EpochAsked{});
  }
  wait_->has_asked = true;
}

std::optional<std::string> VoteGate::released() const {
  if (!wait_ || wait_->answers_needed > 0) return std::nullopt;
  return wait_->ring.description;
}

}  // namespace ringkv
