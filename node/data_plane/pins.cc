#include "node/data_plane/pins.h"

#include <algorithm>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kTimeBetweenHolds = std::chrono::seconds(1);
constexpr Duration kHoldTimeoutMax = std::chrono::seconds(5);

}  // namespace

const PinnedReplica* Pins::opened(NodeId keeper, uint64_t cut) const {
  for (const Pin& pin : pins_) {
    if (pin.keeper == keeper && pin.reply.cut == cut && pin.state == State::kOpen) return pin.opened.get();
  }
  return nullptr;
}

Pins::Pin* Pins::find(NodeId keeper, uint64_t cut) {
  for (Pin& pin : pins_) {
    if (pin.keeper == keeper && pin.reply.cut == cut && pin.state != State::kDropped) return &pin;
  }
  return nullptr;
}

void Pins::on(NodeId from, const PinRequest& request, Moment moment, MessageOutbox& outbox) {
  Pin* pin = find(from, request.cut);
  if (request.step == PinStep::kHold && pin == nullptr) hold(from, request, moment.now, outbox);
  if (request.step == PinStep::kRelease) release(from, request, outbox);
  if (request.step == PinStep::kRenew && pin != nullptr) pin->renewed_at = moment.now;
  if (request.step == PinStep::kDrop && pin != nullptr) drop(*pin);
  free_dropped();
}

Status Pins::check_may_hold(Time now) const {
  if (is_closed_ || parts_.store.has_noted_loss()) return unavailable("is closing its store");
  if (!parts_.puts_refused.empty()) return unavailable("has a full disk");
  if (is_holding() || now < next_hold_at_)
    return unavailable("allows one moment a second").with_reason(StatusReason::kCutBusy);
  if (pins_.size() >= kPinsMax)
    return unavailable(cat("already keeps ", kPinsMax, " moments")).with_reason(StatusReason::kCutBusy);
  return {};
}

void Pins::hold(NodeId from, const PinRequest& request, Time now, MessageOutbox& outbox) {
  if (Status status = check_may_hold(now); !status.ok())
    return outbox.send(from, PinReply{.cut = request.cut, .status = std::move(status)});
  held_ = &pins_.emplace_back(Pin{from, {.cut = request.cut}, now, now});
  hold_lapses_at_ = now + std::min(request.timeout, kHoldTimeoutMax);
  next_hold_at_ = now + kTimeBetweenHolds;
  ++holds_;
  if (!planted(Plant::kNoHold)) parts_.committer.set_paused(true);
  if (planted(Plant::kPinMidBatch)) return pin_engine(outbox);
  if (parts_.store.under_way() == 0) pin_engine(outbox);
}

// The counts leave out a hint whose erasure is only staged. Its target has committed it before the moment.
void Pins::pin_engine(MessageOutbox& outbox) {
  held_->engine = parts_.engine.pin();
  held_->rows = parts_.store.bucket_map().table();
  held_->reply.pin = numbers_.next();
  outbox.send(held_->keeper, PinReply(held_->reply));
  for (const auto& [intended, count] : parts_.hints.counts())
    held_->reply.hints[intended] = parts_.hints.counted_for(intended);
}

void Pins::end_hold() {
  held_for_ += parts_.clock.now() - std::exchange(held_, nullptr)->held_at;
  parts_.committer.set_paused(false);
}

void Pins::release(NodeId from, const PinRequest& request, MessageOutbox& outbox) {
  Pin* pin = find(from, request.cut);
  if (pin != nullptr && pin->state != State::kHeld) return;
  bool names_pin = pin != nullptr && pin->reply.pin == request.pin;
  if (planted(Plant::kCountLatePin) && request.pin == 0) names_pin = true;
  if (planted(Plant::kPinTwice) && request.pin != 0) names_pin = true;
  if (pin == nullptr || !pin->engine || !names_pin) {
    if (pin != nullptr) drop(*pin);
    return outbox.send(from,
                       PinReply{request.cut, PinStep::kRelease, 0, unavailable("has missed the moment")});
  }
  if (pin == held_) end_hold();
  pin->state = State::kOpening;
  ++pin->jobs;
  PinnedReplica::Settings settings = settings_;
  settings.incomplete = parts_.wholeness.unreadable_partitions(parts_.store.last_committed());
  auto status = std::make_shared<Status>();
  parts_.jobs.run(
      Lane::kRead,
      [pin, settings, status](Engine&) {
        Result<std::unique_ptr<PinnedReplica>> opened = PinnedReplica::open(*pin->engine, settings);
        *status = opened.status();
        if (opened.ok()) pin->opened = *std::move(opened);
      },
      [this, pin, status] { on_opened(*pin, *status); });
}

