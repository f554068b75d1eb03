#include "client/client_requests.h"

#include <algorithm>

#include "base/limits.h"
#include "base/requests/admin_requests.h"
#include "base/requests/security_requests.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/client_sending.h"

namespace ringkv {
namespace {

constexpr uint32_t kUnavailableRetriesMax = 3;
constexpr uint32_t kStaleRetriesAtOnceMax = 3;
constexpr Duration kTimeoutMax = std::chrono::hours(24);
constexpr Duration kOverloadMemory = std::chrono::seconds(5);

// An overloaded node may answer late. A write that is sent with less time than this could end unknown.
// It needs less if its own last try was sent only a moment ago, because that was refused promptly.
Duration time_needed_under_overload(const ClientRequest& write, Duration since_last_try) {
  const Duration fifth = std::min<Duration>(write.timeout / 5, std::chrono::seconds(2));
  return since_last_try < fifth ? fifth : std::min<Duration>(write.timeout / 2, std::chrono::seconds(4));
}

size_t counted_bytes_of(const ClientRequest& request) {
  if (const auto* get = std::get_if<ClientGet>(&request.body); get != nullptr && !get->entries.empty())
    return bytes_of(*get);
  const auto* put = std::get_if<ClientPut>(&request.body);
  return put == nullptr ? 0 : payload_of(put->change).size() + put->key.size();
}

const std::string* bucket_of(const ClientRequest& request) {
  if (const auto* put = std::get_if<ClientPut>(&request.body)) return &put->bucket;
  if (const auto* get = std::get_if<ClientGet>(&request.body)) return &get->bucket;
  return nullptr;
}

}  // namespace

ClientRequests::ClientRequests(ClientGround& ground, ClientRouter& router, Clock& clock, WireCodec& codec)
    : ground_(ground), router_(router), clock_(clock), codec_(codec), operation_ids_(ground.random.next()) {}

// ---- taking requests

Status ClientRequests::check(const ClientRequest& request) const {
  if (shut_down_) return unavailable(cat(subject_of(request), "this client was closed"));
  if (const std::string* key = key_of(request)) {
    const Status wrong = check_key(*key);
    if (!wrong.ok()) return wrong;
  }
  if (const auto* put = std::get_if<ClientPut>(&request.body)) {
    const Status wrong = check_payload(put->key, put->change);
    if (!wrong.ok()) return wrong;
  }
  if (request.timeout <= Duration::zero()) return invalid_argument("the timeout must be longer than 0");
  if (users_requests_ >= ground_.options.requests_max) {
    return overloaded(
        cat(subject_of(request), users_requests_,
            " requests are under way in this client, which is its limit; wait for some to finish"));
  }
  if (request_bytes_ + counted_bytes_of(request) > kClientRequestBytesMax) {
    return overloaded(cat(subject_of(request), "requests under way in this client already hold ",
                          human_bytes(request_bytes_), "; wait for some to finish"));
  }
  return {};
}

void ClientRequests::name_operation(ClientRequest& request) {
  auto* put = std::get_if<ClientPut>(&request.body);
  if (put != nullptr && !put->first_tried) put->operation = operation_ids_.next();
}

void ClientRequests::submit(ClientRequest&& request, Done done) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  const bool named = put != nullptr && put->first_tried;
  Status refused = check(request);
  if (named && says_nothing_was_written(refused)) refused = unknown_put(request, refused.message());
  if (!refused.ok()) return done({refused, {}, 0, {}, ""});

  request.timeout = std::min(request.timeout, kTimeoutMax);
  name_operation(request);
  Request entry;
  if (const std::string* bucket = bucket_of(request)) {
    const std::string& key = *key_of(request);
    entry.key = hashes_of(*bucket, key);
  }
  entry.named = named;
  entry.request = std::move(request);
  entry.done = std::move(done);
  take(std::move(entry));
}

void ClientRequests::ask(ClientLink* link, ClientRequest::Body body, Duration timeout, Done done) {
  Request entry;
  entry.request = {std::move(body), timeout};
  entry.done = std::move(done);
  entry.own = true;
  entry.link = link;
  take(std::move(entry));
}

