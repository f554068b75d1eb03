#include "replication/coordinator/forwards.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/coordinator/admission.h"

namespace ringkv {

void Forwards::start(const Arrival& arrival, ClientRequest request, RingView::Route route,
                     std::vector<NodeId> full, MessageOutbox& outbox) {
  const RequestNumber number = environment_.numbers.next();
  if (auto* put = std::get_if<ClientPut>(&request.body)) {
    environment_.statistics.count_forwarded();
    // This node's table says that it hasn't been sent anywhere: for its target it is a first try.
    put->first_tried = {};
    if (put->operation) {
      environment_.operations.begin(scoped_operation(*put),
                                    {.request = number, .key = key_tag_of(put->bucket, put->key)},
                                    arrival.deadline);
    }
  }
  add(number,
      {.requesters = {arrival.requester},
       .request = std::move(request),
       .to = route.relay ? route.relay : route.owner,
       .relay_to = route.relay ? route.owner : NodeId(),
       .started = arrival.now,
       .deadline = arrival.deadline,
       .full = std::move(full)},
      outbox);
}

void Forwards::relay(const Arrival& arrival, ClientPut&& put, NodeId owner, MessageOutbox& outbox) {
  add(environment_.numbers.next(),
      {.requesters = {arrival.requester},
       .request = {.body = std::move(put)},
       .to = owner,
       .is_for_other = true,
       .started = arrival.now,
       .deadline = arrival.deadline},
      outbox);
}

void Forwards::add(RequestNumber number, Forward forward, MessageOutbox& outbox) {
  forward.epoch = environment_.view.ring().epoch();
  environment_.numbers.wake(number, forward.deadline);
  if (const ClientPut* put = forward.put()) {
    const Time now = forward.started;
    Target& target = targets_.try_emplace(forward.to, Target{.heard_at = now, .alive_at = now}).first->second;
    forward.held_bytes = bytes_of(*put);
    environment_.held_bytes += forward.held_bytes;
    target.owes_answer = true;
    ++target.backlog.writes;
    target.backlog.bytes += forward.held_bytes;
    forward.is_held_back = must_hold_back(forward, target);
    if (forward.is_held_back) target.held_back.insert(number);
    if (forward.is_held_back && now >= target.next_probe_at) {
      target.next_probe_at = now + kProbePause;
      outbox.send(forward.to, ForwardProbe());
    }
  }
  if (!forward.is_held_back) send(number, forward, outbox);
  forwards_.emplace(number, std::move(forward));
}

// An atomic write settles the outcomes of its steps by itself.
bool Forwards::must_hold_back(const Forward& forward, const Target& target) const {
  const RingView& view = environment_.view;
  if (planted(Plant::kForwardToSilentOwner)) return false;
  if (forward.is_for_other || forward.put()->step) return false;
  return forward.started > target.alive_at + kSilence + 3 * view.round_trip(forward.to);
}

void Forwards::on(NodeId from, const ForwardProbe& probe, Time now, MessageOutbox& outbox) {
  if (!probe.is_answer) return outbox.send(from, ForwardProbe{.is_answer = true});
  on_alive(from, now, outbox);
}

void Forwards::on_alive(NodeId node, Time now, MessageOutbox& outbox) {
  const auto target = targets_.find(node);
  if (target == targets_.end()) return;
  if (target->second.backlog.writes == 0) {
    targets_.erase(target);
    return;
  }
  target->second.alive_at = now;
  target->second.next_probe_at = now;
  target->second.owes_answer = false;
  for (const RequestNumber number : std::exchange(target->second.held_back, {})) {
    if (refuse_if_unwanted(number, now, outbox)) continue;
    Forward& held = forwards_.at(number);
    held.is_held_back = false;
    targets_.at(node).owes_answer = true;
    send(number, held, outbox);
  }
}

// The client of a write that was held back may have given up, and written the key again.
bool Forwards::refuse_if_unwanted(RequestNumber number, Time now, MessageOutbox& outbox) {
  const Forward& held = forwards_.at(number);
  CHECK(held.is_held_back);
  if (now >= held.deadline) {
    expire(number, now, outbox);
    return true;
  }
  AdmissionPlaces* const admission = environment_.settings.admission;
  // A client that has repeated the write on another connection still wants it.
  Status wanted =
      admission == nullptr ? Status() : admission->check_still_wanted(held.requesters.back().ticket, now);
  if (wanted.ok()) return false;
  finish(number,
         {.status = std::move(wanted),
          .epoch = environment_.view.ring().epoch(),
          .boot = environment_.settings.boot},
         outbox);
  return true;
}

void Forwards::send(RequestNumber number, const Forward& forward, MessageOutbox& outbox) const {
  outbox.send(forward.to, ForwardedRequest{number, forward.request, forward.deadline, forward.relay_to});
}

bool Forwards::add_requester(RequestNumber request, const Requester& requester) {
  const auto forward = forwards_.find(request);
  if (forward == forwards_.end()) return false;
  forward->second.requesters.push_back(requester);
  return true;
}

bool Forwards::awaits(NodeId node) const {
  return std::any_of(forwards_.begin(), forwards_.end(),
                     [node](const auto& entry) { return entry.second.to == node; });
}

Forwards::Backlog Forwards::stalled(Time now, Duration patience) const {
  Backlog sum;
  for (const auto& [node, target] : targets_) {
    if (now < target.heard_at + patience + 3 * environment_.view.round_trip(node)) continue;
    sum.writes += target.backlog.writes;
    sum.bytes += target.backlog.bytes;
  }
  return sum;
}

Forwards::Forward Forwards::take(RequestNumber number) {
  Forward forward = std::move(forwards_.extract(number).mapped());
  environment_.held_bytes -= forward.held_bytes;
  if (forward.put() == nullptr) return forward;
  Target& target = targets_.at(forward.to);
  target.held_back.erase(number);
  target.backlog.bytes -= forward.held_bytes;
  if (--target.backlog.writes == 0 && !target.owes_answer) targets_.erase(forward.to);
  return forward;
}

std::optional<Forwards::Returned> Forwards::on(ForwardedReply reply, Time now, MessageOutbox& outbox) {
  const auto at = forwards_.find(reply.request);
  if (at == forwards_.end() || at->second.is_held_back)
    return std::nullopt;  // already answered, or never sent
  Forward& forward = at->second;
  if (forward.put() != nullptr) {
    targets_.at(forward.to).heard_at = now;
    on_alive(forward.to, now, outbox);
  }
  if (forward.is_for_other) {
    finish(reply.request, reply.reply, outbox);
    return std::nullopt;
  }
  const Status& status = reply.reply.status;
  const bool has_relay_lost_it =
      forward.relay_to && status.code() == StatusCode::kUnknownOutcome && !reply.reply.boot;
  if (has_relay_lost_it) {
    lose(reply.request, unavailable(status.message()), now, outbox);
    return std::nullopt;
  }
  if (forward.resent && outcome_of(reply.reply.status) == OperationTable::Outcome::kRefused) {
    lose(reply.request, unavailable(cat("the repeated request got: ", reply.reply.status.message())), now,
         outbox);
    return std::nullopt;
  }
  if (reply.reply.status.code() == StatusCode::kStaleEpoch && reply.reply.epoch > forward.epoch) {
    environment_.statistics.count_stale_epoch();
    forward.refused = true;
    // If the newer ring isn't here yet, on_ring() goes on with the request.
    if (environment_.view.ring().epoch() <= forward.epoch) return std::nullopt;
    if (forward.put() != nullptr) return take_back(reply.request);
    forward.refused = false;
    forward.epoch = environment_.view.ring().epoch();
    send(reply.request, forward, outbox);
    return std::nullopt;
  }
  // An owner behind a cut link may be out of the relay's reach too, or may reach too few owners itself.
  const bool has_declined = status.code() == StatusCode::kOutOfSpace ||
                            status.reason() == StatusReason::kCannotPropose ||
                            (forward.relay_to && status.code() == StatusCode::kUnavailable);
  if (has_declined && forward.put() != nullptr) {
    std::vector<NodeId> full = std::move(forward.full);
    full.push_back(forward.relay_to ? forward.relay_to : forward.to);
    if (environment_.view.ring().epoch() != forward.epoch) full.clear();
    Returned returned = take_back(reply.request);
    returned.full = std::move(full);
    returned.why_full = std::move(reply.reply.status);
    return returned;
  }
  RequestTiming& timing = reply.reply.timing;
  timing.forward = std::max(Duration(), now - forward.started - timing.read - timing.write);
  if (reply.reply.status.ok() && timing.forward >= timing.read + timing.write) timing.last_owner = forward.to;
  finish(reply.request, reply.reply, outbox);
  return std::nullopt;
}

// What its target may have taken stays with it. The rest begins anew.
std::vector<Forwards::Returned> Forwards::on_ring(Time now, MessageOutbox& outbox) {
  std::erase_if(targets_, [this](const auto& target) {
    return target.second.backlog.writes == 0 &&
           environment_.view.ring().description().find_member(target.first) == nullptr;
  });
  std::vector<Returned> returned;
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    Forward& forward = forwards_.at(number);
    if (!forward.refused && !forward.is_held_back) continue;
    if (forward.is_held_back && refuse_if_unwanted(number, now, outbox)) continue;
    if (forward.put() != nullptr) {
      returned.push_back(take_back(number));
    } else {
      forward.refused = false;
      forward.epoch = environment_.view.ring().epoch();
      send(number, forward, outbox);
    }
  }
  return returned;
}

