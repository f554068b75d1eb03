// Disks that lack their last writes, because they are snapshots of running nodes or have lost power.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "tests/simulation/consistent/scripted_ring.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kHeardByAll = std::chrono::seconds(5);

ClientPut buffered_put(const std::string& key) {
  return {.key = key, .change = PutValue{"v"}, .durability = Durability::kBuffered};
}

// Only n4 can tell. It owns nothing, and has been restarted since it heard of the vote.
TEST(LiveSnapshot, OfAnOwnerThatOnlyVotedGrantsNoSecondLock) {
  ScriptedRing ring(3, "123");
  const SimulatedNode::DiskCopy snapshot = ring.at('2').copy_disk();
  ring.isolate('3');
  ASSERT_TRUE(ring.write("12", put_of("ada", kIfAbsent)).is_ok());
  ring.pass(kHeardByAll);
  ring.at('2').kill();
  ring.at('4').cut_power();
  ring.at('2').put_back(snapshot);
  ring.mail.isolated = "1";
  ring.at('4').start();
  ring.at('2').start();
  ring.isolate('1');

  EXPECT_EQ(ring.write("23", put_of("bob", kIfAbsent)).status.code(), StatusCode::kUnavailable);

  ring.reconnect();
  ring.pass(kHeardByAll);
  ring.catch_up('2', "13");
  EXPECT_EQ(ring.get("231").value, "ada");
  EXPECT_EQ(ring.violation(), "");
}

TEST(LiveSnapshot, OfEveryNodeServesOnceAllAreUp) {
  ScriptedRing ring(3, "123");
  std::map<char, SimulatedNode::DiskCopy> snapshots;
  for (const char name : ring.all()) {
    ASSERT_TRUE(ring.write("123", put_of({name})).is_ok());
    ring.pass(kHeardByAll);
    snapshots[name] = ring.at(name).copy_disk();
  }
  for (const char name : ring.all()) ring.at(name).kill();
  for (const char name : ring.all()) {
    ring.at(name).put_back(snapshots[name]);
    ring.at(name).start();
  }
  ring.pass(6 * kHeardByAll);

  for (const char name : {'1', '2', '3'}) {
    EXPECT_FALSE(ring.is_complete(name)) << name;
  }
  for (const char name : {'1', '2', '3'}) ring.catch_up(name, "123");
  EXPECT_EQ(ring.get("12").value, "3");
  EXPECT_TRUE(ring.write("123", put_of("after")).is_ok());
}

TEST(LiveSnapshot, IsNotSuspectedAfterAPowerCut) {
  TypedRing ring;
  for (int cut = 0; cut < 60; ++cut) {
    for (int i = 0; i < 20 + cut; ++i) {
      (void)ring.ask_at(1, buffered_put("k"));
      ring.pass(std::chrono::milliseconds(50));
    }
    // A stop makes the node announce its number at once.
    if (cut % 2 == 0) ring.node(1).stop();
    ring.pass(std::chrono::milliseconds(20));
    ring.node(1).cut_power();
    ring.node(1).start();
    ASSERT_TRUE(ring.pass_until([&ring] { return ring.node(1).serving(); }));
    ASSERT_FALSE(ring.node(1).member_state().forgetful) << cut;
  }
}

TEST(LiveSnapshot, KeepsNoIdleNodeWriting) {
  TypedRing ring;
  ASSERT_EQ(ring.ask_at(1, ClientPut{.key = "k", .change = PutValue{"v"}, .w = 3}).status, Status());
  const uint64_t announced = ring.node(1).member_state().synced_batch;
  ring.settle();
  const uint64_t commits = ring.node(1).life()->commits();

  ring.settle();

  EXPECT_GT(announced, 0U);
  EXPECT_EQ(ring.node(1).member_state().synced_batch, announced);
  EXPECT_EQ(ring.node(1).life()->commits(), commits);
}

TEST(BufferedPuts, SurviveAPowerCutAfterASecond) {
  TypedRing ring;
  ring.settle();
  for (int i = 0; i < 50; ++i) ASSERT_EQ(ring.ask_at(1, buffered_put(cat("k", i))).status, Status());
  ring.pass(std::chrono::milliseconds(800));

  for (const uint32_t number : {1, 2, 3}) ring.node(number).cut_power();

  for (const uint32_t number : {1, 2, 3}) {
    ring.node(number).start();
    ASSERT_TRUE(ring.pass_until([&] { return ring.node(number).life() != nullptr; }));
    EXPECT_EQ(ring.node(number).life()->store().leaves().keys(), 51U);
  }
}

}  // namespace
}  // namespace ringkv::simulation
