#include "node/membership/ring_changer.h"

#include <utility>

#include "base/ring/features_in_use.h"
#include "base/text.h"
#include "node/membership/first_members.h"
#include "replication/topology/ring_keys.h"

namespace ringkv {

// Who learns first that he is no member any more ends, and would be the only one to know of that ring: the
// others would wait for him.
Result<RingDescription> RingChanger::next_of(const Change& change, const Ring& ring) const {
  const RingDescription& present = ring.description();
  Result<RingDescription> next = change.edit(present);
  if (next.ok()) next = without_departed_keys(present, *std::move(next));
  if (next.ok()) next = opened_if_shrunk(present, *std::move(next));
  if (next.ok()) next = with_features_in_use(*std::move(next));
  if (!next.ok() || *next == present) return next;
  const Member* self = present.find_member(self_);
  if (self != nullptr && next->find_member(self_) == nullptr) {
    return forbidden(
        cat(self->name, " cannot make a change that removes it from the cluster: ask another node"));
  }
  next->epoch = present.epoch + 1;
  return next;
}

void RingChanger::start(const Ring& ring, Time now, GossipOutbox& outbox) {
  while (!changes_.empty() && changes_.front().proposed.empty() && !register_.proposing()) {
    Change& change = changes_.front();
    if (now >= change.deadline) {
      finish(change.tried
                 ? undecided({})
                 : unavailable("timed out, because other ring changes kept coming first; try again"));
      continue;
    }
    const Result<RingDescription> next = next_of(change, ring);
    if (!next.ok()) {
      finish(next.status());
      continue;
    }
    if (*next == ring.description()) {
      finish({});
      continue;
    }
    std::string encoded = encode_ring_description(*next);
    // What every later start must read is read once before it is proposed.
    if (const Result<RingDescription> readable = decode_ring_description(encoded); !readable.ok()) {
      finish(readable.status());
      continue;
    }
    change.tried = true;
    change.proposed = encoded;
    if (Status status = register_.propose(std::move(encoded), now, change.deadline, outbox); !status.ok())
      finish(std::move(status));
  }
}

void RingChanger::on_outcome(const EpochRegister::Outcome& outcome) {
  if (changes_.empty() || changes_.front().proposed.empty()) return;
  const std::string proposed = std::exchange(changes_.front().proposed, {});
  if (!outcome.status.ok()) {
    if (!outcome.overtaken) return finish(undecided(outcome));
  } else if (outcome.chosen == proposed) {
    return finish({});
  }
  ++proposals_lost_;  // it is tried again on the ring that came first
}

void RingChanger::finish(Status status) {
  const Done done = std::move(changes_.front().done);
  changes_.pop_front();
  done(std::move(status));
}

Status RingChanger::undecided(const EpochRegister::Outcome& outcome) const {
  const auto naming = [this](std::string_view what, const std::vector<NodeId>& nodes) {
    std::vector<std::string> names;
    for (const NodeId node : nodes) names.push_back(name_of_(node));
    return names.empty() ? std::string() : cat(what, short_list(names));
  };
  return unknown_outcome(
      cat("the ring change timed out, but may still take effect: a majority of the voters must agree",
          naming(", and these didn't answer: ", outcome.silent),
          naming("; these run on an older copy of their data directory, so their votes count only if all "
                 "voters answer (if a voter is gone for good, see `kvctl ring force --help`): ",
                 outcome.forgetful),
          "; see `kvctl ring` and try again"));
}

// The others may still choose a change that has been proposed.
void RingChanger::fail_all(const Status& why) {
  while (!changes_.empty()) finish(changes_.front().tried ? unknown_outcome(why.message()) : why);
}

}  // namespace ringkv
