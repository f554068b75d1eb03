// Members that have missed rings, among others that have moved or are gone.
#include <gtest/gtest.h>

#include <sstream>

#include "tests/simulation/support/small_ring.h"
#include "tools/simulation/machines/simulated_client.h"

namespace ringkv::simulation {
namespace {

// Three of five voters are there, and one of them knows none of the others: n4 and n5 joined while it was
// away, and all whom it knew have lost their disks. Nothing could be decided any more (simulator seed 911).
TEST(LateMember, FindsALaterRingOfWhichItKnowsNobody) {
  SmallRing ring(5);
  for (const uint32_t number : {1, 2, 3}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 3) && ring.knows(2, 3) && ring.knows(3, 3); }));
  ring.node(3).kill();
  for (const uint32_t number : {4, 5}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(4, 5) && ring.knows(5, 5); }));
  for (const uint32_t number : {1, 2}) {
    ring.node(number).kill();
    ring.node(number).wipe();
  }

  ring.node(3).move();
  ring.node(3).start();

  EXPECT_TRUE(ring.pass_until([&] { return ring.knows(3, 5); }));
  for (const uint32_t number : {1, 2}) ring.node(number).start();
  EXPECT_TRUE(ring.pass_until([&] { return ring.knows(1, 5) && ring.knows(2, 5); })) << "taken in again";
}

// It found them by its seeds, was refused for its generation, and asked for a later one where they had been
// (simulator seed 1573).
TEST(LateMember, AnOlderCopyFindsItsWayBackWhereAllHaveMoved) {
  SmallRing ring(3);
  ring.found();
  ring.pass(std::chrono::seconds(2));
  const SimulatedNode::DiskCopy copy = ring.node(3).copy_disk();
  for (int life = 0; life < 2; ++life) {
    ring.node(3).kill();
    ring.node(3).start();
    ring.pass(std::chrono::seconds(2));
  }
  for (const uint32_t number : {1, 2, 3}) {
    ring.node(number).kill();
    ring.node(number).move();
  }
  ring.node(3).put_back(copy);

  for (const uint32_t number : {1, 2, 3}) {
    ring.node(number).start();
    ring.pass(std::chrono::seconds(10));
  }

  ASSERT_TRUE(ring.knows(3, 3));
  EXPECT_TRUE(ring.pass_until([&] { return ring.node(3).can_reach(ring.node(1).node()); }));
}

// It served until those whom its seeds had found came to refuse it (simulator seeds 5, 8, 23).
TEST(LateMember, ACopiedDirectoryNeverServesWhereAllHaveMoved) {
  SmallRing ring(4);
  for (const uint32_t number : {1, 2, 3}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 3) && ring.knows(2, 3) && ring.knows(3, 3); }));
  ring.pass(std::chrono::seconds(2));
  ring.node(4).take_copy(ring.node(3).copy_disk());
  for (const uint32_t number : {1, 2, 3}) {
    ring.node(number).kill();
    ring.node(number).move();
    ring.node(number).start();
    ring.pass(std::chrono::seconds(5));
  }

  for (int start = 0; start < 10; ++start) {
    ring.node(4).start();
    ASSERT_TRUE(ring.pass_until([&] { return ring.node(4).serving() || !ring.node(4).running(); }));
    ASSERT_FALSE(ring.node(4).running());
    EXPECT_TRUE(ring.node(4).was_refused());
  }
  EXPECT_TRUE(ring.knows(3, 3));
}

