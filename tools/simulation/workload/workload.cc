#include "tools/simulation/workload/workload.h"

#include <algorithm>
#include <cmath>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/history/range_page.h"
#include "tools/simulation/workload/operation_text.h"
#include "tools/simulation/workload/ordered_keys.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kTimeout = seconds(5);
constexpr Duration kShortTimeoutMax = milliseconds(800);
constexpr Duration kBucketPause = milliseconds(200);
constexpr uint32_t kClientsThatRoute = 4;
constexpr uint32_t kClientsThatDoNot = 2;
constexpr double kHotShare = 0.4;  // of a bucket's keys
constexpr uint64_t kDeleteOneIn = 4;
constexpr uint64_t kExpiresOneIn = 6;
constexpr uint64_t kTtlMsMax = 30'000;
constexpr uint64_t kPrimaryOneIn = 8;
constexpr uint32_t kRestingKeys = 4;
constexpr std::string_view kRestingPrefix = "r";
constexpr uint64_t kNotWholeAskedOneIn = 4;  // of all operations, while there is such a node
constexpr uint64_t kRangeOneIn = 7;          // of all operations, in a run with an ordered bucket
constexpr uint64_t kBurstOneIn = 40;
constexpr uint64_t kBurstMax = 12;
constexpr double kOperationsPerEvent = 1 + (kBurstMax + 1) / 2.0 / kBurstOneIn;
constexpr uint64_t kOwnScopeOneIn = 3;

bool is_local_in_run(std::string_view bucket, const AskedScope& asked) {
  return asked.scope ? *asked.scope == Scope::kLocal : bucket == kLocalBucket;
}

}  // namespace

Workload::Workload(World& world, SimulatedNetwork& network, History& history, Settings settings)
    : world_(world),
      network_(network),
      history_(history),
      settings_(std::move(settings)),
      moments_(settings_.seed),
      random_(moments_.next()) {
  for (const Node& node : settings_.nodes) add_client(node.addresses, /*route=*/false, 1, node);
  add_clients_of_many(kClientsThatRoute, /*route=*/true);
  add_clients_of_many(kClientsThatDoNot, /*route=*/false);
  seen_.resize(clients_.size());
  for (uint32_t i = 0; i < settings_.keys; ++i) keys_.push_back({"", cat("k", i)});
  for (uint32_t i = 0; i < settings_.keys; ++i) keys_.push_back({std::string(kLwwBucket), cat("k", i)});
  for (uint32_t i = 0; has_sites() && i < settings_.keys; ++i)
    keys_.push_back({std::string(kLocalBucket), cat("k", i)});
  for (const auto& [bucket, key] : settings_.more_keys) keys_.push_back({bucket, key});
  if (settings_.ordered) {
    for (const std::string& key : ordered_keys()) ordered_keys_.push_back({std::string(kOrderedBucket), key});
    keys_.insert(keys_.end(), ordered_keys_.begin(), ordered_keys_.end());
  }
  for (uint32_t i = 0; i < kRestingKeys; ++i) keys_.push_back({"", cat(kRestingPrefix, i)});
}

// Only the clients that route name their site. The others get that of the node which they ask.
void Workload::add_client(const std::vector<Address>& nodes, bool route, uint32_t connections,
                          const Node& home) {
  const SimulatedClient::Settings client{.name = cat("c", clients_.size() + 1),
                                         .nodes = nodes,
                                         .route = route,
                                         .connections = connections,
                                         .seed = random_.next(),
                                         .credentials = settings_.credentials,
                                         .site = route ? home.site : std::string()};
  clients_.push_back(std::make_unique<SimulatedClient>(world_, network_, client));
  homes_.push_back(&home);
}

// The sites get these clients in turn.
void Workload::add_clients_of_many(uint32_t count, bool route) {
  std::vector<const Node*> sites;
  for (const Node& node : settings_.nodes) {
    const auto is_its_site = [&](const Node* other) { return other->site == node.site; };
    if (std::none_of(sites.begin(), sites.end(), is_its_site)) sites.push_back(&node);
  }
  for (uint32_t i = 0; i < count; ++i) {
    const Node& home = *sites[i % sites.size()];
    std::vector<Address> addresses;
    for (const Node& node : settings_.nodes) {
      if (node.site == home.site && (!node.is_spare || has_sites()))
        addresses.insert(addresses.end(), node.addresses.begin(), node.addresses.end());
    }
    add_client(addresses, route, static_cast<uint32_t>(1 + i / sites.size() % 2), home);
  }
}

