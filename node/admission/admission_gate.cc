#include "node/admission/admission_gate.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/atomic_turn.h"
#include "base/requests/reply_size.h"
#include "base/requests/run_limits.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "ports/slow/finished_request.h"
#include "replication/coordinator/coordinator.h"

namespace ringkv {
namespace {

constexpr size_t kPlacesOfLargeRequest = 16;
constexpr size_t kPlacesWithoutWindow = size_t{1} << 20;
constexpr size_t kWaitingOverheadBytes = size_t{2} << 10;
constexpr size_t kSpareEntriesMax = 1024;
constexpr int kRoundTripsOfRequest = 3;
// A write waits for the commit that is under way and for its own, here and at another owner.
constexpr int kSyncsOfRequest = 4;
constexpr Duration kDerivedQueueDelayMax = std::chrono::milliseconds(500);
// A request needs so many delays to end safely once it is admitted.
constexpr int kDelaysToFinish = 4;
// A request that takes this much longer waits for a fault, and gives up its place.
constexpr Duration kStuckAfter = std::chrono::seconds(1);
constexpr Duration kGateLookPause = std::chrono::milliseconds(250);

// No request takes more than half of the smallest window. The last term keeps the values that run at once
// within the coordinator's memory.
size_t places_for(size_t bytes, size_t keys = 1) {
  return std::min(std::max(keys, 1 + bytes / kBytesOfOnePlace), kPlacesOfLargeRequest) +
         std::min(bytes >> 20, kPlacesOfLargeRequest);
}

// What a lock needs is queued apart from the other requests of its party or connection. A flood of its own
// program could otherwise make it lose its lease.
enum class QueueClass : uint8_t { kOrdinary, kForLocks };

uint64_t queue_of(uint64_t party_or_connection, QueueClass queue_class) {
  return party_or_connection << 1 | static_cast<uint64_t>(queue_class);
}

bool writes_lease(const ClientPut& put) { return put.if_revision && (put.ttl_ms || put.is_delete()); }

bool writes_small_lease(const ClientRequest& request, size_t bytes) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  return put != nullptr && bytes < kBytesOfOnePlace && writes_lease(*put);
}

FairQueue::PartyId party_of(const Caller& caller, const ClientPut* put) {
  if (planted(Plant::kAdmitInArrivalOrder)) return 0;
  const uint64_t token = caller.principal.token;
  return queue_of(token != 0 ? token : std::hash<std::string_view>()(host_of_caller(caller.from)),
                  put != nullptr && writes_lease(*put) ? QueueClass::kForLocks : QueueClass::kOrdinary);
}

// An HTTP request names no connection, but its caller's address has the port.
uint64_t connection_of(const Caller& caller, uint64_t connection, QueueClass queue_class) {
  if (planted(Plant::kAdmitInArrivalOrder)) return 0;
  return queue_of(caller.door == kHttpListener.id ? std::hash<std::string>()(caller.from) : connection,
                  queue_class);
}

bool is_consistent_get(const ClientRequest& request, const Coordinator* coordinator) {
  const auto* get = std::get_if<ClientGet>(&request.body);
  if (get == nullptr || coordinator == nullptr) return false;
  const BucketDescription* bucket = coordinator->view().ring().description().find_bucket(get->bucket);
  return bucket != nullptr && bucket->is_consistent();
}

// Such a write follows its own read at once. In the queue, it would lose the keys that the read has locked.
bool takes_over_locked_keys(const ClientRequest& request) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  const auto* atomic = put == nullptr ? nullptr : std::get_if<EncodedAtomic>(&put->change);
  return atomic != nullptr && atomic->turn != nullptr && atomic->turn->stage == AtomicTurn::Stage::kHoldsKeys;
}

