// A write that an owner has not got yet must not be hidden from the next get, or left beside the next put.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

// Requests go straight to a node, so no client remembers a context.
class MissedWrites : public testing::Test {
 protected:
  using Values = std::vector<std::string>;
  using Seconds = std::chrono::seconds;

  explicit MissedWrites(uint32_t nodes) : ring_(nodes) {
    ring_.found();
    EXPECT_EQ(put_at(1, "old", 3).status, Status());
    ring_.pass(Seconds(5));
    const ClientReply explained = ask_at(1, ClientExplain{"", "k"});
    for (const ReplicaInfo& replica : get_body<Explanation>(explained.body).replicas)
      owners_.push_back(static_cast<uint32_t>(replica.node.back() - '0'));
  }

  ClientReply ask_at(uint32_t node, const ClientRequest::Body& request) {
    std::optional<ClientReply> answer;
    ring_.node(node).submit(
        request, "is asked", [&answer](const ClientReply& reply) { answer = reply; }, Seconds(5));
    CHECK(ring_.pass_until([&answer] { return answer.has_value(); }));
    return *answer;
  }
  ClientReply put_at(uint32_t node, const std::string& value, uint32_t w = 0) {
    return ask_at(node, ClientPut{.key = "k", .change = PutValue{value}, .w = w});
  }
  Values values_at(uint32_t node, uint32_t r = 0) {
    const ClientReply reply = ask_at(node, ClientGet{.key = "k", .r = r});
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<GetResult>(reply.body).values : Values();
  }
  // The messages of this type never arrive.
  void lose(const std::vector<FrameType>& types) {
    ring_.network().set_interceptor([types](const SimulatedNetwork::Way&, const Frame& frame, const auto&) {
      return std::find(types.begin(), types.end(), frame.type) != types.end();
    });
  }
  Time now() { return ring_.world().events.now(); }

  SmallRing ring_;
  std::vector<uint32_t> owners_;
};

class SlowOwners : public MissedWrites {
 protected:
  SlowOwners() : MissedWrites(5) {}

  // The copies for the second and the third owner take so much longer.
  void delay_copies(Duration delay) {
    ring_.network().set_interceptor([this, delay](const SimulatedNetwork::Way& way, const Frame& frame,
                                                  const std::function<void()>& release) {
      if (frame.type != FrameType::kReplicaPut || way.to == ring_.node(owners_[0]).name()) return false;
      ring_.world().events.after(delay, release);
      return true;
    });
  }
};

TEST_F(SlowOwners, AreAwaitedSoThatTheNextGetSeesThePut) {
  delay_copies(std::chrono::milliseconds(800));

  ASSERT_EQ(put_at(owners_[0], "new").status, Status());

  ring_.node(owners_[0]).freeze(Seconds(1));  // The get must ask the other two owners.
  EXPECT_EQ(values_at(owners_[1], 2), Values{"new"});
}

TEST_F(SlowOwners, AreAwaitedAlsoBesideAFullDisk) {
  ring_.node(owners_[2]).set_space({.free_bytes = 1 << 20, .size_bytes = uint64_t{1} << 40});
  ring_.pass(Seconds(15));
  ring_.network().set_interceptor(
      [this](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>& release) {
        if (frame.type != FrameType::kReplicaPut || way.to != ring_.node(owners_[1]).name()) return false;
        ring_.world().events.after(std::chrono::milliseconds(800), release);
        return true;
      });

  ASSERT_EQ(put_at(owners_[0], "new").status, Status());

  ring_.node(owners_[0]).kill();  // The get must ask the other two owners.
  EXPECT_EQ(values_at(owners_[1], 2), Values{"new"});
}

TEST_F(SlowOwners, AreReplacedByHintsAfterHalfOfTheTimeout) {
  delay_copies(Seconds(60));
  const Time began = now();

  EXPECT_EQ(put_at(owners_[0], "new").status, Status());

  EXPECT_GE(now() - began, std::chrono::milliseconds(2500));
  EXPECT_LT(now() - began, std::chrono::milliseconds(2700));
}

TEST_F(SlowOwners, AreNotAwaitedOnceTheyAreAway) {
  ring_.node(owners_[1]).kill();
  ring_.node(owners_[2]).kill();
  ring_.pass(Seconds(10));
  const Time began = now();

  EXPECT_EQ(put_at(owners_[0], "new").status, Status());

  EXPECT_LT(now() - began, std::chrono::milliseconds(200));
}

class BlindPuts : public MissedWrites {
 protected:
  BlindPuts() : MissedWrites(3) {}

  // The first owner misses a put, and neither hints nor anti-entropy bring it.
  void restart_first_owner_behind() {
    ring_.node(owners_[0]).kill();
    ring_.pass(Seconds(10));
    EXPECT_EQ(put_at(owners_[1], "missed").status, Status());
    const std::string first = ring_.node(owners_[0]).name();
    ring_.network().set_interceptor(
        [first](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
          return way.to == first &&
                 (frame.type == FrameType::kReplicaPut || frame.type == FrameType::kRoundDigests);
        });
    ring_.node(owners_[0]).start();
    ring_.pass(Seconds(5));
  }
};

TEST_F(BlindPuts, ReplaceWhatARestartedOwnerHasMissed) {
  restart_first_owner_behind();

  ASSERT_EQ(put_at(owners_[0], "new").status, Status());

  EXPECT_EQ(values_at(owners_[1], 3), Values{"new"});
}

TEST_F(BlindPuts, ReplaceWhatHasNotReachedAnOwnerThatStoodStill) {
  ring_.network().delay({ring_.node(owners_[1]).name(), ring_.node(owners_[0]).name()}, Seconds(2));
  ring_.node(owners_[0]).freeze(std::chrono::milliseconds(1200));
  ASSERT_EQ(put_at(owners_[1], "missed").status, Status());
  ring_.pass(std::chrono::milliseconds(1200));

  ASSERT_EQ(put_at(owners_[0], "new").status, Status());

  ring_.pass(Seconds(5));
  EXPECT_EQ(values_at(owners_[2]), Values{"new"});
}

TEST_F(BlindPuts, AreStampedAlthoughTheirReadFindsNoQuorum) {
  restart_first_owner_behind();
  lose({FrameType::kReplicaGet, FrameType::kRoundDigests});

  EXPECT_EQ(put_at(owners_[0], "new").status, Status());
}

TEST_F(BlindPuts, ReadNothingOnceTheOwnerHasCaughtUp) {
  restart_first_owner_behind();
  ring_.network().set_interceptor(nullptr);
  ring_.pass(Seconds(60));
  ASSERT_EQ(ask_at(owners_[0], ClientRepair()).status, Status());
  int reads = 0;
  ring_.network().set_interceptor([&reads](const SimulatedNetwork::Way&, const Frame& frame, const auto&) {
    reads += frame.type == FrameType::kReplicaGet;
    return false;
  });

  EXPECT_EQ(put_at(owners_[0], "new").status, Status());

  EXPECT_EQ(reads, 0);
  EXPECT_EQ(values_at(owners_[1], 3), Values{"new"});
}

}  // namespace
}  // namespace ringkv::simulation
