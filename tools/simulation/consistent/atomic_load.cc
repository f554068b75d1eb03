#include "tools/simulation/consistent/atomic_load.h"

#include <chrono>
#include <string>
#include <utility>

#include "base/requests/admin_requests.h"
#include "base/requests/atomic_codec.h"
#include "base/text.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {
namespace {

constexpr size_t kOpenWritesMax = 7;  // of one shop; it bounds the checker's search
constexpr uint64_t kShopCallsMax = 200;
constexpr uint64_t kShopBurstMax = 5;
constexpr Duration kShopBurstWithin = std::chrono::milliseconds(30);
constexpr Duration kShopTimeout = std::chrono::seconds(5);
constexpr Duration kHastyShopTimeoutMax = std::chrono::seconds(3);
constexpr Duration kShortShopTimeoutMax = std::chrono::milliseconds(60);
constexpr Duration kShopRetryPause = std::chrono::milliseconds(200);
constexpr Duration kRepeatsWithin = std::chrono::seconds(2);
constexpr Duration kClosingReadWithin = std::chrono::seconds(10);
constexpr Duration kScratchLastsMax = std::chrono::seconds(40);

}  // namespace

AtomicLoad::AtomicLoad(World& world, History& history, RegisterLoad& registers)
    : world_(world), history_(history), registers_(registers), random_(~registers.settings().seed) {
  create_bucket(kShopBucket, [this] { create_bucket(kOutboxBucket, [this] { begin(); }); });
}

// Runs the action after a random pause, but only while the clients are at work.
void AtomicLoad::within(Duration most, const std::function<void()>& action) {
  world_.events.after(Duration(1 + random_.below(most.count())), [this, most, action] {
    if (registers_.settings().may_write()) return action();
    if (!is_set_up_) within(most, action);
  });
}

// ---- Buckets

void AtomicLoad::ask(ClientRequest request, const Done& done) {
  within(kShopRetryPause, [this, request = std::move(request), done] {
    SimulatedClient& client = registers_.any_client();
    client.submit(request, [done](const ClientReply& reply) { done(reply.status); });
    client.end_turn();
  });
}

void AtomicLoad::create_bucket(std::string_view name, const std::function<void()>& then) {
  BucketInfo bucket{.name = std::string(name), .separator = separator_text(separator_in_run(name))};
  bucket.conflict = "consistent";
  ask({ClientCreateBucket{.bucket = bucket, .force = true}, kShopTimeout},
      [this, name, then](const Status& status) {
        // A try whose answer was lost may have made it.
        if (status.ok() || status.code() == StatusCode::kInvalidArgument) return then();
        create_bucket(name, then);
      });
}

void AtomicLoad::begin() {
  is_set_up_ = true;
  renew_scratch();
  act();
}

void AtomicLoad::renew_scratch() {
  const auto drop = [this] {
    ask({ClientDropBucket{std::string(kScratchBucket)}, kShopTimeout}, [this](const Status& status) {
      if (status.ok()) world_.sightings.saw(sighting::kScratchDropped);
      renew_scratch();
    });
  };
  create_bucket(kScratchBucket, [this, drop] { within(kScratchLastsMax, drop); });
}

// ---- Calls

// An act makes three calls on average. They overlap, so that they meet each other's intents.
// Most acts are left out while calls fail or hang, because their attempts cost much time and show little.
void AtomicLoad::act() {
  const bool acts = (failures_in_row_ < 3 && under_way_ < 2 * kShopBurstMax) || random_.one_in(8);
  for (uint64_t left = acts ? 1 + random_.below(kShopBurstMax) : 0; left > 0; --left) {
    within(kShopBurstWithin, [this] {
      AtomicShop& shop = open_shop();
      call(shop, shop.any_call());
    });
  }
  within(Duration(static_cast<int64_t>(4e6 / registers_.settings().calls_per_second)), [this] { act(); });
}