void ClientRequests::take(Request&& request) {
  request.deadline = clock_.now() + request.request.timeout;
  request.bytes = counted_bytes_of(request.request);
  request_bytes_ += request.bytes;
  users_requests_ += request.own ? 0 : 1;
  const Number number = requests_.add([this] { return ++last_number_; }, std::move(request));
  Request& taken = requests_.at(number);
  requests_.wake_by(number, taken.deadline);
  if (taken.twin != 0) requests_.at(taken.twin).twin = number;
  if (taken.is_ordered() && !write_order_.enter(taken.key->identity, number)) {
    taken.at = At::kBehindAnother;
    return;
  }
  ready_.push_back(number);
  send_ready();
}

// ---- sending

void ClientRequests::make_ready(Number number) {
  requests_.at(number).at = At::kReady;
  ready_.push_back(number);
}

// Not recursive, however many end on the way: each that ends may make another ready, or be followed by a
// submission.
void ClientRequests::send_ready() {
  if (sending_) return;
  sending_ = true;
  while (!ready_.empty()) {
    const Number number = ready_.front();
    ready_.pop_front();
    Request* const found = requests_.find(number);
    if (found != nullptr && found->at == At::kReady) dispatch(number, *found);
  }
  sending_ = false;
}

// The bucket's separator comes with the routes, which may be newer than the request.
std::optional<GroupDigest> ClientRequests::group_of(const Request& request) const {
  const ClientRoutes* routes = router_.routes().get();
  const auto separator_of = [routes](const std::string& bucket) {
    return routes == nullptr ? Separator() : routes->separator_of(bucket);
  };
  if (request.key) {
    const std::string& bucket = *bucket_of(request.request);
    const Separator separator = separator_of(bucket);
    if (!separator) return own_group_of(request.key->digest);
    return group_digest_of(bucket, *key_of(request.request), separator);
  }
  const auto* scan = std::get_if<ClientScan>(&request.request.body);
  if (scan == nullptr) return std::nullopt;
  const Separator separator = separator_of(scan->bucket);
  if (!names_group(scan->prefix, separator)) return std::nullopt;
  return group_digest_of(scan->bucket, scan->prefix, separator);
}

ClientRouter::Sites ClientRequests::sites_for(const Request& request) const {
  return request.is_known_local ? ClientRouter::Sites::kOwnOnly : router_.sites_for(request.request);
}

// For a request whose node is silent or stalls.
ClientLink* ClientRequests::other_link_for(const Request& request, Time now) {
  return router_.choose({.group = group_of(request), .sites = sites_for(request)}, now).link;
}

void ClientRequests::dispatch(Number number, Request& request) {
  const Time now = clock_.now();
  ClientRouter::Choice choice{std::exchange(request.link, nullptr), 0};
  if (choice.link == nullptr || !choice.link->usable()) {
    const auto* put = std::get_if<ClientPut>(&request.request.body);
    choice = router_.choose(
        {.group = group_of(request),
         .first_tried = put == nullptr ? Boot() : put->first_tried,
         .passed_over = request.passed_over,
         .is_put = request.is_put(),
         .needs_first_owner = request.needs_first_owner(),
         .read = request.is_get() && request.hedging == Hedging::kNone && request.key ? &request.key->identity
                                                                                      : nullptr,
         .sites = sites_for(request)},
        now);
    request.passed_over += choice.spread_by;  // After a refusal, the get goes to the owner behind this one.
  }
  if (choice.link == nullptr) {
    request.at = choice.awaits_own_site ? At::kAwaitingSite : At::kUnserved;
    (choice.awaits_own_site ? awaiting_site_ : unserved_).insert(number);
    return;
  }
  request.link = choice.link;
  request.epoch = choice.epoch;
  if (choice.link->queue.empty() && choice.link->has_room()) return send(number, request);
  request.at = At::kQueued;
  choice.link->queue.insert(number);
}

