#include "node/membership/roll_call.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "replication/coordinator/admission.h"

namespace ringkv {
namespace {

constexpr Duration kAskAgain = std::chrono::milliseconds(300);
constexpr size_t kWaitingMax = 10'000;
constexpr size_t kHeldBytesMax = size_t{64} << 20;

}  // namespace

void RollCall::add(Read read) {
  const Status room = check_room({.requests = called_.size() + next_.size(),
                                  .requests_max = kWaitingMax,
                                  .held_bytes = held_bytes_,
                                  .held_bytes_max = kHeldBytesMax},
                                 read.bytes);
  if (!room.ok()) return read.done(room);
  held_bytes_ += read.bytes;
  next_.push_back(std::move(read));
}

void RollCall::on(NodeId from, const EpochHeld& answer) {
  if (!called_.empty() && answer.call == call_) answers_[from] = answer;
}

// A voter that holds a later ring counts once that has come here: its answer has made this node ask for it.
bool RollCall::is_latest(const Electorate& ring) const {
  std::set<NodeId> voters, forgetful;
  for (const auto& [node, answer] : answers_) {
    const bool is_ahead = std::tie(answer.lineage, answer.epoch) > std::tie(ring.lineage, ring.epoch);
    if (is_ahead || !ring.has_seat(node, answer.voter.disk)) continue;
    voters.insert(node);
    if (answer.voter.forgetful) forgetful.insert(node);
  }
  return ring.suffice(voters, forgetful);
}

void RollCall::advance(const Electorate& ring, Time now, GossipOutbox& outbox) {
  if (!called_.empty() && is_latest(ring)) end(std::exchange(called_, {}), {});
  end_expired(ring, now);
  if (called_.empty() && !next_.empty()) {
    called_ = std::exchange(next_, {});
    call_ = random_.next();
    answers_.clear();
    ask_again_at_ = now;
  }
  if (called_.empty() || now < ask_again_at_) return;
  ask_again_at_ = now + kAskAgain;
  for (const Electorate::Seat& seat : ring.seats) {
    if (!answers_.contains(seat.node)) outbox.send(seat.node, EpochAsked{call_});
  }
}

void RollCall::end_expired(const Electorate& ring, Time now) {
  std::vector<Read> expired;
  for (std::vector<Read>* reads : {&called_, &next_}) {
    const auto in_time = [now](const Read& read) { return now < read.deadline; };
    if (std::all_of(reads->begin(), reads->end(), in_time)) continue;
    const auto late = std::stable_partition(reads->begin(), reads->end(), in_time);
    std::move(late, reads->end(), std::back_inserter(expired));
    reads->erase(late, reads->end());
  }
  if (expired.empty()) return;
  end(std::move(expired),
      unavailable(cat("timed out: ", answers_.size(), " of ", ring.seats.size(), " voters answered")));
}

void RollCall::end_all(const Status& status) {
  end(std::exchange(called_, {}), status);
  end(std::exchange(next_, {}), status);
}

void RollCall::end(std::vector<Read> reads, const Status& status) {
  for (const Read& read : reads) held_bytes_ -= read.bytes;
  for (const Read& read : reads) read.done(status);
}

}  // namespace ringkv