// Half of the shops get no closing read, so that only the sweeper meets their last intents.
AtomicShop& AtomicLoad::open_shop() {
  if (calls_left_ == 0 || shops_.back().open_writes() >= kOpenWritesMax) {
    if (!shops_.empty() && random_.one_in(2))
      within(kClosingReadWithin, [this, &shop = shops_.back()] { call(shop, shop.read_all()); });
    shops_.emplace_back(cat("shop", shops_.size()), history_, random_.next());
    calls_left_ = 1 + random_.below(kShopCallsMax);
  }
  --calls_left_;
  return shops_.back();
}

void AtomicLoad::call(AtomicShop& shop, size_t id) {
  const Duration most = random_.one_in(8) ? kShortShopTimeoutMax : kHastyShopTimeoutMax;
  const Duration timeout = random_.one_in(4) ? kShopTimeout : Duration(1 + random_.below(most.count()));
  ++under_way_;
  submit(shop, id, registers_.any_client(), timeout, [this, &shop, id](const Status& status) {
    const AtomicShop::Call& made = shop.calls()[id];
    --under_way_;
    failures_in_row_ = made.facts.has_answer() ? 0 : failures_in_row_ + 1;
    if (!made.facts.writes() || !std::get<ClientPut>(made.request.body).operation) return;
    const bool is_unknown = made.facts.outcome == RegisterCall::Outcome::kUnknown;
    if (is_unknown ? !random_.one_in(3) : status.ok() && random_.one_in(8))
      within(kRepeatsWithin, [this, &shop, id] { call(shop, id); });
  });
}

void AtomicLoad::submit(AtomicShop& shop, size_t id, SimulatedClient& client, Duration timeout,
                        const Done& done) {
  const auto remark = [this, &shop, id](const std::string& what) {
    if (world_.trace.has_text())
      world_.trace.remark(world_.events.now(), "atomic", shop.name(), cat(shop.text_of_call(id), " ", what));
  };
  remark(cat("asked by ", client.name()));
  client.submit(
      {shop.calls()[id].request.body, timeout}, [this, &shop, id, remark, done](const ClientReply& reply) {
        const std::optional<std::string> wrong = shop.take_reply(id, reply);
        if (wrong && !wrong_answer_)
          wrong_answer_ = Violation{"honest answers", cat(shop.name(), ", call ", id, ": ", *wrong)};
        remark(reply.status.to_string());
        done(reply.status);
      });
  client.end_turn();
}

// ---- After the faults

size_t AtomicLoad::read_once_more(const std::vector<size_t>& shops, std::vector<uint32_t> nodes) {
  for (const size_t shop : shops) {
    if (!has_small_nodes_) unserved_.push_back({shop});
    for (size_t key = 0; has_small_nodes_ && key < shops_[shop].keys().size(); ++key)
      unserved_.push_back({shop, key});
  }
  last_nodes_ = std::move(nodes);
  read_last_shop();
  return unserved_.size();
}

void AtomicLoad::read_last_shop() {
  if (unserved_.empty()) return;
  const LastRead read = unserved_.back();
  AtomicShop& shop = shops_[read.shop];
  SimulatedClient& client = registers_.client_of(last_nodes_[last_tries_++ % last_nodes_.size()]);
  submit(shop, read.key ? shop.read_one(*read.key) : shop.read_all(), client, kShopTimeout,
         [this](const Status& status) {
           if (status.ok()) unserved_.pop_back();
           if (!status.ok()) last_failure_ = status;
           world_.events.after(status.ok() ? Duration() : kShopRetryPause, [this] { read_last_shop(); });
         });
}

std::optional<Violation> AtomicLoad::what_has_not_served() const {
  if (unserved_.empty()) return std::nullopt;
  return Violation{"L6",
                   cat(shops_[unserved_.back().shop].name(), " can't be read: ", last_failure_.to_string())};
}

}  // namespace ringkv::simulation