void ClientRequests::send(Number number, Request& request) {
  const Time now = clock_.now();
  const Duration left = request.deadline - now;
  if (left <= Duration::zero()) return expire(number);
  if (now < overloaded_until_ && request.is_put() &&
      left < time_needed_under_overload(request.request,
                                        request.refusals > 0 ? now - request.sent_at : Duration::max()) &&
      !std::get<ClientPut>(request.request.body).first_tried) {
    const Status late = overloaded(cat(
        subject_of(request.request),
        "the cluster is overloaded, and this write has waited too long to be sent: slow down and try again"));
    return finish(number, {.status = request.refusal.ok() ? late : request.refusal});
  }
  const Status encoded = encode(number, request, left);
  if (!encoded.ok()) return finish(number, {encoded, {}, 0, {}, ""});
  request.at = At::kOnWire;
  request.sent_at = now;
  request.sent_to = request.link->boot();
  request.link->on_sent(now);
  if (request.key) request.link->node().stalls(request.is_put()).on_asked(now);
}

Status ClientRequests::encode(Number number, Request& request, Duration left) {
  auto* put = std::get_if<ClientPut>(&request.request.body);
  const bool blind = put != nullptr && put->wants_seen();
  if (request.key && !request.offered) request.offered = seen_.offer(request.key->identity, request.request);
  if (blind) put->seen = seen_.seen(request.key->identity);
  if (!request.link->node().is_in_own_site()) name_site(ground_.site, request.request);
  const Duration timeout = std::exchange(request.request.timeout, timeout_for_node(left));
  Status encoded = codec_.encode(request.request, number, request.epoch, request.link->output());
  request.request.timeout = timeout;
  if (blind) put->seen = {};
  return encoded;
}

void ClientRequests::drain(ClientLink& link) {
  while (!link.queue.empty() && link.usable() && link.has_room()) {
    const Number number = link.queue.extract(link.queue.begin()).value();
    send(number, requests_.at(number));
  }
}

void ClientRequests::send_waiting(ClientLink& link) {
  drain(link);
  send_waiting();
}

// Any node takes any request, so one that waits can ask for all. They take turns: its owners are dialed by
// that.
bool ClientRequests::does_anybody_serve() {
  const auto next = unserved_.upper_bound(last_unserved_);
  last_unserved_ = next == unserved_.end() ? *unserved_.begin() : *next;
  const Request& request = requests_.at(last_unserved_);
  return router_.choose({.group = group_of(request)}, clock_.now()).link != nullptr;
}

void ClientRequests::send_waiting() {
  if (!awaiting_site_.empty() &&
      !router_.choose({.sites = ClientRouter::Sites::kOwnOnly}, clock_.now()).awaits_own_site) {
    for (const Number number : std::exchange(awaiting_site_, {})) make_ready(number);
  }
  if (!unserved_.empty() && does_anybody_serve()) {
    for (const Number number : std::exchange(unserved_, {})) make_ready(number);
  }
  send_ready();
  fail_locked_out();
}

// Requests that the callbacks submit wait for the next tick, or this might never end.
void ClientRequests::fail_locked_out() {
  const Number last = last_number_;
  while (!unserved_.empty() && *unserved_.begin() <= last && router_.is_locked_out()) {
    const Number number = *unserved_.begin();
    finish(number, {given_up(requests_.at(number), router_.home().failure_text()), {}, 0, {}, ""});
  }
}

// Takes it from where it is; it is in none of the places afterwards.
void ClientRequests::withdraw(Number number, Request& request) {
  switch (request.at) {
    case At::kQueued:
      request.link->queue.erase(number);
      break;
    case At::kOnWire:
      request.link->on_abandoned();
      if (request.is_get()) request.link->abandoned_get = number;
      break;
    case At::kUnserved:
      unserved_.erase(number);
      break;
    case At::kAwaitingSite:
      awaiting_site_.erase(number);
      break;
    case At::kStale:
      stale_.erase(number);
      break;
    case At::kReady:
    case At::kBehindAnother:
    case At::kPausing:
      break;
  }
  request.at = At::kReady;
  request.link = nullptr;
}

// For a request that is to be sent again.
ClientRequests::Number ClientRequests::renumber(Number number) {
  Request& request = requests_.at(number);
  withdraw(number, request);
  const Number next = requests_.renumber(number, [this] { return ++last_number_; });
  requests_.wake_by(next, request.deadline);
  request.earlier_values.clear();
  if (request.twin != 0) requests_.at(request.twin).twin = next;
  return next;
}

// ---- connections

