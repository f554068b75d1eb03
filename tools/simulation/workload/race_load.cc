#include "tools/simulation/workload/race_load.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "tools/simulation/checkers/key_model.h"
#include "tools/simulation/checkers/order_checker.h"
#include "tools/simulation/machines/simulated_clock.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kRaceTimeout = std::chrono::seconds(5);
constexpr Duration kLookForRaceBucket = std::chrono::milliseconds(20);
constexpr size_t kFreshBucketsMax = 2;
// A cluster can have 1,000 buckets. A long run goes on with new keys in the old ones.
constexpr uint64_t kRaceBucketsMax = 600;
constexpr size_t kRacedKeysOfBucket = 6;
constexpr uint64_t kBurstsOfKey = 6;
constexpr uint64_t kCallsOfBurstMax = 5;
static_assert(kBurstsOfKey * (kCallsOfBurstMax + 1) <= kOrderedCallsMax);
// The calls of a burst begin within one of these times.
constexpr Duration kBurstSpreads[] = {std::chrono::microseconds(500), std::chrono::milliseconds(4),
                                      std::chrono::milliseconds(20)};
constexpr Duration kRacePauseMax = std::chrono::milliseconds(2);

}  // namespace

RaceLoad::RaceLoad(World& world, SimulatedNetwork& network, Settings settings)
    : world_(world), settings_(std::move(settings)), random_(settings_.seed) {
  for (const Node& node : settings_.nodes) {
    const size_t number = clients_.size() + 1;
    Clients& clients = clients_.emplace_back();
    clients.direct = std::make_unique<SimulatedClient>(
        world, network,
        SimulatedClient::Settings{
            .name = cat("via-n", number), .nodes = node.addresses, .route = false, .seed = random_.next()});
    clients.routing =
        std::make_unique<SimulatedClient>(world, network,
                                          SimulatedClient::Settings{.name = cat("router", number),
                                                                    .nodes = node.addresses,
                                                                    .seed = random_.next(),
                                                                    .site = node.site});
    clients.redis = std::make_unique<SimulatedRedisClient>(network, cat("redis-n", number));
    for (const std::string& name : {clients.direct->name(), clients.routing->name(), clients.redis->name()})
      machines_.push_back({name, node.site});
  }
}

void RaceLoad::start() { use_next_bucket(); }

// A failed attempt may have lost to another change of the ring. The next one has a new name.
void RaceLoad::create_bucket() {
  const bool has_enough = fresh_buckets_.size() >= kFreshBucketsMax || buckets_named_ == kRaceBucketsMax;
  if (is_creating_ || is_stopping_ || has_enough) return;
  is_creating_ = true;
  const Bucket bucket{cat("race", ++buckets_named_), random_.one_in(3)};
  const BucketInfo info{.name = bucket.name,
                        .conflict = bucket.last_writer_wins ? "lww" : "siblings",
                        .scope = settings_.nodes.front().site.empty() ? Scope::kGlobal : Scope::kLocal};
  SimulatedClient& client = *clients_[any_node(settings_.nodes.front().site)].direct;
  client.submit({ClientCreateBucket{info}, kRaceTimeout}, [this, bucket](const ClientReply& reply) {
    if (reply.status.ok()) return await_bucket(bucket);
    is_creating_ = false;
  });
  client.end_turn();
}

void RaceLoad::await_bucket(const Bucket& bucket) {
  world_.events.after(kLookForRaceBucket, [this, bucket] {
    if (!settings_.is_known_to_all(bucket.name)) return await_bucket(bucket);
    fresh_buckets_.push_back(bucket);
    is_creating_ = false;
    create_bucket();
  });
}

void RaceLoad::use_next_bucket() {
  if (is_stopping_) return;
  if (fresh_buckets_.empty() && buckets_named_ == kRaceBucketsMax && !used_buckets_.empty())
    fresh_buckets_.push_back(used_buckets_[random_.below(used_buckets_.size())]);
  create_bucket();
  if (fresh_buckets_.empty()) return world_.events.after(kLookForRaceBucket, [this] { use_next_bucket(); });
  const Bucket bucket = used_buckets_.emplace_back(std::move(fresh_buckets_.front()));
  fresh_buckets_.pop_front();

  const RaceMix mix = settings_.mix;
  const bool has_no_updates = mix == RaceMix::kPuts || (mix == RaceMix::kAll && random_.one_in(5));
  const uint64_t first_with_updates = has_no_updates ? kBurstsOfKey : 1 + random_.below(2);
  for (size_t i = 0; i < kRacedKeysOfBucket; ++i) {
    keys_.push_back({.id = new_key(bucket.name),
                     .last_writer_wins = bucket.last_writer_wins,
                     .site = settings_.nodes[random_.below(settings_.nodes.size())].site,
                     .draw = RaceCalls(random_, bucket.last_writer_wins),
                     .bursts = mix == RaceMix::kFirstUpdates ? first_with_updates + 1 : kBurstsOfKey,
                     .first_burst_with_updates = first_with_updates});
    begin_burst(keys_.back());
  }
}

RacedKey RaceLoad::new_key(const std::string& bucket) {
  constexpr int kNamesTriedMax = 10;
  for (int tried = 1;; ++tried) {
    RacedKey key{bucket, cat("k", ++keys_named_)};
    if (!target_ || tried == kNamesTriedMax || settings_.owners_of(key).front() == target_) return key;
  }
}

void RaceLoad::begin_burst(Key& key) {
  const Duration spread = kBurstSpreads[random_.below(std::size(kBurstSpreads))];
  // After the long pause, a blind put must replace all values.
  const bool rests = key.burst > key.first_burst_with_updates && random_.one_in(16);
  for (const KeyCall& call : drawn_burst(key))
    send_after((rests ? kBlindPutLag : Duration::zero()) + up_to(spread), key, call, &RaceLoad::end_burst);
}