// n2 was away during the life that n3's copy lacks, and asks it before n1, which is far off, has spoken.
TEST(LateMember, AnOlderCopyAnswersNoReadBeforeItHasHeardTheOthers) {
  SmallRing ring(3);
  ring.found();
  SimulatedClient first(ring.world(), ring.network(), {"first", ring.node(1).client_addresses(), false, 1});
  SimulatedClient second(ring.world(), ring.network(), {"second", ring.node(2).client_addresses(), false, 2});
  ASSERT_TRUE(ring.ask(first, ClientPut{.key = "opens", .w = 3}).status.ok());
  ring.pass(std::chrono::seconds(2));
  const SimulatedNode::DiskCopy copy = ring.node(3).copy_disk();
  for (const uint32_t number : {2, 3}) ring.node(number).kill();
  ring.node(3).start();
  ring.pass(std::chrono::seconds(5));
  ASSERT_TRUE(ring.ask(first, ClientPut{.key = "k", .change = PutValue{"v"}}).status.ok());
  ring.node(3).kill();
  ring.node(3).put_back(copy);
  for (const SimulatedNetwork::Way& way : {SimulatedNetwork::Way{"n1", "n2"}, {"n2", "n1"}})
    ring.network().cut(way);
  ring.network().delay({"n1", "n3"}, std::chrono::milliseconds(300));
  ring.node(2).start();
  ring.pass(std::chrono::seconds(10));

  ring.node(3).start();

  for (int look = 0; look < 100; ++look) {
    const ClientReply reply = ring.ask(second, ClientGet{.key = "k"});
    const auto* result = std::get_if<GetResult>(&reply.body);
    ASSERT_TRUE(result == nullptr || !result->values.empty()) << look;
    ring.pass(std::chrono::milliseconds(20));
  }
}

// It kept their connections and refused each scan for ever (simulator seeds 1, 383, 476).
TEST(LateMember, OneThatLearnsOfItsRemovalLetsItsClientsGoToAnother) {
  SmallRing ring(4);
  ring.found();
  SimulatedClient admin(ring.world(), ring.network(), {"admin", ring.node(1).client_addresses(), false, 1});
  SimulatedClient client(ring.world(), ring.network(),
                         {"client",
                          {ring.node(4).client_addresses().front(), ring.node(1).client_addresses().front()},
                          false,
                          2});
  ASSERT_TRUE(ring.ask(client, ClientPut{.key = "k"}).status.ok());
  for (const char* other : {"n1", "n2", "n3"}) {
    ring.network().cut({"n4", other});
    ring.network().cut({other, "n4"});
  }
  ring.pass(std::chrono::seconds(30));
  ASSERT_TRUE(ring.ask(admin, ClientPlan{{PlanLeave{"n4", true}}}).status.ok());
  ASSERT_TRUE(ring.ask(admin, ClientCommitPlan{ring.node(1).life()->ring().epoch(), 1}).status.ok());
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 3); }, std::chrono::minutes(15)));

  ring.network().heal_all();
  ASSERT_TRUE(ring.pass_until([&] { return !ring.node(4).serving(); }));
  ring.pass(std::chrono::seconds(2));

  ASSERT_TRUE(ring.node(4).running());
  EXPECT_TRUE(ring.ask(client, ClientScan()).status.ok());
}

// What had waited for it told it the time of long ago, and what it stamped with a ttl expired so much too
// early (simulator seed 9361).
TEST(LateMember, OneThatStoodStillTakesNoOldMessageForTheTime) {
  std::ostringstream trace;
  SmallRing ring(3, &trace);
  ring.found();
  ring.pass(std::chrono::seconds(3));
  ring.node(1).freeze(std::chrono::seconds(20));
  ring.pass(std::chrono::seconds(2));
  for (const char* other : {"n2", "n3"}) ring.network().cut({other, "n1"});

  ring.pass(std::chrono::seconds(25));

  EXPECT_EQ(trace.str().find("clock is off"), std::string::npos);
}

// Those who welcomed it had its last generations only from gossip, and so took all that it said for old
// (simulator seed 1373).
TEST(LateMember, AWipedOnePassesAGenerationOfItsOwnThatOnlyGossipKnows) {
  SmallRing ring(5);
  ring.found();
  SimulatedClient client(ring.world(), ring.network(), {"client", ring.node(2).client_addresses(), false, 1});
  ASSERT_TRUE(ring.ask(client, ClientPut{.key = "k"}).status.ok());
  ring.pass(std::chrono::seconds(3));
  for (const char* other : {"n2", "n3", "n4"}) {
    ring.network().cut({"n5", other});
    ring.network().cut({other, "n5"});
  }
  for (int life = 0; life < 3; ++life) {
    ring.node(5).kill();
    ring.node(5).start();
    ring.pass(std::chrono::seconds(8));
  }
  for (const uint32_t number : {1, 5}) ring.node(number).kill();
  ring.pass(std::chrono::seconds(30));
  for (const uint32_t number : {1, 5}) ring.node(number).wipe();
  ring.network().heal_all();
  const auto votes = [&] { return ring.node(2).life()->ring().description().find_member("n5")->voter; };

  for (const uint32_t number : {1, 5}) ring.node(number).start();

  ASSERT_TRUE(ring.pass_until([&] { return !votes(); }));
  EXPECT_TRUE(ring.pass_until(votes));
}