// In order of their submission or last sending.
std::vector<ClientRequests::Number> ClientRequests::numbers_at(const ClientLink& link) const {
  std::vector<Number> numbers;
  for (const Number number : requests_.numbers()) {
    const Request& request = requests_.at(number);
    if (request.link == &link && (request.at == At::kOnWire || request.at == At::kQueued))
      numbers.push_back(number);
  }
  return numbers;
}

void ClientRequests::on_served(ClientLink& link) { drain(link); }

void ClientRequests::on_failed(ClientLink& link) {
  for (const Number number : std::exchange(link.queue, {})) {
    requests_.at(number).link = nullptr;
    make_ready(number);
  }
}

void ClientRequests::on_lost(ClientLink& link, const std::string& why) {
  for (const Number number : numbers_at(link)) {
    Request* const found = requests_.find(number);
    if (found != nullptr) repeat_lost(number, *found, why);
  }
}

void ClientRequests::repeat_lost(Number number, Request& request, const std::string& why) {
  if (request.at == At::kOnWire && is_nameless_change(request.request))
    return finish(number, {unknown_change(request.request, why), {}, 0, {}, ""});
  auto* put = std::get_if<ClientPut>(&request.request.body);
  const bool may_be_written = put != nullptr && request.at == At::kOnWire;
  if (may_be_written && put->first_tried) request.repetition_lost = true;
  if (may_be_written && !put->first_tried) put->first_tried = request.sent_to;
  const bool first_knows = may_be_written && put->first_tried == request.sent_to;
  ClientLink* const link = request.link;
  const Number next = renumber(number);
  if (!first_knows) return make_ready(next);
  request.link = link;
  request.at = At::kQueued;
  link->queue.insert(next);
}

void ClientRequests::on_refusal(ClientLink& link, const Frame& frame) {
  if (codec_.decode_welcome(frame).status().reason() != StatusReason::kNodeStopping) return;
  link.on_stopping();
  on_failed(link);
}

void ClientRequests::on_quiet(ClientLink& link, ClientLink::Quiet quiet) {
  if (quiet == ClientLink::Quiet::kToBeAsked) {
    // Any answer will do, and it finds nobody. A token may lack the right
    // to list buckets, which the node would audit as a refusal.
    ClientRequest probe{ClientBuckets{}, ClientLink::kAnswersWithin};
    if (!ground_.options.token.empty()) probe.body = ClientSecurity{.action = SecurityAction::kWhoAmI};
    (void)codec_.encode(probe, ++last_number_, 0, link.output());
  }
  if (quiet == ClientLink::Quiet::kSilent) move_reads_off(link);
  if (quiet == ClientLink::Quiet::kGone) {
    for (const Number number : numbers_at(link)) requests_.at(number).leave_silence(clock_.now());
  }
}

bool ClientRequests::is_patient_with(const ClientLink& link, Time now) const {
  return std::ranges::any_of(numbers_at(link),
                             [&](Number number) { return requests_.at(number).is_patient(now); });
}

void ClientRequests::move_reads_off(ClientLink& link) {
  const Time now = clock_.now();
  for (const Number number : numbers_at(link)) {
    Request& request = requests_.at(number);
    if (request.at == At::kOnWire && !is_read(request.request)) continue;
    if (request.is_patient(now) || other_link_for(request, now) == nullptr) continue;
    request.leave_silence(now);
    make_ready(renumber(number));
  }
}

void ClientRequests::on_routes() {
  for (const Number number : std::exchange(stale_, {})) make_ready(number);
}

// ---- answers

Status ClientRequests::on_frame(ClientLink& link, const Frame& frame) {
  if (frame.type == FrameType::kStillReading) return {};
  if (frame.type == FrameType::kRefused) on_refusal(link, frame);
  Request* const found = requests_.find(frame.request);
  if (found == nullptr) {  // too late: it has been answered, by its hedge perhaps
    if (frame.request == link.abandoned_get) link.node().stalls(/*of_puts=*/false).on_heard(clock_.now());
    return {};
  }
  Request& request = *found;
  if (request.at != At::kOnWire || request.link != &link)
    return invalid_argument("an answer to a request that wasn't sent to it");
  return take_reply(link, frame, request);
}