std::vector<std::string> Workload::client_names() const {
  std::vector<std::string> names;
  for (const auto& client : clients_) names.push_back(client->name());
  return names;
}

// Both at once, through different nodes where there are some: they compete for one epoch.
void Workload::start() {
  BucketInfo lww;
  lww.name = kLwwBucket;
  lww.conflict = "lww";
  create_bucket(0, lww);
  BucketInfo spare;
  spare.name = kSpareBucket;
  create_bucket(static_cast<uint32_t>(settings_.nodes.size() - 1), spare);
  BucketInfo cold;
  cold.name = settings_.ordered ? kOrderedColdBucket : kColdBucket;
  cold.separator = separator_text(separator_in_run(cold.name));
  create_bucket(0, cold);
  if (settings_.ordered)
    create_bucket(0, {.name = std::string(kOrderedBucket), .separator = separator_text(kGroupSeparator)});
  if (has_sites()) create_bucket(0, {.name = std::string(kLocalBucket), .scope = Scope::kLocal});
  if (settings_.typed_bucket) create_bucket(0, {.name = std::string(kTypedBucket)});
  if (!settings_.consistent_bucket.empty()) {
    BucketInfo consistent;
    consistent.name = settings_.consistent_bucket;
    consistent.conflict = "consistent";
    consistent.separator = separator_text(separator_in_run(consistent.name));
    create_bucket(0, consistent);
  }
  if (!settings_.user_bucket) return;
  BucketInfo user;
  user.name = kUserBucket;
  create_bucket(0, user);
}

void Workload::create_bucket(uint32_t client, const BucketInfo& bucket) {
  clients_[client]->submit({ClientCreateBucket{bucket}, kTimeout}, [=, this](const ClientReply& reply) {
    // It may be there since a try whose answer was lost.
    if (reply.status.ok() || reply.status.code() == StatusCode::kInvalidArgument) {
      if (++buckets_made_; ready()) schedule_next();
      return;
    }
    world_.trace.remark(world_.events.now(), clients_[client]->name(), "workload",
                        cat("can't create the bucket ", bucket.name, ": ", reply.status.to_string()));
    // A client that names a site which is not there yet would get INVALID_ARGUMENT too.
    const size_t clients = has_sites() ? settings_.nodes.size() : clients_.size();
    world_.events.after(kBucketPause, [=, this] { create_bucket((client + 1) % clients, bucket); });
  });
  clients_[client]->end_turn();
}

void Workload::schedule_next() {
  const double events_per_second = settings_.operations_per_second / kOperationsPerEvent;
  const double seconds_apart = -std::log(1 - moments_.unit()) / events_per_second;
  world_.events.after(Duration(static_cast<int64_t>(seconds_apart * 1e6)), [this] {
    if (quiet_) return;
    const uint64_t operations = moments_.one_in(kBurstOneIn) ? 1 + moments_.below(kBurstMax) : 1;
    for (uint64_t i = 0; i < operations; ++i) act();
    schedule_next();
  });
}

void Workload::act() {
  const uint64_t number = ++last_number_;
  if (settings_.only && !settings_.only->contains(number)) return;
  asked_.push_back({std::to_string(number), world_.events.now() - EventQueue().now(), {}});
  random_ = SeededRandom(hash_bytes(settings_.seed, asked_.back().name));
  act_now();
}

void Workload::act_now() {
  const std::optional<uint32_t> not_whole = any_node_not_whole();
  const uint32_t client = not_whole ? *not_whole : any_client();
  const uint64_t roll = random_.below(1000);
  if (not_whole || roll < 40) {
    visit_resting_key(client);
  } else if (settings_.ordered && random_.one_in(kRangeOneIn)) {
    read_range(client, any_range(random_), std::nullopt);
  } else if (roll < 550) {
    put(client, any_key());
  } else if (roll < 610) {
    repeat(client);
  } else if (roll < 840) {
    get(client, any_key(), true);
  } else if (roll < 900) {
    get(client, any_key(), false);
  } else if (roll < 970) {
    local_get(client, any_node(), any_key());
  } else if (roll < 998) {
    scan(client);
  } else {
    change_ring(client);
  }
  clients_[client]->end_turn();
}

