#include "replication/coordinator/forwards.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/coordinator/admission.h"

namespace ringkv {

void Forwards::start(const Arrival& arrival, ClientRequest request, NodeId to, std::vector<NodeId> full,
                     MessageOutbox& outbox) {
  Forward forward{.requesters = {arrival.requester},
                  .request = std::move(request),
                  .to = to,
                  .started = arrival.now,
                  .deadline = arrival.deadline,
                  .epoch = environment_.view.ring().epoch(),
                  .full = std::move(full)};
  const RequestNumber number = environment_.numbers.next();
  environment_.numbers.wake(number, forward.deadline);
  if (auto* put = std::get_if<ClientPut>(&forward.request.body)) {
    environment_.statistics.count_forwarded();
    forward.held_bytes = bytes_of(*put);
    Backlog& backlog = targets_.try_emplace(to, Target{.heard_at = arrival.now}).first->second.backlog;
    ++backlog.writes;
    backlog.bytes += forward.held_bytes;
    // This node's table says that it hasn't been sent anywhere: for its target it is a first try.
    put->first_tried = {};
    if (put->operation) {
      environment_.operations.begin(scoped_operation(*put),
                                    {.request = number, .key = key_tag_of(put->bucket, put->key)},
                                    forward.deadline);
    }
  }
  environment_.held_bytes += forward.held_bytes;
  send(number, forward, outbox);
  forwards_.emplace(number, std::move(forward));
}

void Forwards::send(RequestNumber number, const Forward& forward, MessageOutbox& outbox) const {
  outbox.send(forward.to, ForwardedRequest{number, forward.request, forward.deadline});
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
  Backlog& backlog = targets_.at(forward.to).backlog;
  backlog.bytes -= forward.held_bytes;
  if (--backlog.writes == 0) targets_.erase(forward.to);
  return forward;
}

std::optional<Forwards::Returned> Forwards::on(ForwardedReply reply, Time now, MessageOutbox& outbox) {
  const auto at = forwards_.find(reply.request);
  if (at == forwards_.end()) return std::nullopt;  // already answered
  Forward& forward = at->second;
  if (forward.put() != nullptr) targets_.at(forward.to).heard_at = now;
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
  const Status& status = reply.reply.status;
  const bool has_declined =
      status.code() == StatusCode::kOutOfSpace || status.reason() == StatusReason::kCannotPropose;
  if (has_declined && forward.put() != nullptr) {
    std::vector<NodeId> full = std::move(forward.full);
    full.push_back(forward.to);
    if (environment_.view.ring().epoch() != forward.epoch) full.clear();
    Returned returned = take_back(reply.request);
    returned.full = std::move(full);
    returned.why_full = std::move(reply.reply.status);
    return returned;
  }
  RequestTiming& timing = reply.reply.timing;
  timing.forward = std::max(Duration(), now - forward.started - timing.read - timing.write);
  if (timing.forward >= timing.read + timing.write) timing.last_owner = forward.to;
  finish(reply.request, reply.reply, outbox);
  return std::nullopt;
}

// What its target may have taken stays with it. The rest begins anew.
std::vector<Forwards::Returned> Forwards::on_ring(MessageOutbox& outbox) {
  std::vector<Returned> returned;
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    Forward& forward = forwards_.at(number);
    if (!forward.refused) continue;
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
  if (forward.put() == nullptr || !forward.put()->operation) return;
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
  if (const ClientPut* put = forward.put(); put != nullptr && !forward.refused) {
    reply.status = unknown_outcome_of(
        *put, environment_.settings.boot,
        cat("it was forwarded to ", environment_.view.name_of(forward.to), ", and ", why.message()));
  }
  finish(number, reply, outbox);
}

// A paused owner still stamps a put until its deadline. If the client were answered earlier, that put could
// overwrite its next one. A late step of an atomic write does no such harm.
void Forwards::on_view(Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    const Forward& forward = forwards_.at(number);
    const NodeId to = forward.to;
    bool may_be_stamped =
        forward.put() != nullptr && !forward.put()->step && !forward.refused && view.is_silent(to);
    if (planted(Plant::kAbandonSilentOwner)) may_be_stamped = false;
    if (may_be_stamped) continue;
    if (!view.answers(to)) lose(number, view.unreachable(to), now, outbox);
  }
}

// A put may have arrived. Sent again it says that it was tried before, so that a life that doesn't know it
// only looks for it; without a name nobody can know it.
void Forwards::on_link_restored(NodeId node, Time now, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(forwards_)) {
    Forward& forward = forwards_.at(number);
    if (forward.to != node || forward.refused) continue;
    auto* put = std::get_if<ClientPut>(&forward.request.body);
    if (put != nullptr && !put->operation) {
      lose(number, unavailable(cat("the connection to ", environment_.view.name_of(node), " was lost")), now,
           outbox);
      continue;
    }
    if (put != nullptr) put->first_tried = environment_.settings.boot;
    forward.resent = put != nullptr;
    send(number, forward, outbox);
  }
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
