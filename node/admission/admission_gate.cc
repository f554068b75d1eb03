#include "node/admission/admission_gate.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "base/plants.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/reply_size.h"
#include "base/text.h"
#include "node/slow/finished_request.h"
#include "replication/coordinator/coordinator.h"

namespace ringkv {
namespace {

constexpr size_t kBytesOfOnePlace = size_t{16} << 10;
constexpr size_t kPlacesOfScan = 16;
constexpr size_t kWaitingOverheadBytes = size_t{2} << 10;
constexpr size_t kSpareEntriesMax = 1024;
constexpr int kRoundTripsOfRequest = 3;
// A request needs so many delays to end safely once it is admitted.
constexpr int kDelaysToFinish = 4;
// A request that takes this much longer waits for a fault, and gives up its place.
constexpr Duration kStuckAfter = std::chrono::seconds(1);
constexpr Duration kGateLookPause = std::chrono::milliseconds(250);

std::string_view without_port(std::string_view address) { return address.substr(0, address.rfind(':')); }

// The writes of leases form a party of their own, so that a flood of their own program can't make it lose its
// locks.
FairQueue::PartyId party_of(const Caller& caller, const ClientPut* put) {
  if (planted(Plant::kAdmitInArrivalOrder)) return 0;
  const uint64_t token = caller.principal.token;
  const uint64_t party = token != 0 ? token : std::hash<std::string_view>()(without_port(caller.from));
  return put != nullptr && put->if_revision && (put->ttl_ms || put->is_delete()) ? ~party : party;
}

// An HTTP request names no connection, but its caller's address has the port.
uint64_t connection_of(const Caller& caller, const Requester& requester) {
  if (planted(Plant::kAdmitInArrivalOrder)) return 0;
  return requester.door != kNoListener ? requester.connection : std::hash<std::string>()(caller.from);
}

bool is_consistent_get(const ClientRequest& request, const Coordinator* coordinator) {
  const auto* get = std::get_if<ClientGet>(&request.body);
  if (get == nullptr || coordinator == nullptr) return false;
  const BucketDescription* bucket = coordinator->view().ring().description().find_bucket(get->bucket);
  return bucket != nullptr && bucket->is_consistent();
}

// Nearly every request has the same caller and bucket as an earlier one, and comparing is cheaper than
// copying.
void set_text(std::string& text, std::string_view value) {
  if (text != value) text = value;
}

}  // namespace

AdmissionGate::AdmissionGate(const Settings& settings, Parts parts)
    : settings_(settings), parts_(std::move(parts)), window_(settings.places_min) {}

AdmissionGate::Tracked& AdmissionGate::track(const RequestTicket& ticket, const Caller& caller,
                                             const ClientRequest& request) {
  if (!spares_.empty()) {
    spares_.back().key() = ticket.admission;
    requests_.insert(std::move(spares_.back()));
    spares_.pop_back();
  }
  Tracked& tracked = requests_[ticket.admission];
  const auto* put = std::get_if<ClientPut>(&request.body);
  tracked.party = party_of(caller, put);
  tracked.arrived_at = ticket.arrived_at;
  tracked.waited = {};
  tracked.stage = Stage::kNotStarted;
  tracked.door = caller.door;
  tracked.token = caller.principal.token;
  set_text(tracked.token_name, tracked.token == 0 ? std::string_view() : caller.principal.name);
  set_text(tracked.address, caller.from);
  const auto describe = [&](const auto& body, std::string_view operation, std::string_view key,
                            size_t bytes) {
    tracked.operation = operation;
    set_text(tracked.bucket, std::string_view(body.bucket).substr(0, kStoredBucketBytesMax));
    tracked.key = key.substr(0, FinishedRequest::kNameBytesMax);
    tracked.bytes = bytes;
    tracked.weight = 1 + bytes / kBytesOfOnePlace;
    tracked.delay = settings_.queue_delay + kRoundTripsOfRequest * round_trip_for(body.bucket, body.scope);
  };
  if (put != nullptr) {
    describe(*put, put->traits().name, put->key, put->bucket.size() + bytes_of(*put) + put->seen.size());
    if (put->is_atomic()) tracked.weight = std::max(tracked.weight, atomic_entries(*put).size());
  } else if (const auto* get = std::get_if<ClientGet>(&request.body)) {
    describe(*get, "get", get->key, get->bucket.size() + get->key.size() + get->seen.size());
  } else {
    const auto& scan = std::get<ClientScan>(request.body);
    describe(scan, "scan", scan.prefix, bytes_of(scan));
    tracked.weight = kPlacesOfScan;
  }
  return tracked;
}

Duration AdmissionGate::round_trip_for(const std::string& bucket, const AskedScope& scope) const {
  const Coordinator* coordinator = round_trip_ == site_round_trip_ ? nullptr : parts_.coordinator();
  if (coordinator == nullptr) return round_trip_;
  const BucketDescription* described = coordinator->view().ring().description().find_bucket(bucket);
  if (described == nullptr) return round_trip_;
  const Result<RequestScope> found = scope_of(coordinator->view(), *described, scope);
  return found.ok() && found->is_local() ? site_round_trip_ : round_trip_;
}

bool AdmissionGate::has_free_place(Time now) {
  return running_ < window_.places(now) + std::max(stuck_, forwarded_to_stalled_) ||
         settings_.queue_delay == Duration() || planted(Plant::kAdmitEverything);
}

void AdmissionGate::count_as_running(Tracked& tracked) {
  tracked.stage = Stage::kRunning;
  running_ += tracked.weight;
  queue_.on_started(tracked.party, tracked.weight);
}

void AdmissionGate::submit(const RequestTicket& ticket, const Caller& caller, ClientRequest&& request,
                           const Requester& requester) {
  const Time now = ticket.arrived_at;
  Tracked& tracked = track(ticket, caller, request);
  if ((has_free_place(now) && queue_.size() == 0) || queue_.is_idle(tracked.party)) {
    count_as_running(tracked);
    return parts_.start(caller, std::move(request), requester);
  }
  ++delayed_;
  if (!request.arrived_at) request.arrived_at = now;
  FairQueue::Entry entry{ticket.admission, tracked.party, connection_of(caller, requester),
                         tracked.bytes + kWaitingOverheadBytes};
  if (requester.door != kRespListener.id) {
    const Duration needed = tracked.delay + (kDelaysToFinish - 1) * settings_.queue_delay;
    const Duration left = std::max(Duration(), *request.arrived_at + request.timeout - now);
    entry.refused_at = now + std::clamp(left - needed, left / 4, left / 2);
    // A lock reads its key after a failed renewal, and must not wait behind its connection's writes.
    if (is_consistent_get(request, parts_.coordinator())) entry.connection = ~entry.connection;
  }
  queue_.add(entry);
  tracked.waiting = std::make_unique<Waiting>(Waiting{entry, caller, std::move(request), requester});
  advance();
}

std::unique_ptr<AdmissionGate::Waiting> AdmissionGate::end_wait(Tracked& tracked, Time now) {
  queue_.remove(tracked.waiting->entry);
  tracked.waited = now - tracked.arrived_at;
  return std::move(tracked.waiting);
}

// A start or a refusal may bring answers and new requests at once. This loop then goes on, so that nothing
// recurses.
void AdmissionGate::advance() {
  if (queue_.size() == 0 || std::exchange(is_advancing_, true)) return;
  while (true) {
    const Time now = parts_.clock.now();
    if (const std::optional<Number> late = queue_.overdue(now)) {
      refuse(requests_.at(*late), now);
    } else if (const std::optional<Number> next = queue_.take_turn(has_free_place(now))) {
      start(requests_.at(*next), now);
    } else if (const std::optional<Number> surplus = queue_.surplus()) {
      refuse(requests_.at(*surplus), now);
    } else {
      break;
    }
  }
  is_advancing_ = false;
}

void AdmissionGate::start(Tracked& tracked, Time now) {
  count_as_running(tracked);
  const std::unique_ptr<Waiting> waiting = end_wait(tracked, now);
  // The timeout of a request that is never refused doesn't run while it waits.
  if (!waiting->entry.refused_at) *waiting->request.arrived_at += tracked.waited;
  parts_.start(waiting->caller, std::move(waiting->request), waiting->requester);
}

void AdmissionGate::refuse(Tracked& tracked, Time now) {
  ++refused_;
  const std::unique_ptr<Waiting> waiting = end_wait(tracked, now);
  parts_.refuse(waiting->requester, overloaded(cat("the node is overloaded, and did not start this request (",
                                                   queue_.size(), " others wait): slow down and try again")));
}

Duration AdmissionGate::on_answered(const RequestTicket& ticket, const ClientReply& reply) {
  Table::node_type ended = requests_.extract(ticket.admission);
  if (ended.empty()) return {};
  Tracked& tracked = ended.mapped();
  const Time now = parts_.clock.now();
  if (tracked.waiting != nullptr) end_wait(tracked, now);
  if (tracked.stage != Stage::kNotStarted) {
    running_ -= tracked.weight;
    queue_.on_ended(tracked.party, tracked.weight);
  }
  if (tracked.stage == Stage::kStuck) stuck_ -= tracked.weight;
  // Quick failures say nothing about the cluster's capacity.
  if (reply.status.ok() || reply.status.code() == StatusCode::kConditionFailed)
    window_.on_success(tracked.weight, tracked.arrived_at + tracked.waited, tracked.delay, now);
  if (parts_.slow_log.wants(reply.status.code(), now - tracked.arrived_at)) log(tracked, reply, now);
  const Duration waited = tracked.waited;
  if (spares_.size() < kSpareEntriesMax) spares_.push_back(std::move(ended));
  advance();
  return waited;
}

void AdmissionGate::log(const Tracked& tracked, const ClientReply& reply, Time now) {
  RequestTiming timing = reply.timing;
  timing.queue = tracked.waited;
  const Coordinator* coordinator = timing.last_owner ? parts_.coordinator() : nullptr;
  const std::string last_owner = coordinator == nullptr ? "" : coordinator->view().name_of(timing.last_owner);
  const std::string_view host = tracked.address.empty() ? "embedded" : without_port(tracked.address);
  parts_.slow_log.add({.door = tracked.door,
                       .token = tracked.token,
                       .token_name = tracked.token_name,
                       .address = tracked.address,
                       .party = tracked.token != 0 ? tracked.token_name : host,
                       .operation = tracked.operation,
                       .bucket = tracked.bucket,
                       .key = tracked.key,
                       .bytes = tracked.bytes + value_bytes_of(reply) + reply.outcome.size(),
                       .code = reply.status.code(),
                       .total = now - tracked.arrived_at,
                       .timing = timing,
                       .last_owner = last_owner});
}

void AdmissionGate::on_tick(Time now) {
  const Coordinator* coordinator = parts_.coordinator();
  forwarded_to_stalled_ = 0;
  if (coordinator != nullptr && !planted(Plant::kAdmitCountsFrozen)) {
    const Forwards::Backlog stalled =
        coordinator->stalled_forwards(now, kDelaysToFinish * settings_.queue_delay);
    forwarded_to_stalled_ = stalled.writes + stalled.bytes / kBytesOfOnePlace;
  }
  if (now >= next_look_at_) {
    next_look_at_ = now + kGateLookPause;
    if (coordinator != nullptr && !planted(Plant::kAdmitIgnoresDistance)) measure_distances(*coordinator);
    if (queue_.size() > 0) find_stuck(now);
  }
  advance();
}

void AdmissionGate::measure_distances(const Coordinator& coordinator) {
  const RingView& view = coordinator.view();
  round_trip_ = site_round_trip_ = {};
  for (const Member& member : view.ring().description().members) {
    const Duration round_trip = view.round_trip(member.node);
    if (round_trip == Duration() || !view.answers(member.node)) continue;
    round_trip_ = std::max(round_trip_, round_trip);
    if (view.is_in_own_site(member.node)) site_round_trip_ = std::max(site_round_trip_, round_trip);
  }
}

void AdmissionGate::find_stuck(Time now) {
  for (auto& [number, tracked] : requests_) {
    const Time stuck_at = tracked.arrived_at + tracked.waited + kDelaysToFinish * tracked.delay + kStuckAfter;
    if (tracked.stage != Stage::kRunning || now < stuck_at) continue;
    tracked.stage = Stage::kStuck;
    stuck_ += tracked.weight;
  }
}

void AdmissionGate::fail_all(const Status& why) {
  const bool was_advancing = std::exchange(is_advancing_, true);
  while (const std::optional<Number> next = queue_.take_turn(/*has_free_place=*/true))
    parts_.refuse(end_wait(requests_.at(*next), parts_.clock.now())->requester, why);
  is_advancing_ = was_advancing;
  requests_.clear();
  queue_ = {};
  running_ = stuck_ = 0;
}

void AdmissionGate::add_to(Metrics& metrics) const {
  metrics.gauge("admission.running", running_, "Places in the window that running requests take.");
  metrics.gauge("admission.waiting", queue_.size(), "Requests that wait for admission.");
  metrics.counter("admission.delayed", delayed_, "Requests that could not start at once.");
  metrics.counter("admission.refused", refused_,
                  "Requests that got OVERLOADED because they found no place in time.");
}

}  // namespace ringkv