// Those that know the ring do half of the work.
uint32_t Workload::any_client(Random& random) const {
  const auto nodes = static_cast<uint32_t>(settings_.nodes.size());
  if (random.one_in(2)) return nodes + static_cast<uint32_t>(random.below(kClientsThatRoute));
  const auto client = static_cast<uint32_t>(random.below(clients_.size()));
  return client >= nodes || settings_.is_member(client) ? client : nodes;
}

// It is so only for moments, and mustn't answer for what it lacks. Draws the same whatever it finds.
std::optional<uint32_t> Workload::any_node_not_whole() {
  const auto nodes = static_cast<uint32_t>(settings_.nodes.size());
  const uint64_t first = random_.below(nodes);
  if (!random_.one_in(kNotWholeAskedOneIn)) return std::nullopt;
  for (uint32_t i = 0; i < nodes; ++i) {
    const auto node = static_cast<uint32_t>((first + i) % nodes);
    if (settings_.is_member(node) && !settings_.is_whole(node)) return node;
  }
  return std::nullopt;
}

const std::string& Workload::any_node() {
  return settings_.nodes[random_.below(settings_.nodes.size())].name;
}

// The default mostly; one owner, whose answers may be stale; all.
uint32_t Workload::any_quorum(uint32_t client, const std::string& bucket, const AskedScope& scope) {
  const uint64_t roll = random_.below(20);
  const uint32_t all = is_local_in_run(bucket, scope) ? homes_[client]->site_copies : settings_.copies;
  return roll < 16 ? 0 : (roll < 18 ? 1 : all);
}

AskedScope Workload::any_scope() {
  if (!has_sites() || !random_.one_in(kOwnScopeOneIn)) return {};
  return {.scope = random_.one_in(kOwnScopeOneIn) ? Scope::kGlobal : Scope::kLocal};
}

const Workload::Key& Workload::any_key() {
  if (settings_.ordered && random_.one_in(2)) return ordered_keys_[random_.below(ordered_keys_.size())];
  // The local bucket's keys come after those of the other two.
  if (has_sites() && random_.one_in(3))
    return keys_[size_t{2} * settings_.keys + random_.below(settings_.keys)];
  const auto hot = static_cast<uint64_t>(kHotShare * settings_.keys);
  return keys_[random_.one_in(2) ? random_.below(hot)
                                 : random_.below(keys_.size() - kRestingKeys - ordered_keys_.size())];
}