void Pins::on_opened(Pin& pin, Status status) {
  --pin.jobs;
  const Status damage = status.code() == StatusCode::kCorruption ? status : Status();
  PinReply reply = pin.reply;
  reply.step = PinStep::kRelease;
  reply.status = pin.state == State::kDropped ? unavailable("has dropped the moment") : std::move(status);
  pin.state = reply.status.ok() ? State::kOpen : State::kDropped;
  if (reply.status.ok()) {
    pin.opened->store.bucket_map().adopt(*std::exchange(pin.rows, std::nullopt));
    reply.ring_digest = pin.opened->ring.digest();
    reply.digests = pin.opened->digests();
  }
  MessageOutbox outbox;
  outbox.send(pin.keeper, std::move(reply));
  free_dropped();
  parts_.perform(outbox);
  // A pin shares its files with the live store, which may have no reason to read them before its next start.
  if (!damage.ok()) parts_.damaged(damage);
}

bool Pins::serve(NodeId from, const ReplicaScan& scan, Moment moment, MessageOutbox& outbox) {
  Pin* pin = find(from, scan.cut);
  if (pin == nullptr || pin->state != State::kOpen) return false;
  MessageOutbox of_replica;
  pin->opened->replica.on(from, scan, moment, of_replica);
  pass_on(*pin, of_replica, outbox);
  return true;
}

void Pins::on_slice(Pin& pin, SliceRead read) {
  const bool is_damaged = read.status.code() == StatusCode::kCorruption;
  MessageOutbox of_replica;
  MessageOutbox outbox;
  pin.opened->replica.on(std::move(read), of_replica);
  pass_on(pin, of_replica, outbox);
  --pin.jobs;
  if (is_damaged || pin.opened->store.has_noted_loss()) drop(pin);  // A pin can't be repaired.
  free_dropped();
  parts_.perform(outbox);
}

// The replica has either answered a scan, or asked for a read.
void Pins::pass_on(Pin& pin, MessageOutbox& of_replica, MessageOutbox& outbox) {
  Message& message = of_replica.envelopes().front().message;
  if (auto* read = std::get_if<ReadSlice>(&message)) {
    ++pin.jobs;
    read->step.whole_intents = true;
    return parts_.reads.read_pin(*pin.engine, parts_.clock.now() - pin.held_at, std::move(*read),
                                 [this, &pin](SliceRead found) { on_slice(pin, std::move(found)); });
  }
  auto& reply = std::get<ReplicaScanReply>(message);
  reply.cut = pin.reply.cut;
  if (planted(Plant::kLiveFloors)) {
    for (auto& [partition, floor] : reply.floors) floor = parts_.store.floor(partition).vector;
  }
  outbox.send(pin.keeper, std::move(reply));
}

void Pins::on_tick(Time now) {
  if (!planted(Plant::kEndlessHold)) drop_lapsed_hold(now);
  if (!planted(Plant::kNoLease)) drop_expired_pins(now);
  free_dropped();
}

void Pins::drop_lapsed_hold(Time now) {
  if (!is_holding() || now < hold_lapses_at_) return;
  if (planted(Plant::kCountLapsedHold)) return end_hold();
  drop(*held_);
}

void Pins::drop_expired_pins(Time now) {
  for (Pin& pin : pins_) {
    if (now >= std::min(pin.renewed_at + kPinLease, pin.held_at + kPinAgeMax)) drop(pin);
  }
}

void Pins::drop(Pin& pin) {
  if (&pin == held_) end_hold();
  pin.state = State::kDropped;
}

void Pins::free_dropped() {
  pins_.remove_if([](const Pin& pin) { return pin.state == State::kDropped && pin.jobs == 0; });
}

void Pins::drop_all() {
  for (Pin& pin : pins_) drop(pin);
  free_dropped();
}

void Pins::close() {
  is_closed_ = true;
  drop_all();
}

void Pins::add_to(Metrics& metrics) const {
  metrics.gauge("cuts.pins", pins_.size(), "Earlier states of the store that are kept for backups.");
  metrics.gauge("cuts.holding", is_holding() ? 1 : 0, "1 while commits are paused for a backup's moment.");
  metrics.counter("cuts.holds", holds_, "Pauses of the commits for a backup's moment.");
  metrics.counter("cuts.held_us", static_cast<uint64_t>(held_for_.count()), "Microseconds of those pauses.");
}

}  // namespace ringkv