Status ClientRequests::take_reply(ClientLink& link, const Frame& frame, Request& request) {
  if (frame.type == FrameType::kClientReplyValues) return collect_reply_values(frame, request.earlier_values);
  Result<ClientReply> reply = codec_.decode_client_reply(frame, request.earlier_values);
  if (!reply.ok()) return reply.status();
  link.on_answered();
  const Time now = clock_.now();
  link.note_answer_time(now - request.sent_at);
  if (request.key) link.node().stalls(request.is_put()).on_heard(now);
  link.node().on_answer(reply->status, now);
  request.at = At::kReady;
  settle(frame.request, *std::move(reply));
  return {};
}

void ClientRequests::learn(const Request& request, const ClientReply& reply) {
  if (!request.key) return;
  seen_.note(SeenContexts::Key{request.key->identity, key_tag_of(request.key->digest)}, reply,
             request.offered.value_or(""));
}

void ClientRequests::settle(Number number, ClientReply&& reply) {
  Request& request = requests_.at(number);
  if (request.hedging == Hedging::kIsHedge) return settle_hedge(number, std::move(reply));
  learn(request, reply);
  // Only the client of a shared store has no other node to turn to.
  if (reply.status.reason() == StatusReason::kNodeLeft && ground_.options.data_directory.empty())
    reply.status = reply.status.with_reason(StatusReason::kNodeStopping);
  if (reply.status.code() == StatusCode::kOverloaded) overloaded_until_ = clock_.now() + kOverloadMemory;
  auto* put = std::get_if<ClientPut>(&request.request.body);
  if (auto* receipt = std::get_if<PutReceipt>(&reply.body);
      put != nullptr && receipt != nullptr && receipt->operation_id.empty()) {
    const Boot boot = put->first_tried ? put->first_tried : reply.boot;
    receipt->operation_id = to_text(OperationName{put->operation, boot});
  }
  if (put != nullptr && !reply.status.ok()) reply.status = outcome(request, reply);
  if (says_nothing_was_written(reply.status)) {
    if (retry_refused(number, request, reply.status)) return;
    if (put != nullptr && put->first_tried)
      reply.status = unknown_repetition(request.request, reply.status.with_message(reply.status.to_string()));
  }
  finish(number, std::move(reply));
}

// What a failure says about the operation of a put. Afterwards `first_tried` is set as long as the outcome of
// an earlier try is open.
Status ClientRequests::outcome(Request& request, const ClientReply& reply) const {
  auto& put = std::get<ClientPut>(request.request.body);
  if (reply.status.reason() == StatusReason::kOutcomeLost && put.first_tried) {
    // The boot that was tried first may know more once it can be reached again.
    if (reply.boot != put.first_tried && router_.may_still_run(put.first_tried))
      return unknown_put(request.request, "the node that it was first sent to can't be reached");
    return unknown_repetition(request.request, reply.status);
  }
  // A user who has its name may have repeated it before.
  if (put.first_tried && !is_last_word(reply, put.first_tried, request.repetition_lost || request.named)) {
    return says_nothing_was_written(reply.status) ? reply.status
                                                  : unknown_repetition(request.request, reply.status);
  }
  if (reply.status.code() == StatusCode::kUnknownOutcome) {
    put.first_tried = reply.boot;
    return unknown_put(request.request, reply.status.message());
  }
  put.first_tried = {};
  return reply.status;
}

bool ClientRequests::retry_refused(Number number, Request& request, const Status& refusal) {
  if (refusal.reason() == StatusReason::kNodeLeft) return false;
  if (request.named) return false;  // under another id it could be applied beside a repetition of this one
  // A change pinned to an epoch that has passed isn't possible any more.
  if (refusal.code() == StatusCode::kStaleEpoch && is_nameless_change(request.request)) return false;
  if (refusal.reason() == StatusReason::kOtherSite) {
    if (!router_.knows_node_of_own_site()) return false;
    request.is_known_local = true;
  }
  // A member allows one hold a second, so a quick retry would only hide why the cut has failed.
  if (refusal.code() == StatusCode::kUnavailable && holds_body<ClientCut>(request.request.body)) return false;
  ++request.refusals;
  if (refusal.code() == StatusCode::kUnavailable && request.refusals > kUnavailableRetriesMax) return false;
  Time at = clock_.now() + retry_pause(request.refusals, ground_.random);
  // The longer the node's queue is, the less a quick retry can achieve.
  if (refusal.code() == StatusCode::kOverloaded) at += (clock_.now() - request.sent_at) / 2;
  if (at >= request.deadline) return false;

  request.refusal = refusal;
  name_operation(request.request);
  const Number next = renumber(number);
  const bool stale = refusal.code() == StatusCode::kStaleEpoch;
  request.passed_over += stale ? 0 : 1;
  if (stale && ground_.options.route && request.refusals <= kStaleRetriesAtOnceMax) {
    request.at = At::kStale;
    stale_.insert(next);
  } else {
    request.at = At::kPausing;
    pausing_.emplace(at, next);
  }
  return true;
}