// The answer to an HTTP request goes to a callback, so only the request itself names its connection.
uint64_t connection_of_write(const ClientRequest& request, const Requester& requester) {
  if (!std::holds_alternative<ClientPut>(request.body)) return 0;
  return requester.door == kNoListener ? request.wait_name.connection : requester.connection;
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
  tracked.run_keys = 0;
  tracked.bucket_may_be_missing = request.bucket_may_be_missing;
  tracked.stage = Stage::kNotStarted;
  const auto describe = [&](const auto& body, std::string_view operation, std::string_view key,
                            size_t bytes) {
    tracked.note.set(caller, operation, body.bucket, key);
    tracked.bytes = bytes;
    tracked.weight = places_for(bytes);
    tracked.delay = queue_delay_ + kRoundTripsOfRequest * round_trip_for(body.bucket, body.scope);
  };
  if (put != nullptr) {
    describe(*put, put->traits().name, put->key, put->bucket.size() + bytes_of(*put) + put->seen.size());
    if (put->is_atomic()) {
      const std::vector<EncodedEntry> entries = atomic_entries(*put);
      tracked.weight = places_for(tracked.bytes, entries.size());
      tracked.note.set_entries(entries);
    }
  } else if (const auto* get = std::get_if<ClientGet>(&request.body)) {
    describe(*get, "get", get->key, bytes_of(*get));
  } else {
    const auto& scan = std::get<ClientScan>(request.body);
    describe(scan, "scan", scan.prefix, bytes_of(scan));
    tracked.weight = kPlacesOfPage;
  }
  return tracked;
}

// The window can't bound runs, because no request weighs more than a few places in it.
Status AdmissionGate::admit_run(const ClientRequest& request, Tracked& tracked) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  if (put == nullptr || !put->is_run()) return {};
  const size_t keys = keys_in_run(payload_of(put->change));
  if (run_keys_ + keys > (parts_.is_cluster_idle() ? kRunKeysWhenIdleMax : kRunKeysBesideClientsMax))
    return overloaded(cat("bulk imports of ", run_keys_, " keys are under way: slow down and try again"));
  tracked.weight = places_for(tracked.bytes, keys);
  tracked.run_keys = keys;
  run_keys_ += keys;
  return {};
}

Duration AdmissionGate::round_trip_for(const std::string& bucket, const AskedScope& scope) const {
  const Coordinator* coordinator = round_trip_ == site_round_trip_ ? nullptr : parts_.coordinator();
  if (coordinator == nullptr) return round_trip_;
  const BucketDescription* described = coordinator->view().ring().description().find_bucket(bucket);
  if (described == nullptr) return round_trip_;
  const Result<RequestScope> found = scope_of(coordinator->view(), *described, scope);
  return found.ok() && found->is_local() ? site_round_trip_ : round_trip_;
}

size_t AdmissionGate::unused_places(Time now) {
  if (planted(Plant::kAdmitEverything)) return kPlacesWithoutWindow;
  if (queue_delay_ == Duration()) return kPlacesWithoutWindow;
  const size_t places = window_.places(now) + std::max(stuck_, forwarded_to_stalled_);
  return places - std::min(places, running_ + lent_);
}

// All pages together get at most half of what the clients' requests leave, because their gets may be waiting
// for a fault.
size_t AdmissionGate::free_places(Time now) {
  const size_t unused = unused_places(now);
  return queue_.size() > 0 || unused <= lent_ ? 0 : (unused - lent_) / 2;
}

void AdmissionGate::return_places(size_t places) {
  CHECK(places <= lent_);
  lent_ -= places;
}

void AdmissionGate::count_success(size_t places, Time taken_at, Time now) {
  window_.on_success(places, taken_at, queue_delay_ + kRoundTripsOfRequest * round_trip_, now);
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
  tracked.door = caller.door;
  tracked.connection = connection_of_write(request, requester);
  if (Status status = check_still_wanted(tracked, now); !status.ok())
    return parts_.refuse(requester, std::move(status));
  if (Status status = admit_run(request, tracked); !status.ok()) {
    ++refused_;
    return parts_.refuse(requester, std::move(status));
  }
  const bool is_paced = must_wait_for_pace(request, tracked, now);
  if (!is_paced && ((has_free_place(now) && queue_.size() == 0) || queue_.is_idle(tracked.party) ||
                    takes_over_locked_keys(request))) {
    count_as_running(tracked);
    return parts_.start(caller, std::move(request), requester);
  }
  ++delayed_;
  if (!request.arrived_at) request.arrived_at = now;
  FairQueue::Entry entry{ticket.admission, tracked.party,
                         connection_of(caller, requester.connection, QueueClass::kOrdinary),
                         tracked.bytes + kWaitingOverheadBytes};
  if (requester.door != kRespListener.id) {
    const Duration needed = tracked.delay + (kDelaysToFinish - 1) * queue_delay_;
    const Duration left = std::max(Duration(), *request.arrived_at + request.timeout - now);
    entry.refused_at = now + std::clamp(left - needed, left / 4, left / 2);
    // A lock reads its key after a failed renewal, and must not wait behind its connection's writes.
    if (is_consistent_get(request, parts_.coordinator()))
      entry.connection = connection_of(caller, requester.connection, QueueClass::kForLocks);
  }
  (is_paced ? paced_ : queue_).add(entry);
  tracked.waiting =
      std::make_unique<Waiting>(Waiting{entry, caller, std::move(request), requester, is_paced});
  advance();
}

