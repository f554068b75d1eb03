// A key's new first owner stamps only after the old one has stopped, and its writes have been answered.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulation/support/owners_of_key.h"

namespace ringkv::simulation {
namespace {

using namespace std::chrono_literals;

class Handover : public OwnersOfKey {
 protected:
  Handover() { EXPECT_EQ(ask(1, append("a")).status, Status()); }

  SimulatedNode& owner(size_t place) { return ring_.node(owners_[place]); }
  void let_second_owner_stand_in() {
    CHECK(ring_.pass_until(
        [this] { return !owner(1).can_reach(owner(0).node()) && !owner(2).can_reach(owner(0).node()); }));
  }
  // No other owner learns what this one stamps.
  void hold_writes_of(size_t place) {
    hold([name = owner(place).name()](const SimulatedNetwork::Way& way, FrameType type) {
      const bool shows_write = type == FrameType::kReplicaPut || type == FrameType::kReplicaGetReply ||
                               type == FrameType::kRoundDigests;
      return way.from == name && shows_write;
    });
  }
  void expect_all_ok(const std::vector<Answer>& answers) {
    for (const Answer& answer : answers) EXPECT_EQ(await(answer).status, Status());
  }
};

TEST_F(Handover, WaitsForTheWritesOfAStoppingOwner) {
  hold_writes_of(0);
  const Answer earlier = send(owners_[0], append("b"));
  ring_.pass(50ms);
  owner(0).stop();
  ring_.pass(50ms);

  const Answer later = send(owners_[2], append("c"));
  ring_.pass(1500ms);
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1], 2).values, Values{"abc"});
}

TEST_F(Handover, WaitsForTheSubstituteAfterACrash) {
  owner(0).kill();
  let_second_owner_stand_in();
  hold_from(owners_[1], FrameType::kReplicaGet);
  const Answer earlier = send(owners_[1], append("b"));
  ring_.pass(50ms);
  owner(0).start();
  ASSERT_TRUE(ring_.pass_until([this] { return owner(0).serving(); }));

  const Answer later = send(owners_[0], append("c"));
  ring_.pass(300ms);
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1]).values, Values{"abc"});
}

// The restarted owner doesn't know that the bucket takes updates.
TEST_F(Handover, LetsARestartedOwnersDeleteWaitForTheSubstitute) {
  owner(0).kill();
  let_second_owner_stand_in();
  hold_writes_of(1);
  const Answer earlier = send(owners_[1], append("b"));
  ring_.pass(50ms);
  owner(0).start();
  ASSERT_TRUE(ring_.pass_until([this] { return owner(0).serving(); }));

  const Answer later = send(owners_[0], ClientPut{.key = key_, .change = Delete()});
  ring_.pass(300ms);
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1]).values, Values());
}

// The restarted node's first probes get lost, because one of its connections doesn't stand yet.
TEST_F(Handover, RefusesNoWriteAfterSlowGreetings) {
  for (Duration slow = 1100ms; slow < 3s; slow += 20ms) {
    owner(0).stop();
    ASSERT_TRUE(ring_.pass_until([this] { return !owner(0).running(); }));
    hold([this](const SimulatedNetwork::Way& way, FrameType type) {
      return way.from == owner(0).name() && way.to == owner(1).name() && type == FrameType::kPeerHello;
    });
    owner(0).start();
    ring_.pass(slow);
    release();
    ASSERT_TRUE(ring_.pass_until([this] { return owner(0).serving(); }));
    const auto reaches_both = [this] {
      return owner(0).can_reach(owner(1).node()) && owner(0).can_reach(owner(2).node());
    };
    ASSERT_TRUE(ring_.pass_until(reaches_both));

    EXPECT_FALSE(ring_.pass_until([&] { return !reaches_both(); }, 3s)) << slow.count();
    EXPECT_EQ(ask(owners_[0], append("b")).status, Status());
  }
}

TEST_F(Handover, AfterAThawLosesNoAppend) {
  owner(0).freeze(10s);
  const Time thaws_at = ring_.world().events.now() + 10s;
  let_second_owner_stand_in();
  ring_.pass(thaws_at - 100ms - ring_.world().events.now());
  hold([](const SimulatedNetwork::Way&, FrameType type) { return type == FrameType::kReplicaPut; });
  owner(1).stall_disk(600ms);
  const Answer earlier = send(owners_[1], append("b"));
  ring_.pass(101ms);

  const Answer later = send(owners_[0], append("c"));
  ring_.pass(300ms);
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1]).values, Values{"abc"});
}

TEST_F(Handover, AfterAThawReadsAgain) {
  const std::string first = owner(0).name();
  hold([first](const SimulatedNetwork::Way& way, FrameType type) {
    return way.to == first && (type == FrameType::kReplicaGetReply || type == FrameType::kReplicaPut);
  });
  const Answer interrupted = send(owners_[0], append("c"));
  ring_.pass(20ms);
  owner(0).freeze(10s);
  let_second_owner_stand_in();
  ASSERT_EQ(ask(owners_[1], append("b")).status, Status());

  held_.front()();  // The old answer to the read arrives at the thaw, but the substitute's copy doesn't.
  held_.clear();
  release();

  expect_all_ok({interrupted});
  EXPECT_EQ(get_at(owners_[1]).values, Values{"abc"});
}

TEST_F(Handover, WaitsForTheSubstituteAfterAHealedLink) {
  for (const size_t other : {1, 2}) {
    ring_.network().cut({owner(0).name(), owner(other).name()});
    ring_.network().cut({owner(other).name(), owner(0).name()});
  }
  ring_.pass(10s);
  hold_from(owners_[1], FrameType::kReplicaGet);
  const Answer earlier = send(owners_[1], append("b"));
  ring_.network().heal_all();
  ASSERT_TRUE(ring_.pass_until(
      [this] { return owner(0).can_reach(owner(1).node()) && owner(0).can_reach(owner(2).node()); }));

  const Answer later = send(owners_[0], append("c"));
  ring_.pass(300ms);
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1]).values, Values{"abc"});
}

TEST_F(Handover, WaitsForTheWritesOfAFormerOwner) {
  hold([](const SimulatedNetwork::Way& way, FrameType type) {
    return way.from == "n4" && type == FrameType::kRoundOpen;
  });
  ring_.node(4).start();
  ASSERT_TRUE(ring_.pass_until([this] { return ring().description().change && ring_.node(4).serving(); }));
  const auto loses_first_owner = [this](const std::string& key) {
    const Partition partition = ring().partition("", key);
    return !std::ranges::contains(ring().next_preference_list(partition),
                                  ring().read_list(partition).front());
  };
  for (int number = 0; !loses_first_owner(key_); ++number) use_key(cat("k", number));
  ask(owners_[0], update(ringkv::Operation::set("a")));
  release();
  hold_from(owners_[0], FrameType::kReplicaGet);
  const Answer earlier = send(owners_[0], append("b"));
  ASSERT_TRUE(ring_.pass_until([this] {
    const auto& change = owner(1).life()->ring().description().change;
    return change && change->switched;
  }));

  const Answer later = send(owners_[1], append("c"));
  ring_.pass(2s);
  EXPECT_TRUE(ring().description().change.has_value());
  release();

  expect_all_ok({earlier, later});
  EXPECT_EQ(get_at(owners_[1]).values, Values{"abc"});
  EXPECT_TRUE(ring_.pass_until([this] { return !ring().description().change; }));
}

}  // namespace
}  // namespace ringkv::simulation