// The result names no owners that have declined the put. Under a newer ring, all of them are asked again.
Forwards::Returned Forwards::take_back(RequestNumber number) {
  Forward forward = take(number);
  Returned returned{std::move(forward.requesters), std::move(std::get<ClientPut>(forward.request.body)),
                    forward.deadline};
  environment_.let_begin_anew(returned.put, returned.deadline);
  return returned;
}

void Forwards::finish(RequestNumber number, const ClientReply& reply, MessageOutbox& outbox) {
  const Forward forward = take(number);
  for (const Requester& requester : forward.requesters) {
    // As its target gave it, with its boot: whoever asks again asks that life.
    if (requester.forwarded_by) {
      outbox.send(requester.forwarded_by, ForwardedReply{requester.request, reply});
    } else {
      outbox.send(environment_.settings.self, ClientAnswer{requester, reply});
    }
  }
  if (forward.put() == nullptr || !forward.put()->operation || forward.is_for_other) return;
  environment_.operations.decide(scoped_operation(*forward.put()), outcome_of(reply.status), 0, reply.seen);
  environment_.operations.keep_outcome(scoped_operation(*forward.put()), reply.outcome);
}

// Its answer won't come.
void Forwards::lose(RequestNumber number, const Status& why, Time now, MessageOutbox& outbox) {
  const Forward& forward = forwards_.at(number);
  ClientReply reply;
  reply.epoch = environment_.view.ring().epoch();
  reply.boot = environment_.settings.boot;
  reply.status = unavailable(why.message());
  reply.timing = {.forward = now - forward.started, .last_owner = forward.to};
  const ClientPut* put = forward.put();
  if (forward.is_for_other) {
    reply.status = unknown_outcome(why.message());
    reply.boot = {};  // This boot keeps no record of the operation, so no retry may name it.
  } else if (forward.is_held_back) {
    reply.status =
        unavailable(cat("key ", display_key(put->key), ": ", why.message(), "; nothing was written"));
  } else if (put != nullptr && !forward.refused) {
    reply.status = unknown_outcome_of(
        *put, environment_.settings.boot,
        cat("it was forwarded to ", environment_.view.name_of(forward.to), ", and ", why.message()));
  }
  finish(number, reply, outbox);
}