std::vector<KeyCall> RaceLoad::drawn_burst(Key& key) {
  const bool has_puts = settings_.mix != RaceMix::kUpdates;
  const bool has_updates = !has_puts || key.burst >= key.first_burst_with_updates;
  std::vector<KeyCall> calls;
  if (has_puts && key.burst == key.first_burst_with_updates)
    calls = {key.draw.put_or_delete(), random_.one_in(2) ? key.draw.expire() : key.draw.update()};
  for (const uint64_t size = 1 + random_.below(kCallsOfBurstMax); calls.size() < size;) {
    if (random_.one_in(5)) {
      calls.push_back(key.draw.get());
    } else {
      const bool is_update = !has_puts || (has_updates && random_.one_in(2));
      calls.push_back(is_update ? key.draw.update() : key.draw.put_or_delete());
    }
  }
  return calls;
}

// A get may repair copies, so some bursts follow each other without one.
void RaceLoad::end_burst(Key& key) {
  ++key.burst;
  if (key.burst < key.bursts && random_.one_in(4)) return continue_key(key);
  send_after(up_to(kRacePauseMax), key, {.kind = KeyCall::Kind::kGet}, &RaceLoad::continue_key);
}

void RaceLoad::continue_key(Key& key) {
  if (key.burst < key.bursts) return begin_burst(key);
  calls_judged_ += key.calls.size();
  if (const auto wrong = check_order(std::move(key.calls), key.last_writer_wins)) fail(key, *wrong);
  keys_.remove_if([&key](const Key& other) { return &other == &key; });
  if (keys_.empty()) use_next_bucket();
}

void RaceLoad::send_after(Duration pause, Key& key, const KeyCall& call, Then then) {
  ++key.under_way;
  world_.events.after(pause, [this, &key, call, then] { send(key, call, then); });
}

void RaceLoad::send(Key& key, KeyCall call, Then then) {
  const bool is_put_or_delete = call.is_put() || call.kind == KeyCall::Kind::kDelete;
  const bool avoids_first_owner = is_put_or_delete && !random_.one_in(3);
  const size_t node = avoids_first_owner ? later_owner(key) : any_node(key.site);
  Clients& clients = clients_[node];
  ++clients.under_way;
  call.invoked = world_.events.now();
  if (call.port != KeyCall::Port::kLibrary) {
    call.client = clients.redis->name();
    return clients.redis->call(settings_.nodes[node].redis_port, key.id.bucket, redis_command(call, key.id),
                               [this, &clients, &key, call, then](const SimulatedRedisClient::Reply& reply) {
                                 --clients.under_way;
                                 on_answer(key, call, redis_answer(call, reply), then);
                               });
  }
  SimulatedClient& client = !avoids_first_owner && random_.one_in(2) ? *clients.routing : *clients.direct;
  call.client = client.name();
  const Context context = choose_context(key, call);
  client.submit({library_request(call, key.id, context), kRaceTimeout},
                [this, &clients, &key, call, then](const ClientReply& reply) {
                  --clients.under_way;
                  const auto* got = std::get_if<GetResult>(&reply.body);
                  if (got != nullptr && !got->context.empty())
                    key.readings.push_back({got->context, {got->values, call.invoked}});
                  const uint64_t now_ms = SimulatedClock::true_now(world_) / 1000;
                  on_answer(key, call, library_answer(call, reply, now_ms), then);
                });
  client.end_turn();
}

// Most contexts are those of the latest get.
Context RaceLoad::choose_context(const Key& key, KeyCall& call) {
  const bool takes_context = call.kind == KeyCall::Kind::kPut || call.kind == KeyCall::Kind::kDelete;
  if (!takes_context || key.readings.empty() || random_.one_in(3)) return {};
  const Reading& reading =
      random_.one_in(4) ? key.readings[random_.below(key.readings.size())] : key.readings.back();
  call.context = reading.shown;
  call.reads_first = false;
  return reading.context;
}

void RaceLoad::on_answer(Key& key, KeyCall call, const Result<KeyCall::Answer>& answer, Then then) {
  call.completed = world_.events.now();
  if (answer.ok()) {
    call.answer = *answer;
  } else {
    fail(key,
         cat("a call has failed without a fault: ", answer.status().to_string(), "\n    > ", call.text()));
  }
  if (world_.trace.has_text()) world_.trace.remark(call.completed, "races", key.id.name, call.text());
  key.calls.push_back(std::move(call));
  // The next step has an event of its own, because it may lead to a request of the same client.
  if (--key.under_way == 0) world_.events.after(Duration(1), [this, &key, then] { (this->*then)(key); });
}

void RaceLoad::fail(const Key& key, const std::string& what) {
  if (violation_) return;
  violation_ = Violation{std::string(kOrderInvariant),
                         cat("key ", key.id.name, " of the ", key.last_writer_wins ? "lww" : "siblings",
                             " bucket ", key.id.bucket, ": ", what)};
}

// Updates go to the first owner, so a write that begins at another one is the most likely to cross them.
size_t RaceLoad::later_owner(const Key& key) {
  std::vector<size_t> owners = settings_.owners_of(key.id);
  std::erase_if(owners,
                [&](size_t node) { return settings_.nodes[node].site != key.site || node == withdrawn_; });
  if (owners.empty()) return any_node(key.site);
  return owners.size() == 1 ? owners.front() : owners[1 + random_.below(owners.size() - 1)];
}

size_t RaceLoad::any_node(const std::string& site) {
  while (true) {
    const size_t node = random_.below(settings_.nodes.size());
    if (settings_.nodes[node].site == site && node != withdrawn_) return node;
  }
}

}  // namespace ringkv::simulation
