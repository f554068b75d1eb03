#include "node/peer/peer_link.h"

#include <algorithm>
#include <utility>

#include "base/statistics/round_trip.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kAnswerWithin = std::chrono::seconds(1);  // a dial, then a greeting
constexpr Duration kPauseFirst = std::chrono::milliseconds(100);
constexpr Duration kPauseMax = std::chrono::seconds(2);
// Who welcomes and breaks off again and again is called ever less often.
constexpr Duration kStoodWell = std::chrono::seconds(1);

}  // namespace

ConnectionId PeerLink::connection() const {
  if (const auto* dialing = std::get_if<Dialing>(&state_)) return dialing->connection;
  if (const auto* greeting = std::get_if<Greeting>(&state_)) return greeting->connection;
  if (const auto* up = std::get_if<Up>(&state_)) return up->connection;
  return 0;
}

bool PeerLink::wants_dial(Time now) const {
  const auto* pausing = std::get_if<Pausing>(&state_);
  return pausing != nullptr && now >= pausing->until;
}

bool PeerLink::is_overdue(Time now) const {
  if (const auto* dialing = std::get_if<Dialing>(&state_)) return now >= dialing->by;
  if (const auto* greeting = std::get_if<Greeting>(&state_)) return now >= greeting->by;
  return false;
}

Time PeerLink::due_at() const {
  if (const auto* pausing = std::get_if<Pausing>(&state_)) return pausing->until;
  if (const auto* dialing = std::get_if<Dialing>(&state_)) return dialing->by;
  if (const auto* greeting = std::get_if<Greeting>(&state_)) return greeting->by;
  return waiting_.empty() ? Time::max() : waiting_.front().due;
}

void PeerLink::on_dialed(ConnectionId connection, Time now) {
  state_ = Dialing{connection, now + kAnswerWithin + 3 * round_trip_};
  dialed_at_ = now;
}

// A node that has just started has measured no round trip yet, but connecting has taken at least one.
void PeerLink::on_connected(Time now) {
  const Duration round_trip = std::max(round_trip_, std::min<Duration>(now - dialed_at_, kRoundTripMax));
  state_ = Greeting{connection(), now + kAnswerWithin + 3 * round_trip};
}

void PeerLink::on_welcomed(Time now, Transport& transport) {
  state_ = Up{connection(), now};
  failing_ = false;
  lost_ = false;
  send_due(now, transport);
}

bool PeerLink::on_lost(Time now) {
  const auto* up = std::get_if<Up>(&state_);
  lost_ = lost_ || up != nullptr;
  if (up != nullptr && now - up->since >= kStoodWell) pause_ = Duration::zero();
  if (pause_ != Duration::zero()) return false;
  pause_ = kPauseFirst;
  return true;
}

size_t PeerLink::on_failed(Time now, Random& random) {
  failing_ = true;
  const Duration pause = std::max(pause_, kPauseFirst);
  pause_ = std::min(pause * 2, kPauseMax);
  // Since the attempt, not since its failure: silence has used up much of it. Half is random, so that those
  // who have lost the same node don't call it together.
  const Time until = dialed_at_ + pause / 2 + Duration(random.below(pause.count() / 2 + 1));
  state_ = Pausing{std::max(now, until)};
  return drop_waiting();
}

size_t PeerLink::reset() {
  lost_ = lost_ || is_up();
  state_ = Idle{};
  failing_ = false;
  pause_ = Duration::zero();
  return drop_waiting();
}

size_t PeerLink::drop_waiting() {
  waiting_bytes_ = 0;
  const size_t dropped = waiting_.size();
  waiting_.clear();
  return dropped;
}

Status PeerLink::send(const PeerMessage& message, const SenderRing& ring, Time now, Duration delay,
                      size_t held_bytes_max, PeerCodec& codec, Transport& transport) {
  const size_t held = held_bytes(transport);
  const auto no_room = [&] {
    return overloaded(
        cat(waiting_.size(), " messages (", human_bytes(held), ") are already waiting to be sent"));
  };
  const bool is_full = held > held_bytes_max;
  if (!is_full) reserve_used_ = 0;
  if (reserve_used_ >= kLinkReserveBytes || waiting_.size() >= kLinkWaitingMessagesMax) return no_room();
  if (!is_full && is_up() && waiting_.empty() && delay == Duration::zero())
    return codec.encode(message, ring, now, transport.output(connection()));

  Waiting waiting{now + delay, {}};
  if (const auto* forwarded = std::get_if<ForwardedRequest>(&message)) waiting.deadline = forwarded->deadline;
  Status encoded = codec.encode(message, ring, now, waiting.bytes);
  if (!encoded.ok()) return encoded;
  if (is_full) {
    if (waiting.bytes.size() > kLinkSmallMessageBytesMax) return no_room();
    reserve_used_ += waiting.bytes.size();
  }
  waiting_bytes_ += waiting.bytes.size();
  waiting_.push_back(std::move(waiting));
  if (is_full) send_due(now, transport);
  return {};
}

void PeerLink::send_due(Time now, Transport& transport) {
  if (!is_up()) return;
  while (!waiting_.empty() && waiting_.front().due <= now) {
    // Its receiver would count the timeout from now, and stamp a write that its client has given up.
    if (now < waiting_.front().deadline) transport.output(connection()).append(waiting_.front().bytes);
    waiting_bytes_ -= waiting_.front().bytes.size();
    waiting_.pop_front();
  }
}

size_t PeerLink::held_bytes(const Transport& transport) const {
  return waiting_bytes_ + (is_up() ? transport.unsent_bytes(connection()) : 0);
}

}  // namespace ringkv
