#include "client/client_link.h"

#include <algorithm>

#include "base/statistics/round_trip.h"
#include "ringkv/version.h"

namespace ringkv {

void ClientLink::dial(const Address& address, Time give_up_at, const VerifiedIdentity& expected) {
  phase_ = Phase::kDialing;
  give_up_at_ = give_up_at;
  connection_ = transport_.connect(address, expected);
  table_.emplace(connection_, this);
}

void ClientLink::greet(WireCodec& codec, const std::string& token, Time now) {
  greeted_at_ = now;
  codec.encode(Hello{kProtocolVersion, place_, token, version()}, output());
}

void ClientLink::serve(Boot boot) {
  phase_ = Phase::kServing;
  boot_ = boot;
}

void ClientLink::close() {
  transport_.close(connection_);
  end();
}

void ClientLink::end() {
  table_.erase(connection_);
  connection_ = 0;
  phase_ = Phase::kIdle;
  fastest_answer_.reset();
  unanswered_ = 0;
  quiet_since_.reset();
  asked_at_.reset();
  silent_ = false;
  stopping_ = false;
}

void ClientLink::on_sent(Time now) {
  ++unanswered_;
  expect_answer(now);
}

void ClientLink::expect_answer(Time now) {
  if (!quiet_since_) quiet_since_ = now;
}

void ClientLink::on_heard(Time now) {
  heard_at_ = now;
  asked_at_.reset();
  silent_ = false;
  if (unanswered_ > 0) {
    quiet_since_ = now;
  } else {
    quiet_since_.reset();
  }
}

void ClientLink::on_answered() {
  on_abandoned();
  if (unanswered_ == 0) quiet_since_.reset();
}

void ClientLink::note_answer_time(Duration took) {
  fastest_answer_ = std::min(fastest_answer_.value_or(took), took);
}

// The quiet goes on: requests with short deadlines, one after another, must find a silent node too.
void ClientLink::on_abandoned() {
  if (unanswered_ > 0) --unanswered_;
}

ClientLink::Quiet ClientLink::listen(Time now) {
  if (!quiet_since_ && !waits.empty() && now >= heard_at_ + kAskWaitingAfter) quiet_since_ = now - kAskAfter;
  if (!serving() || !quiet_since_) return Quiet::kNo;
  const Duration quiet = quiet_for(now);
  const Duration round_trip = rounded_round_trip(fastest_answer_.value_or(Duration::zero()));
  if (quiet >= kGoneAfter + 3 * round_trip) return Quiet::kGone;
  if (asked_at_ && now - *asked_at_ >= kAnswersWithin + 3 * round_trip) silent_ = true;
  if (silent_) return Quiet::kSilent;
  if (asked_at_ || quiet < kAskAfter + round_trip) return Quiet::kNo;
  asked_at_ = now;
  return Quiet::kToBeAsked;
}

}  // namespace ringkv