// A paused owner still stamps a put until its deadline. If the client were answered earlier, that put could
// overwrite its next one. A late step of an atomic write does no such harm.
std::vector<Forwards::Returned> Forwards::on_view(Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  std::vector<Returned> returned;
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    const Forward& forward = forwards_.at(number);
    const NodeId to = forward.to;
    if (forward.is_held_back) {
      if (!refuse_if_unwanted(number, now, outbox)) returned.push_back(take_back(number));
      continue;
    }
    bool may_be_stamped =
        forward.put() != nullptr && !forward.put()->step && !forward.refused && view.is_silent(to);
    if (planted(Plant::kAbandonSilentOwner)) may_be_stamped = false;
    if (may_be_stamped) continue;
    if (!view.answers(to)) lose(number, view.unreachable(to), now, outbox);
  }
  return returned;
}

// A put may have arrived. Sent again it says that it was tried before, so that a life that doesn't know it
// only looks for it; without a name nobody can know it.
void Forwards::on_link_restored(NodeId node, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    Forward& forward = forwards_.at(number);
    if (forward.to != node || forward.refused || forward.is_held_back) continue;
    auto* put = std::get_if<ClientPut>(&forward.request.body);
    if (put != nullptr && (!put->operation || forward.is_for_other)) {
      lose(number, unavailable(cat("the connection to ", environment_.view.name_of(node), " was lost")), now,
           outbox);
      continue;
    }
    if (put != nullptr) put->first_tried = environment_.settings.boot;
    forward.resent = put != nullptr;
    send(number, forward, outbox);
  }
  // The probe may have been lost too.
  on_alive(node, now, outbox);
}

void Forwards::expire(RequestNumber request, Time now, MessageOutbox& outbox) {
  const auto at = forwards_.find(request);
  if (at == forwards_.end() || now < at->second.deadline) return;
  lose(request,
       unavailable(cat(environment_.view.name_of(at->second.to), " has not answered before its deadline")),
       now, outbox);
}

void Forwards::fail_all(const Status& why, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(forwards_)) lose(number, why, now, outbox);
}

}  // namespace ringkv