// They answered "not found" for what the others had acknowledged: until a ring opens, its partitions move
// without their owners (simulator seed 4667).
TEST(LateMember, OwnersThatNeverSawTheRingOpenAnswerNoRead) {
  SmallRing ring(7);
  for (const uint32_t number : {1, 2, 3, 4, 5}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(2, 5) && ring.knows(3, 5); }));
  ring.pass(std::chrono::seconds(2));
  SimulatedClient late(ring.world(), ring.network(), {"late", ring.node(2).client_addresses(), false, 1});
  SimulatedClient other(ring.world(), ring.network(), {"other", ring.node(1).client_addresses(), false, 2});
  ASSERT_TRUE(ring.ask(late, ClientGet{.key = "k"}).status.ok());
  ASSERT_FALSE(ring.node(2).life()->ring().description().open) << "a read changes nothing";
  for (const char* inside : {"n2", "n3"}) {
    for (const char* outside : {"n1", "n4", "n5", "n6", "n7"}) {
      ring.network().cut({inside, outside});
      ring.network().cut({outside, inside});
    }
  }
  for (const uint32_t number : {6, 7}) ring.node(number).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 7); }));
  ring.pass(std::chrono::seconds(10));

  std::vector<std::string> stored;
  for (int i = 0; i < 200; ++i) {
    const std::string key = "k" + std::to_string(i);
    if (ring.ask(other, ClientPut{.key = key, .primary = true}).status.ok()) stored.push_back(key);
  }

  ASSERT_FALSE(stored.empty());
  for (const std::string& key : stored)
    EXPECT_EQ(ring.ask(late, ClientGet{.key = key}).status.code(), StatusCode::kUnavailable) << key;
  EXPECT_EQ(ring.ask(late, ClientScan()).status.code(), StatusCode::kUnavailable);
}

// Out of the log, which damage may take: it would be the only voter again, who asks nobody.
TEST(Founder, PutsTheRingWithItsFirstOtherVoterIntoATableFile) {
  std::ostringstream trace;
  SmallRing ring(2, &trace);
  ring.node(1).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.knows(1, 1); }));
  trace.str("");

  ring.node(2).start();
  ring.pass(std::chrono::seconds(1));

  ASSERT_TRUE(ring.knows(1, 2));
  EXPECT_NE(trace.str().find("n1 flushes"), std::string::npos);
}

// The refusal was handed to the calls of the stopping node's own process, so the asker waited until its
// deadline.
TEST(LateMember, ANodeThatIsStoppingRefusesAForwardedRequestAtOnce) {
  SmallRing ring(2);
  ring.found();
  ring.pass(std::chrono::seconds(2));
  ring.node(1).ask(ClientPut{.key = "k", .change = PutValue{"v"}}, "puts");
  ring.pass(std::chrono::seconds(2));
  // A put that waits for n1's disk keeps n2's peer port open while n2 stops.
  ring.node(1).slow_disk(std::chrono::seconds(10));
  ring.node(2).ask(ClientPut{.key = "k", .change = PutValue{"w"}, .w = 2}, "puts");
  ring.node(2).stop();
  Status answer;

  ring.node(1).ask(ClientStatistics{.node = "n2"}, "asks for statistics",
                   [&](const Status& status) { answer = status; });
  ring.pass(std::chrono::seconds(1));

  EXPECT_EQ(answer, unavailable("n2 is stopping: ask another node, or try again when it is back"));
}

}  // namespace
}  // namespace ringkv::simulation