std::string Workload::new_value() {
  std::string value = cat("v", ++values_, ".");
  const uint64_t roll = random_.below(100);
  value.append(roll < 90 ? random_.below(60) : random_.below(roll < 99 ? 4000 : 100'000), 'x');
  return value;
}

Duration Workload::any_timeout() {
  if (!random_.one_in(5)) return kTimeout;
  return Duration(1 + random_.below(static_cast<uint64_t>(kShortTimeoutMax.count())));
}

// Puts and deletes: blind, with the context of the last answer, with one that covers nothing, or with what a
// read before it finds.
void Workload::put(uint32_t client, const Key& key) {
  ClientPut put;
  put.bucket = key.bucket;
  put.key = key.name;
  put.change = random_.one_in(kDeleteOneIn) ? WriteChange(Delete()) : PutValue{new_value()};
  if (!put.is_delete() && random_.one_in(kExpiresOneIn)) put.ttl_ms = 1000 + random_.below(kTtlMsMax);
  if (random_.one_in(4)) put.durability = Durability::kBuffered;
  put.primary = random_.one_in(kPrimaryOneIn);
  put.scope = any_scope();
  put.w = any_quorum(client, key.bucket, put.scope);

  Operation operation;
  const uint64_t roll = random_.below(10);
  const auto seen = seen_[client].find({key.bucket, key.name});
  if (roll < 5 && seen != seen_[client].end()) {
    put.context = seen->second.context;
    operation.context_source = seen->second.source;
  } else if (roll == 9) {
    put.context = "";
  } else if (roll == 8) {
    put.read_first = true;
  }
  operation.request = {std::move(put), any_timeout()};
  submit(client, std::move(operation));
}

// An earlier write by its operation id, whatever its outcome was; sometimes twice at once.
void Workload::repeat(uint32_t client) {
  if (writes_.empty()) return get(client, any_key(), true);
  const size_t recent = std::min<size_t>(writes_.size(), random_.one_in(4) ? 200 : 8);
  const OperationIndex chosen = writes_[writes_.size() - 1 - random_.below(recent)];
  const Operation& earlier = history_.operations()[chosen];
  Operation operation;
  operation.request = earlier.request;
  operation.request.timeout = kTimeout;
  operation.context_source = earlier.context_source;
  operation.first_try = earlier.first_try.value_or(chosen);
  const OperationName name = *operation_named_in(earlier.reply);
  auto& put = std::get<ClientPut>(operation.request.body);
  put.operation = name.operation;
  put.first_tried = name.boot;
  // A local write is repeated in its own site.
  const bool is_elsewhere = earlier.is_local && earlier.client_site != site_of_client(client);
  if (is_elsewhere) client = earlier.client;
  if (random_.one_in(3)) submit(client, operation);
  submit(client, std::move(operation));
  if (is_elsewhere) clients_[client]->end_turn();
}

void Workload::visit_resting_key(uint32_t client) {
  const Key& key = keys_[keys_.size() - 1 - random_.below(kRestingKeys)];
  Operation operation;
  if (at_rest_.contains(key.name)) {
    ClientGet get{key.bucket, key.name, random_.one_in(4) ? 0U : 1U, true};
    get.scope = any_scope();
    operation.request = {std::move(get), kTimeout};
  } else {
    ClientPut put{.bucket = key.bucket, .key = key.name, .change = PutValue{new_value()}, .primary = true};
    put.w = settings_.copies;
    operation.request = {std::move(put), kTimeout};
  }
  submit(client, std::move(operation));
}

void Workload::get(uint32_t client, const Key& key, bool values) {
  Operation operation;
  const AskedScope scope = any_scope();
  ClientGet get{key.bucket, key.name, any_quorum(client, key.bucket, scope), values};
  get.scope = scope;
  operation.request = {std::move(get), any_timeout()};
  submit(client, std::move(operation));
}

void Workload::local_get(uint32_t client, const std::string& node, const Key& key) {
  Operation operation;
  operation.request = {ClientLocalGet{node, key.bucket, key.name}, any_timeout()};
  submit(client, std::move(operation));
}

// One page that holds everything.
void Workload::scan(uint32_t client) {
  ClientScan scan;
  scan.bucket = random_.one_in(2) ? std::string() : std::string(kLwwBucket);
  if (settings_.ordered && random_.one_in(3)) scan.bucket = kOrderedBucket;
  if (has_sites() && random_.one_in(2)) scan.bucket = kLocalBucket;
  scan.scope = any_scope();
  scan.values = true;
  Operation operation;
  operation.request = {scan, kTimeout};
  submit(client, std::move(operation));
}

void Workload::read_range(uint32_t client, ClientScan range, std::optional<OperationIndex> cursor_source) {
  Operation operation;
  operation.request = {std::move(range), kTimeout};
  operation.cursor_source = cursor_source;
  submit(client, std::move(operation));
}

// The client keeps the page's contexts for later writes. Any client may ask for the next page.
void Workload::on_range_page(uint32_t client, OperationIndex index) {
  const Operation& operation = history_.operations()[index];
  const auto& page = std::get<ScanPage>(operation.reply.body);
  ClientScan range = *range_of(operation.request);
  for (const ScanEntry& entry : page.entries) {
    if (range.values) seen_[client][{range.bucket, entry.key}] = {entry.context.bytes(), index};
  }
  if (page.after.empty() || quiet_) return;
  world_.sightings.saw(sighting::kRangeContinued);
  range.after = page.after;
  random_ = SeededRandom(hash_bytes(settings_.seed, range.after));
  const uint32_t next = random_.one_in(3) ? any_client() : client;
  read_range(next, std::move(range), index);
  clients_[next]->end_turn();
}

// Now and then two at once, through different nodes: they compete for one epoch.
void Workload::change_ring(uint32_t client) {
  if (random_.one_in(2)) submit_ring_change(any_client());
  submit_ring_change(client);
}

void Workload::submit_ring_change(uint32_t client) {
  ClientChangeBucket change;
  change.name = kSpareBucket;
  change.change.ttl_ms = ++ring_changes_;  // names it
  Operation operation;
  operation.request = {change, kTimeout};
  submit(client, std::move(operation));
  clients_[client]->end_turn();
}

void Workload::read_everything(const std::set<std::string>& absent) {
  std::vector<uint32_t> nodes;
  for (uint32_t node = 0; node < settings_.nodes.size(); ++node) {
    if (!absent.contains(settings_.nodes[node].name)) nodes.push_back(node);
  }
  read_through(nodes);
}

void Workload::read_through(const std::vector<uint32_t>& nodes) {
  for (const uint32_t node : nodes) {
    for (const Key& key : keys_) {
      Operation read;
      read.request = {ClientGet{key.bucket, key.name, 0, true}, kTimeout};
      submit(node, std::move(read));
      Operation look;
      look.request = {ClientLocalGet{settings_.nodes[node].name, key.bucket, key.name}, kTimeout};
      submit(node, std::move(look));
    }
    if (settings_.ordered) {
      for (ClientScan& group : whole_groups()) read_range(node, std::move(group), std::nullopt);
    }
    Operation status;
    status.request = {ClientStatus(), kTimeout};
    submit(node, std::move(status));
    clients_[node]->end_turn();
  }
}

void Workload::write_everything(const std::vector<uint32_t>& nodes) {
  for (const uint32_t node : nodes) {
    for (const Key& key : keys_) {
      ClientPut put;
      put.bucket = key.bucket;
      put.key = key.name;
      put.change = PutValue{new_value()};
      Operation operation;
      operation.request = {std::move(put), kTimeout};
      submit(node, std::move(operation));
    }
    clients_[node]->end_turn();
  }
}

std::vector<std::pair<std::string, std::string>> Workload::keys() const {
  std::vector<std::pair<std::string, std::string>> keys;
  for (const Key& key : keys_) keys.emplace_back(key.bucket, key.name);
  return keys;
}

std::vector<std::pair<std::string, std::string>> Workload::written_keys() const {
  std::vector<std::pair<std::string, std::string>> written = keys();
  written.resize(written.size() - kRestingKeys);
  return written;
}

void Workload::note_scope(uint32_t client, Operation& operation) const {
  operation.client_site = site_of_client(client);
  const ClientRequest::Body& body = operation.request.body;
  if (const auto* put = std::get_if<ClientPut>(&body))
    operation.is_local = is_local_in_run(put->bucket, put->scope);
  if (const auto* get = std::get_if<ClientGet>(&body))
    operation.is_local = is_local_in_run(get->bucket, get->scope);
  if (const auto* scan = std::get_if<ClientScan>(&body))
    operation.is_local = is_local_in_run(scan->bucket, scan->scope);
}

OperationIndex Workload::invoke(uint32_t client, Operation operation) {
  operation.client = client;
  note_scope(client, operation);
  const OperationIndex index = history_.invoke(std::move(operation), world_.events.now());
  ++under_way_;
  if (world_.trace.has_text())
    remark(client,
           cat("operation ", index, " is ", text_of(history_.operations()[index]),
               history_.operations()[index].is_local ? cat(", local in ", site_of_client(client)) : ""));
  return index;
}

void Workload::complete(uint32_t client, OperationIndex index, ClientReply reply) {
  --under_way_;
  if (world_.trace.has_text()) remark(client, cat("operation ", index, ": ", text_of(reply)));
  history_.complete(index, std::move(reply), world_.events.now());
}

void Workload::submit(uint32_t client, Operation operation) {
  ClientRequest request = operation.request;
  const OperationIndex index = invoke(client, std::move(operation));
  if (settings_.only && !quiet_ && !history_.operations()[index].cursor_source)
    asked_.back().what += cat(clients_[client]->name(), ": ", text_of(history_.operations()[index]), "; ");
  clients_[client]->submit(std::move(request), [this, client, index](ClientReply reply) {
    on_reply(client, index, std::move(reply));
  });
}

void Workload::submit_for(uint32_t client, ClientRequest request, std::vector<Operation> operations,
                          std::function<void(const Status&)> done) {
  std::vector<OperationIndex> indexes;
  indexes.reserve(operations.size());
  for (Operation& operation : operations) indexes.push_back(invoke(client, std::move(operation)));
  clients_[client]->submit(std::move(request),
                           [this, client, indexes, done = std::move(done)](const ClientReply& reply) {
                             for (const OperationIndex index : indexes) complete(client, index, reply);
                             done(reply.status);
                           });
  clients_[client]->end_turn();
}

void Workload::on_reply(uint32_t client, OperationIndex index, ClientReply reply) {
  const bool named = operation_named_in(reply).has_value();
  complete(client, index, std::move(reply));
  if (named) writes_.push_back(index);
  note_sightings(history_.operations()[index]);
  learn(client, index);
}

void Workload::note_sightings(const Operation& operation) {
  const ClientReply& reply = operation.reply;
  Sightings& sightings = world_.sightings;
  if (reply.status.code() == StatusCode::kUnknownOutcome) sightings.saw(sighting::kOutcomeUnknown);
  if (operation.first_try && reply.status.ok()) {
    const Status& before = history_.operations()[*operation.first_try].reply.status;
    if (before.code() == StatusCode::kUnknownOutcome) sightings.saw(sighting::kOutcomeLearnt);
  }
  if (const auto* result = std::get_if<GetResult>(&reply.body)) {
    // A get with r = 1 is always unconfirmed, which proves nothing.
    const auto* get = std::get_if<ClientGet>(&operation.request.body);
    if (result->unconfirmed && get != nullptr && get->r != 1) sightings.saw(sighting::kReadingUnconfirmed);
    if (result->values.size() > 1) sightings.saw(sighting::kSiblings);
  }
  if (const auto* receipt = std::get_if<PutReceipt>(&reply.body);
      receipt != nullptr && !receipt->acks.empty()) {
    const auto owners = std::count_if(receipt->acks.begin(), receipt->acks.end(), [](const auto& ack) {
      return ack.kind != Acknowledgement::Kind::kHint;
    });
    const uint32_t w = std::get<ClientPut>(operation.request.body).w;
    const uint32_t asked_for = w == 0 ? settings_.copies / 2 + 1 : w;
    if (owners < asked_for) sightings.saw(sighting::kSloppy);
    if (operation.is_local && owners <= homes_[operation.client]->site_copies)
      sightings.saw(sighting::kLocalAcknowledged);
  }
  if (operation.context_source && reply.status.ok() &&
      range_of(history_.operations()[*operation.context_source].request) != nullptr)
    sightings.saw(sighting::kRangeContextUsed);
  const bool changes_ring = holds_body<ClientChangeBucket>(operation.request.body);
  if (changes_ring && reply.status.ok() && under_way_ > 0) sightings.saw(sighting::kRingChangedUnderLoad);
}

void Workload::remark(uint32_t client, const std::string& message) const {
  world_.trace.remark(world_.events.now(), clients_[client]->name(), "workload", message);
}

void Workload::learn(uint32_t client, OperationIndex index) {
  const Operation& operation = history_.operations()[index];
  const auto* get = std::get_if<ClientGet>(&operation.request.body);
  const auto* put = std::get_if<ClientPut>(&operation.request.body);
  const auto* result = std::get_if<GetResult>(&operation.reply.body);
  const auto* receipt = std::get_if<PutReceipt>(&operation.reply.body);
  if (get != nullptr && result != nullptr) {
    seen_[client][{get->bucket, get->key}] = {result->context.bytes(), index};
  } else if (put != nullptr && receipt != nullptr) {
    seen_[client][{put->bucket, put->key}] = {receipt->context.bytes(), index};
    if (put->key.starts_with(kRestingPrefix)) at_rest_.insert(put->key);
  } else if (operation.reply.status.ok() && range_of(operation.request) != nullptr) {
    on_range_page(client, index);
  }
}

}  // namespace ringkv::simulation
