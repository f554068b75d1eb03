// A small ring with frequent anti-entropy, for scenarios about the retirement of boots.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

using Values = std::vector<std::string>;

class RetiringRing : public SmallRing {
 public:
  // A batch is due when floors name this many ended boots.
  static constexpr uint32_t kBootsDue = BootClosing::kEndedLivesListed + 1;
  // A batch that nothing holds up is closed well within this time.
  static constexpr Duration kClosingTime = std::chrono::seconds(45);

  struct Options {
    uint32_t members = 3;
    uint32_t spares = 0;  // further machines, which are not started
    bool hints = true;
    Duration round_interval = std::chrono::seconds(2);
  };

  explicit RetiringRing(const Options& options)
      : SmallRing(options.members + options.spares, nullptr,
                  [&options](SimulatedNode::Settings& settings) {
                    settings.partitions = 16;
                    settings.round_interval = options.round_interval;
                    if (!options.hints) settings.hint_budget_bytes = 0;
                  }),
        machines_(options.members + options.spares) {
    for (uint32_t number = 1; number <= options.members; ++number) node(number).start();
    CHECK(comes_to_rest(options.members));
    pass(std::chrono::seconds(3));
  }

  // ---- What a serving node holds

  const RecordStore& store_at(uint32_t number) { return life_at(number).store(); }
  const Ring& ring_at(uint32_t number) { return life_at(number).ring(); }
  std::vector<uint32_t> serving() {
    std::vector<uint32_t> numbers;
    for (uint32_t number = 1; number <= machines_; ++number) {
      if (node(number).serving()) numbers.push_back(number);
    }
    return numbers;
  }
  // Returns the numbers of the nodes, in the order of the key's preference list.
  std::vector<uint32_t> owners_of(const std::string& key) {
    const RingView& view = life_at(1).ring_view();
    std::vector<uint32_t> owners;
    for (const NodeId owner : view.owners_of(view.place("", key).partition))
      owners.push_back(static_cast<uint32_t>(view.name_of(owner).back() - '0'));
    return owners;
  }
  bool owns(uint32_t number, const std::string& key) {
    const std::vector<uint32_t> owners = owners_of(key);
    return std::find(owners.begin(), owners.end(), number) != owners.end();
  }
  bool lists(uint32_t number, const Actor& boot) {
    const RetiredBoots& retired = store_at(number).retired();
    return retired.covers(retired.head(), boot);
  }

  // ---- Waiting

  // Waits until `is_so` holds for the number of every serving node.
  template <class Predicate>
  bool pass_until_all(const Predicate& is_so, Duration patience = std::chrono::minutes(3)) {
    return pass_until(
        [&] {
          const std::vector<uint32_t> numbers = serving();
          return !numbers.empty() && std::all_of(numbers.begin(), numbers.end(), is_so);
        },
        patience);
  }
  bool comes_to_rest(size_t members) {
    return pass_until([&] { return serving().size() >= members; }) && pass_until_all([&](uint32_t number) {
             return knows(number, members) && !ring_at(number).description().change;
           });
  }
  // Waits until every node has a mark that covers the boot in all of its floors.
  bool retires(const Actor& boot, Duration patience = std::chrono::minutes(3)) {
    return pass_until_all(
        [&](uint32_t number) { return store_at(number).floors().outgrown().covers(Dot{boot, 1}); }, patience);
  }
  void settle() { pass(std::chrono::seconds(10)); }

  // ---- Requests

  ClientReply ask_at(uint32_t number, const ClientRequest::Body& request) {
    CHECK(node(number).serving());
    std::optional<ClientReply> answer;
    node(number).submit(request, "is asked", [&answer](const ClientReply& reply) { answer = reply; });
    CHECK(pass_until([&answer] { return answer.has_value(); }));
    return *std::move(answer);
  }
  GetResult get(uint32_t number, const std::string& key) {
    const ClientReply reply = ask_at(number, ClientGet{.key = key, .r = 3});
    EXPECT_EQ(reply.status, Status()) << key;
    GetResult result = reply.status.ok() ? std::get<GetResult>(reply.body) : GetResult();
    std::sort(result.values.begin(), result.values.end());
    return result;
  }
  // Remembers the value for lost_keys().
  void put(uint32_t number, const std::string& key, const std::string& value, uint32_t w = 2) {
    EXPECT_EQ(ask_at(number, ClientPut{.key = key, .change = PutValue{value}, .w = w}).status, Status());
    written_[key] = value;
  }
  // Returns the keys that do not have exactly the value of their last put().
  Values lost_keys(uint32_t number) {
    Values lost;
    for (const auto& [key, value] : written_) {
      if (get(number, key).values != Values{value}) lost.push_back(key);
    }
    return lost;
  }
  Status draft(const PlanStep& step) { return ask_at(1, ClientPlan{{step}}).status; }
  Status commit(uint64_t epoch) { return ask_at(1, ClientCommitPlan{epoch, random().next() | 1}).status; }
  Status carry_out(const PlanStep& step) {
    const Status drafted = draft(step);
    return drafted.ok() ? commit(ring_at(1).epoch()) : drafted;
  }

  // ---- Faults

  void cut(uint32_t one, uint32_t other) {
    network().cut({node(one).name(), node(other).name()});
    network().cut({node(other).name(), node(one).name()});
  }
  void heal(uint32_t one, uint32_t other) {
    network().heal({node(one).name(), node(other).name()});
    network().heal({node(other).name(), node(one).name()});
  }
  void start(uint32_t number) {
    node(number).start();
    CHECK(pass_until([&] { return node(number).serving(); }));
    pass(std::chrono::milliseconds(500));
  }
  void restart(uint32_t number) {
    node(number).kill();
    start(number);
  }
  // Restarts the node `boots` times. Each boot writes some new keys, and the key "busy". Returns the last
  // boot that has ended.
  Actor age(uint32_t number, uint32_t boots = kBootsDue) {
    Actor ended;
    for (uint32_t i = 0; i < boots; ++i) {
      ended = store_at(number).actor();
      put(number, "busy", cat("v", written_.size()));
      for (uint32_t stamped = 0; stamped < kKeysPerBoot;) {
        const std::string key = cat("key", next_key_++);
        if (!owns(number, key)) continue;
        put(number, key, "v");
        ++stamped;
      }
      pass(std::chrono::milliseconds(100));
      restart(number);
    }
    return ended;
  }
  // Closes the ended boots of n1 at all members, as releases up to 0.7.0 did without the list of retired
  // boots. Call it right after age(1), before a batch is closed. It restarts the members.
  void close_one_by_one() {
    pass(std::chrono::seconds(3));
    std::vector<Actor> ended;
    for (const VersionVector::Entry& entry : store_at(1).own_lives().vector.entries()) {
      if (entry.actor != store_at(1).actor()) ended.push_back(entry.actor);
    }
    for (const uint32_t number : serving()) {
      CHECK(store_at(number).retired().size() == 0);
      auto& store = const_cast<RecordStore&>(store_at(number));
      store.close_lives(ended);
      const Actor before = store.actor();
      node(number).stop();
      CHECK(pass_until([&] { return !node(number).running(); }));
      start(number);
      CHECK(store_at(number).actor() != before && store_at(number).floors().is_closed(ended.front()));
    }
  }

 private:
  static constexpr uint32_t kKeysPerBoot = 4;

  const Life& life_at(uint32_t number) {
    const Life* life = node(number).life();
    CHECK(life != nullptr);
    return *life;
  }

  uint32_t machines_;
  uint32_t next_key_ = 0;
  std::map<std::string, std::string> written_;
};

}  // namespace ringkv::simulation