std::vector<AdmissionGate::Number> AdmissionGate::waiting_oldest_first() const {
  std::vector<Number> numbers;
  for (const auto& [number, tracked] : requests_) {
    if (tracked.waiting != nullptr) numbers.push_back(number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

// A new pace also applies to the writes that already wait, because they can amount to several memtables.
// Leases are spared, because their own pace has saved up nothing yet.
void AdmissionGate::set_backlog(uint32_t percent, uint64_t memtable_bytes, Time now) {
  const bool was_on = pace_.is_on();
  pace_.set(percent, memtable_bytes, now);
  pace_of_leases_.set(percent, memtable_bytes, now);
  if (was_on || !pace_.is_on() || planted(Plant::kPaceOnlyNewWrites)) return;
  for (const Number number : waiting_oldest_first()) {
    const Tracked& tracked = requests_.at(number);
    Waiting& waiting = *tracked.waiting;
    if (waiting.is_paced || writes_small_lease(waiting.request, tracked.bytes)) continue;
    if (!must_wait_for_pace(waiting.request, tracked, now)) continue;
    waiting.is_paced = true;
    queue_.remove(waiting.entry);
    paced_.add(waiting.entry);
  }
}

// Locks must not be lost to the pace. A write that doesn't wait is charged at once.
bool AdmissionGate::must_wait_for_pace(const ClientRequest& request, const Tracked& tracked, Time now) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  if (put == nullptr || (!pace_.is_on() && paced_.size() == 0)) return false;
  if (planted(Plant::kAdmitIgnoresBacklog)) return false;
  if (takes_over_locked_keys(request)) return false;
  if (writes_small_lease(request, tracked.bytes) && pace_of_leases_.allows_write(now)) {
    pace_of_leases_.charge(tracked.bytes, 1);
    return false;
  }
  if (paced_.size() > 0 || !pace_.allows_write(now)) return true;
  pace_.charge(tracked.bytes, std::max<size_t>(tracked.run_keys, 1));
  return false;
}

void AdmissionGate::end_pacing(Tracked& tracked) {
  Waiting& waiting = *tracked.waiting;
  CHECK(waiting.is_paced);
  waiting.is_paced = false;
  pace_.charge(tracked.bytes, std::max<size_t>(tracked.run_keys, 1));
  paced_.remove(waiting.entry);
  paced_.on_started(tracked.party, 0);  // The other parties come next.
  queue_.add(waiting.entry);
}

std::unique_ptr<AdmissionGate::Waiting> AdmissionGate::end_wait(Tracked& tracked, Time now) {
  (tracked.waiting->is_paced ? paced_ : queue_).remove(tracked.waiting->entry);
  tracked.waited = now - tracked.arrived_at;
  return std::move(tracked.waiting);
}

std::optional<AdmissionGate::Number> AdmissionGate::take_turn(Time now) {
  if (queue_.size() == 0 || slice_.must_yield([this] { advance(); })) return std::nullopt;
  return queue_.take_turn(has_free_place(now));
}

// A start or a refusal may bring answers and new requests at once. This loop then goes on, so that nothing
// recurses.
void AdmissionGate::advance() {
  if (waiting() == 0 || std::exchange(is_advancing_, true)) return;
  while (true) {
    const Time now = parts_.clock.now();
    if (const std::optional<Number> late = queue_.overdue(now)) {
      refuse(requests_.at(*late), now);
    } else if (const std::optional<Number> next = take_turn(now)) {
      Tracked& tracked = requests_.at(*next);
      if (!drop_if_abandoned(tracked, now)) start(tracked, now);
    } else if (const std::optional<Number> surplus = queue_.surplus()) {
      refuse(requests_.at(*surplus), now);
    } else if (const std::optional<Number> unpaid =
                   paced_.overdue(now) ? paced_.overdue(now) : paced_.surplus()) {
      refuse(requests_.at(*unpaid), now);
    } else if (paced_.size() > 0 && pace_.allows_write(now)) {
      Tracked& tracked = requests_.at(*paced_.take_turn(/*has_free_place=*/true));
      if (!drop_if_abandoned(tracked, now)) end_pacing(tracked);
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
  const std::string why =
      waiting->is_paced
          ? cat("compaction is behind, so the node takes only ", human_bytes(pace_.bytes_per_second()),
                " of writes a second, and did not start this one")
          : cat("the node is overloaded, and did not start this request (", queue_.size(), " others wait)");
  parts_.refuse(waiting->requester, overloaded(cat(why, ": slow down and try again")));
}

Status AdmissionGate::check_still_wanted(const RequestTicket& ticket, Time now) {
  const auto found = requests_.find(ticket.admission);
  return found == requests_.end() ? Status() : check_still_wanted(found->second, now);
}

Status AdmissionGate::check_still_wanted(const Tracked& tracked, Time now) {
  if (planted(Plant::kApplyAbandonedWrite)) return {};
  if (tracked.connection == 0) return {};
  if (!parts_.has_given_up(tracked.door, tracked.connection, now - tracked.arrived_at)) return {};
  ++abandoned_;
  return unavailable("the client closed its connection while this write waited; nothing was written");
}

bool AdmissionGate::drop_if_abandoned(Tracked& tracked, Time now) {
  Status status = check_still_wanted(tracked, now);
  if (status.ok()) return false;
  parts_.refuse(end_wait(tracked, now)->requester, std::move(status));
  return true;
}

// Frees the memory and the connections of such writes before their turn comes. The oldest go first, because
// their wait decides for the later writes of their connection.
void AdmissionGate::drop_abandoned(Time now) {
  const bool was_advancing = std::exchange(is_advancing_, true);
  for (const Number number : waiting_oldest_first()) {
    const auto found = requests_.find(number);
    if (found != requests_.end() && found->second.waiting != nullptr) drop_if_abandoned(found->second, now);
  }
  is_advancing_ = was_advancing;
}

Duration AdmissionGate::on_answered(const RequestTicket& ticket, const ClientReply& reply) {
  Table::node_type ended = requests_.extract(ticket.admission);
  if (ended.empty()) return {};
  Tracked& tracked = ended.mapped();
  const Time now = parts_.clock.now();
  if (tracked.waiting != nullptr) end_wait(tracked, now);
  if (tracked.stage != Stage::kNotStarted) {
    // The connection's later writes may have waited for this one, in their port's own queue.
    if (tracked.connection != 0)
      parts_.has_given_up(tracked.door, tracked.connection, now - tracked.arrived_at);
    running_ -= tracked.weight;
    queue_.on_ended(tracked.party, tracked.weight);
  }
  if (tracked.stage == Stage::kStuck) stuck_ -= tracked.weight;
  run_keys_ -= tracked.run_keys;
  // Quick failures say nothing about the cluster's capacity.
  if (reply.status.ok() || reply.status.code() == StatusCode::kConditionFailed)
    window_.on_success(tracked.weight, tracked.arrived_at + tracked.waited, tracked.delay, now);
  const bool is_miss = tracked.bucket_may_be_missing && reply.status.reason() == StatusReason::kNoSuchBucket;
  if (!is_miss && parts_.slow_log.wants(reply.status.code(), now - tracked.arrived_at))
    log(tracked, reply, now);
  const Duration waited = tracked.waited;
  if (spares_.size() < kSpareEntriesMax) spares_.push_back(std::move(ended));
  advance();
  return waited;
}

void AdmissionGate::log(const Tracked& tracked, const ClientReply& reply, Time now) {
  // No owner is at fault for a wrong request.
  const bool is_wrong = reply.status.code() == StatusCode::kInvalidArgument;
  const Coordinator* coordinator = reply.timing.last_owner && !is_wrong ? parts_.coordinator() : nullptr;
  const std::string last_owner =
      coordinator == nullptr ? "" : coordinator->view().name_of(reply.timing.last_owner);
  FinishedRequest finished = tracked.note.finished_with(reply.status);
  finished.bytes = tracked.bytes + value_bytes_of(reply) + reply.outcome.size();
  if (const auto* read = std::get_if<ExistsAnswer>(&reply.body)) finished.bytes += read->read_bytes;
  finished.total = now - tracked.arrived_at;
  finished.timing = reply.timing;
  finished.timing.queue = tracked.waited;
  finished.last_owner = last_owner;
  parts_.slow_log.add(finished);
}

void AdmissionGate::drop_reads_of(const Caller& caller, uint64_t connection) {
  if (queue_.size() == 0) return;
  const bool was_advancing = std::exchange(is_advancing_, true);
  for (const QueueClass queue_class : {QueueClass::kOrdinary, QueueClass::kForLocks}) {
    for (const Number number :
         queue_.waiting_of(party_of(caller, nullptr), connection_of(caller, connection, queue_class))) {
      const auto found = requests_.find(number);
      if (found == requests_.end() || std::holds_alternative<ClientPut>(found->second.waiting->request.body))
        continue;
      parts_.refuse(end_wait(found->second, parts_.clock.now())->requester,
                    overloaded("the client left while this read was queued"));
    }
  }
  is_advancing_ = was_advancing;
}

bool AdmissionGate::holds_back(uint64_t connection) const {
  const uint64_t queue = queue_of(connection, QueueClass::kOrdinary);
  return queue_.holds_back(queue) || paced_.holds_back(queue);
}

void AdmissionGate::on_synced_commit(Duration took) {
  if (!settings_.follows_syncs) return;
  sync_time_.add(took);
  queue_delay_ = std::clamp(kSyncsOfRequest * sync_time_.get(), settings_.queue_delay, kDerivedQueueDelayMax);
}

void AdmissionGate::on_tick(Time now) {
  const Coordinator* coordinator = parts_.coordinator();
  forwarded_to_stalled_ = 0;
  if (coordinator != nullptr) {
    const Forwards::Backlog stalled = coordinator->stalled_forwards(now, kDelaysToFinish * queue_delay_);
    if (stalled.writes > 0)
      forwarded_to_stalled_ = stalled.writes * places_for(stalled.bytes / stalled.writes);
  }
  if (planted(Plant::kAdmitCountsFrozen)) forwarded_to_stalled_ = 0;
  if (now >= next_look_at_) {
    next_look_at_ = now + kGateLookPause;
    if (coordinator != nullptr) measure_distances(*coordinator);
    if (queue_.size() > 0) find_stuck(now);
    if (waiting() > 0) drop_abandoned(now);
  }
  advance();
}

void AdmissionGate::measure_distances(const Coordinator& coordinator) {
  if (planted(Plant::kAdmitIgnoresDistance)) return;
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
  for (FairQueue* queue : {&queue_, &paced_}) {
    while (const std::optional<Number> next = queue->take_turn(/*has_free_place=*/true))
      parts_.refuse(end_wait(requests_.at(*next), parts_.clock.now())->requester, why);
  }
  is_advancing_ = was_advancing;
  requests_.clear();
  queue_ = {};
  paced_ = {};
  running_ = stuck_ = run_keys_ = 0;
}

void AdmissionGate::add_to(Metrics& metrics) const {
  metrics.gauge("admission.running", running_ + lent_, "Places in the window that running requests take.");
  metrics.gauge("admission.waiting", waiting(), "Requests that wait for admission.");
  metrics.gauge("admission.write_pace", pace_.bytes_per_second(),
                "Bytes of writes that are admitted in a second while compaction is behind, or 0.");
  metrics.counter("admission.delayed", delayed_, "Requests that could not start at once.");
  metrics.counter("admission.refused", refused_,
                  "Requests that got OVERLOADED because they found no place in time.");
  metrics.counter("admission.abandoned", abandoned_,
                  "Writes that were dropped because their client had hung up.");
}

}  // namespace ringkv