void ClientRequests::finish(Number number, ClientReply&& reply) {
  Request& request = requests_.at(number);
  const bool behind = request.at == At::kBehindAnother;
  withdraw(number, request);
  request_bytes_ -= request.bytes;
  users_requests_ -= request.own ? 0 : 1;
  if (behind) {
    write_order_.give_up(request.key->identity, number);
  } else if (request.is_ordered()) {
    if (const std::optional<Number> next = write_order_.leave(request.key->identity)) make_ready(*next);
  }
  const Done done = std::move(request.done);
  const Number twin = request.twin;
  const bool was_hedged = request.hedging == Hedging::kWasHedged;
  requests_.erase(number);
  if (twin != 0) requests_.at(twin).twin = 0;
  if (twin != 0 && was_hedged) finish(twin, {});  // A hedge ends with its get.
  done(std::move(reply));
  send_ready();
}

// ---- time

void ClientRequests::on_tick(Time now) {
  for (const Number number : requests_.take_due(now)) {
    if (requests_.contains(number)) expire(number);
  }
  while (!pausing_.empty() && pausing_.begin()->first <= now) {
    const Number number = pausing_.extract(pausing_.begin()).value().second;
    if (requests_.contains(number)) make_ready(number);
  }
  for (ClientLink* link : router_.links()) drain(*link);
  hedge_stalled_gets(now);
  send_waiting();
}

void ClientRequests::expire(Number number) {
  const Request& request = requests_.at(number);
  const std::string after = cat("timed out after ", text_of(request.request.timeout), ", ");
  finish(number, {given_up(request, after + what_was_missing(request)), {}, 0, {}, ""});
}

Status ClientRequests::given_up(const Request& request, const std::string& why) const {
  ClientRequest asked = request.request;
  const bool sent = request.at == At::kOnWire;
  if (auto* put = std::get_if<ClientPut>(&asked.body)) {
    if (sent && !put->first_tried) put->first_tried = request.sent_to;
    if (put->first_tried) return unknown_put(asked, why);
  }
  if (sent && is_nameless_change(asked)) return unknown_change(asked, why);
  if (!sent && !request.refusal.ok() && !shut_down_) return request.refusal;
  if (request.at == At::kAwaitingSite && !shut_down_)
    return unavailable(cat(subject_of(asked), why)).with_reason(StatusReason::kOtherSite);
  const bool unserved = !sent && !shut_down_ && !router_.any_serving();
  const std::string message = cat(subject_of(asked), why);
  return unserved ? router_.home().failure(message) : unavailable(message);
}

std::string ClientRequests::what_was_missing(const Request& request) const {
  if (request.at == At::kOnWire) return cat(request.link->node().address(), " didn't answer");
  if (request.at == At::kAwaitingSite) return kOwnSiteIsMissing;
  if (request.at == At::kBehindAnother)
    return "an earlier write of the key by this client is still under way";
  const std::string failures = router_.home().failures();
  if (router_.any_serving() || failures.empty())
    return cat("it couldn't be sent to ", router_.home().node().address(), " in time");
  return router_.home().failure_text();
}

void ClientRequests::shut_down() {
  shut_down_ = sending_ = true;  // what waited behind another isn't sent any more
  while (!requests_.empty()) {
    for (const Number number : requests_.numbers()) {
      if (const Request* request = requests_.find(number))
        finish(number, {.status = given_up(*request, "this client was closed")});
    }
  }
}

}  // namespace ringkv
