#include "client/client_waits.h"

#include <algorithm>
#include <chrono>
#include <variant>

#include "base/environment/loop.h"
#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/client_sending.h"

namespace ringkv {
namespace {

// A node that has held a wait for this long has accepted it, so its refusal begins a new series.
constexpr Duration kWaitWasHeldAfter = std::chrono::seconds(2);
// A node doesn't acknowledge a wait, so it is silent while it reads thousands of them. The client would take
// a slow node for dead, and send them all again. It therefore asks for an answer after each so many waits.
constexpr size_t kWaitsPerProbe = 256;

Status closed_client_error(const ClientRequest& request) {
  return unavailable(cat(subject_of(request), "this client was closed"));
}

}  // namespace

void ClientWaits::submit(ClientRequest request, Done done) {
  Status refused = shut_down_ ? closed_client_error(request) : check_wait(request);
  if (refused.ok() && waits_.size() >= kWaitsMax) {
    refused = overloaded(cat(subject_of(request), waits_.size(),
                             " watches and waiting scans are under way in this client, which is its limit"));
  }
  if (!refused.ok()) return done({.status = std::move(refused)});
  const Number number = ++last_number_;
  const Time until = clock_.now() + wait_of(request);
  const Time deadline = until + request.timeout;
  if (request.wait_name.number != 0) by_name_[request.wait_name.number] = number;
  deadlines_.emplace(deadline, number);
  waits_.emplace(number, Wait{std::move(request), std::move(done), until, deadline});
  send(number);
}

void ClientWaits::cancel(uint64_t name) {
  const auto found = by_name_.find(name);
  if (found == by_name_.end()) return;
  cancel_at_node(waits_.at(found->second));
  finish(found->second, {.status = wait_cancelled()});
}

void ClientWaits::shut_down() {
  shut_down_ = true;
  while (!waits_.empty())
    finish(waits_.begin()->first, {.status = closed_client_error(waits_.begin()->second.request)});
}

// ---- sending

// An owner hears of its own commits without a message, so it answers soonest.
ClientRouter::Choice ClientWaits::choose_for(const Wait& wait) {
  ClientRouter::Wanted wanted{.passed_over = wait.passed_over};
  wanted.sites = wait.is_known_local ? ClientRouter::Sites::kOwnOnly : router_.sites_for(wait.request);
  if (const ClientRoutes* routes = router_.routes().get()) {
    const auto group_in = [routes](const std::string& bucket, const std::string& key) {
      return group_digest_of(bucket, key, routes->separator_of(bucket));
    };
    if (const auto* watch = std::get_if<ClientWatch>(&wait.request.body)) {
      wanted.group = group_in(watch->bucket, watch->key);
    } else {
      const ClientScan& scan = std::get<ClientWaitingScan>(wait.request.body).scan;
      wanted.group = group_in(scan.bucket, scan.prefix);
    }
  }
  // All owners may be too old to watch a group, so they take turns with the given node.
  if (wait.failure.code() == StatusCode::kForbidden) {
    if (wait.passed_over % 2 == 1) wanted.group.reset();
    wanted.passed_over /= 2;
  }
  return router_.choose(wanted, clock_.now());
}

// Returns false if no node can take the wait now.
bool ClientWaits::send(Number number) {
  Wait& wait = waits_.at(number);
  const Time now = clock_.now();
  const ClientRouter::Choice choice = choose_for(wait);
  wait.awaits_own_site = choice.awaits_own_site;
  if (now >= wait.deadline) {
    finish(number, {.status = timed_out(wait)});
    return true;
  }
  if (choice.link == nullptr && router_.is_locked_out()) {
    finish(number, {.status = router_.home().failure(router_.home().failure_text())});
    return true;
  }
  if (choice.link == nullptr || !choice.link->has_room()) {
    send_later(number, wait, now + kLoopTick);
    return false;
  }
  withdraw(number, wait);
  wait.link = choice.link;
  wait.frame = ++last_number_ | kFrameMark;
  wait.send_at = now;
  wait.link->waits.insert(wait.frame);
  by_frame_.emplace(wait.frame, number);
  if (wait.link->waits.size() % kWaitsPerProbe == 0) {
    // No wait has this frame number, so the node only answers.
    (void)codec_.encode(ClientRequest{ClientCancelWait{kFrameMark}, kRequestTimeoutDefault},
                        ++last_number_ | kFrameMark, 0, wait.link->output());
  }
  if (Status status = encode(wait, choice); !status.ok()) finish(number, {.status = std::move(status)});
  return true;
}

Status ClientWaits::encode(const Wait& wait, const ClientRouter::Choice& choice) {
  const Time now = clock_.now();
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(std::max(wait.until - now, Duration::zero()));
  ClientRequest request{wait.request.body, timeout_for_node(wait.deadline - std::max(wait.until, now))};
  if (auto* watch = std::get_if<ClientWatch>(&request.body)) {
    watch->wait_ms = static_cast<uint64_t>(left.count());
  } else {
    std::get<ClientWaitingScan>(request.body).wait_ms = static_cast<uint64_t>(left.count());
  }
  if (!choice.link->node().is_in_own_site()) name_site(ground_.site, request);
  return codec_.encode(request, wait.frame, choice.epoch, choice.link->output());
}

void ClientWaits::send_later(Number number, Wait& wait, Time at) {
  withdraw(number, wait);
  wait.send_at = at;
  unsent_.emplace(at, number);
}

// It stops at the first wait that no node takes, so a tick doesn't walk all waits while the cluster is down.
void ClientWaits::send_due() {
  const Time now = clock_.now();
  while (!unsent_.empty() && unsent_.begin()->first <= now) {
    if (!send(unsent_.begin()->second)) return;
  }
}

void ClientWaits::withdraw(Number number, Wait& wait) {
  unsent_.erase({wait.send_at, number});
  if (wait.link == nullptr) return;
  std::exchange(wait.link, nullptr)->waits.erase(wait.frame);
  by_frame_.erase(wait.frame);
  wait.earlier_values.clear();
}

// Both answers find nobody.
void ClientWaits::cancel_at_node(const Wait& wait) {
  if (wait.link == nullptr || !wait.link->serving()) return;
  wait.link->expect_answer(clock_.now());  // Waits that end between two ticks must find a silent node too.
  (void)codec_.encode(ClientRequest{ClientCancelWait{wait.frame}, kRequestTimeoutDefault},
                      ++last_number_ | kFrameMark, 0, wait.link->output());
}

// ---- connections

void ClientWaits::on_lost(ClientLink& link, const std::string& why) {
  while (!link.waits.empty()) {
    const Number number = by_frame_.at(*link.waits.begin());
    Wait& wait = waits_.at(number);
    wait.failure = unavailable(cat(subject_of(wait.request), why));
    send_later(number, wait, clock_.now());
  }
}

void ClientWaits::on_quiet(ClientLink& link, ClientLink::Quiet quiet) {
  if (quiet == ClientLink::Quiet::kSilent) move_off(link);
  if (quiet == ClientLink::Quiet::kGone) {
    for (const uint64_t frame : link.waits) waits_.at(by_frame_.at(frame)).patience.leave(link, clock_.now());
  }
}

bool ClientWaits::is_patient_with(const ClientLink& link, Time now) const {
  return std::ranges::any_of(
      link.waits, [&](uint64_t frame) { return waits_.at(by_frame_.at(frame)).patience.lasts(link, now); });
}

// It stops at the first wait that stays, so a tick doesn't walk all waits.
void ClientWaits::move_off(ClientLink& silent) {
  const Time now = clock_.now();
  while (!silent.waits.empty()) {
    const Number number = by_frame_.at(*silent.waits.begin());
    Wait& wait = waits_.at(number);
    if (wait.patience.lasts(silent, now) || choose_for(wait).link == nullptr) return;
    wait.patience.leave(silent, now);
    cancel_at_node(wait);
    send_later(number, wait, now);
  }
}

// ---- answers

Status ClientWaits::on_frame(ClientLink& link, const Frame& frame) {
  const auto found = by_frame_.find(frame.request);
  if (found == by_frame_.end()) return {};
  Wait& wait = waits_.at(found->second);
  if (wait.link != &link) return invalid_argument("an answer to a request that wasn't sent to it");
  if (frame.type == FrameType::kClientReplyValues) return collect_reply_values(frame, wait.earlier_values);
  Result<ClientReply> reply = codec_.decode_client_reply(frame, wait.earlier_values);
  if (!reply.ok()) return reply.status();
  link.node().on_answer(reply->status, clock_.now());
  settle(found->second, *std::move(reply));
  return {};
}

void ClientWaits::settle(Number number, ClientReply&& reply) {
  Wait& wait = waits_.at(number);
  if (says_nothing_was_written(reply.status) && retry_refused(number, wait, reply.status)) return;
  if (const auto key = SeenContexts::key_of(wait.request)) seen_.note(*key, reply);
  finish(number, std::move(reply));
}

// A wait outlasts nodes that are unavailable. If all are full or too old, the caller hears that within its
// timeout.
bool ClientWaits::retry_refused(Number number, Wait& wait, const Status& refusal) {
  if (refusal.reason() == StatusReason::kOtherSite) {
    if (!router_.knows_node_of_own_site()) return false;
    wait.is_known_local = true;
  }
  const Time now = clock_.now();
  if (now - wait.send_at >= kWaitWasHeldAfter) wait.refusals = 0;
  if (++wait.refusals == 1) wait.refused_since = now;
  const Time at = now + retry_pause(wait.refusals, ground_.random);
  if (at >= wait.deadline) return false;
  const bool may_last = refusal.code() == StatusCode::kOverloaded || refusal.code() == StatusCode::kForbidden;
  if (may_last && at >= wait.refused_since + wait.request.timeout) return false;
  ++wait.passed_over;
  wait.failure = refusal;
  send_later(number, wait, at);
  return true;
}

Status ClientWaits::timed_out(const Wait& wait) const {
  const std::string after = cat(subject_of(wait.request), "timed out after ",
                                text_of(wait_of(wait.request) + wait.request.timeout));
  if (wait.link != nullptr)
    return unavailable(cat(after, ", ", wait.link->node().address(), " didn't answer"));
  if (!router_.any_serving() && !router_.home().failures().empty())
    return router_.home().failure(cat(after, ", ", router_.home().failure_text()));
  if (wait.awaits_own_site)
    return unavailable(cat(after, ", ", kOwnSiteIsMissing)).with_reason(StatusReason::kOtherSite);
  return wait.failure.ok() ? unavailable(cat(after, ", it couldn't be sent in time")) : wait.failure;
}

void ClientWaits::finish(Number number, ClientReply&& reply) {
  Wait wait = std::move(waits_.extract(number).mapped());
  withdraw(number, wait);
  deadlines_.erase({wait.deadline, number});
  by_name_.erase(wait.request.wait_name.number);
  wait.done(std::move(reply));
}

// ---- time

void ClientWaits::on_tick(Time now) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const Number number = deadlines_.begin()->second;
    cancel_at_node(waits_.at(number));
    finish(number, {.status = timed_out(waits_.at(number))});
  }
  send_due();
}

Time ClientWaits::tick_due_at() const {
  if (waits_.empty()) return Time::max();
  return std::min(deadlines_.begin()->first, unsent_.empty() ? Time::max() : unsent_.begin()->first);
}

}  // namespace ringkv
