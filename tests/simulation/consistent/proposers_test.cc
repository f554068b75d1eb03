// Writes that compete for one key, and writes that find too few owners.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

// n2 has promised n3 a higher ballot before it gets the copy, so it would not have voted for that.
TEST(CompetingProposers, DoNotMakeACopyPassForAVote) {
  ScriptedRing ring(3, "123");
  ring.stamp_alone("12", put_of("copied", kIfAbsent));
  const ScriptedRing::Call& rival = ring.begin('3', put_of("rival", kIfAbsent));
  ring.flow("32", of_type(FrameType::kRegisterAccept));
  ring.pull("2", "1");

  EXPECT_EQ(ring.get("12").value, "copied");
  ring.flow_until_end_of(rival, "32");

  EXPECT_EQ(ring.violation(), "");
}

// The first write is chosen, but its proposer never learns that.
TEST(CompetingProposers, DoNotApplyAWriteAgainThatWasReplaced) {
  ScriptedRing ring(3, "123");
  const ScriptedRing::Call& first = ring.begin('1', put_of("first"));
  ring.flow("12", of_type(FrameType::kRegisterVote));
  ring.mail.lose_held(of_type(FrameType::kRegisterVote));
  EXPECT_EQ(ring.get("21").value, "first");
  EXPECT_TRUE(ring.write("32", put_of("second")).is_ok());

  EXPECT_FALSE(first.has_ended());
  ring.flow_until_end_of(first, "13");
  EXPECT_TRUE(ring.get("13").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// n1 has been asked to vote for both later writes, so it knows what they have replaced.
TEST(CompetingProposers, FindTheirWriteAmongTheAncestors) {
  ScriptedRing ring(3, "123");
  ring.aim_forwarder_at('3');
  const ScriptedRing::Call& first = ring.begin('1', put_of("first", kIfAbsent));
  ring.flow("12", of_type(FrameType::kRegisterVote));
  ring.mail.lose_held();
  ring.mail.also_lost = [](const Letter& letter) {
    return letter.type == FrameType::kRegisterPrepare && letter.from == '1';
  };
  EXPECT_TRUE(ring.write("312", put_of("second")).is_ok());
  EXPECT_TRUE(ring.write("312", put_of("third")).is_ok());

  EXPECT_FALSE(first.has_ended());
  ring.mail.also_lost = nullptr;
  ring.flow_until_end_of(first, "13");

  EXPECT_EQ(first.status, Status());
  EXPECT_EQ(ring.get("13").value, "third");
  EXPECT_EQ(ring.violation(), "");
}

// When n3 tries again, the only trace of all that has happened is the marker of a false condition.
TEST(CompetingProposers, DoNotApplyAWriteAgainThatWasDeletedAndErased) {
  ScriptedRing ring(3, "123");
  const ScriptedRing::Call& put = ring.begin('3', put_of("deleted", kIfAbsent));
  ring.flow("31", of_type(FrameType::kRegisterAccept));
  ring.mail.lose_held();
  ring.mail.also_lost = [](const Letter& letter) {
    return letter.type == FrameType::kRegisterPrepare && letter.from == '3';
  };
  const uint64_t revision = ring.get("13").revision;
  EXPECT_NE(revision, 0U);
  EXPECT_TRUE(ring.write("123", delete_of_key()).is_ok());
  EXPECT_TRUE(ring.collect("123"));
  ring.mail.open({.rounds = "12", .hold = of_type(FrameType::kReplicaGet)});  // A get would leave no marker.
  const ScriptedRing::Call& refused = ring.begin('1', put_of("refused", revision));
  ring.await("the false condition", [&refused] { return refused.has_ended(); });
  ring.mail.close();
  ring.mail.lose_held();
  EXPECT_EQ(refused.status.code(), StatusCode::kConditionFailed);

  EXPECT_FALSE(put.has_ended());
  ring.mail.also_lost = nullptr;
  ring.flow_until_end_of(put, "31");
  EXPECT_TRUE(ring.get("13").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// They all begin at one moment, through every node.
std::vector<const ScriptedRing::Call*> run_48_writers(ScriptedRing& ring,
                                                      std::optional<uint64_t> if_revision) {
  std::vector<const ScriptedRing::Call*> calls;
  for (size_t i = 0; i < 48; ++i) {
    const char asked = ring.all()[i % ring.all().size()];
    calls.push_back(&ring.submit(asked, put_of(cat("v", i), if_revision), SimulatedNode::kAnsweredWithin));
  }
  ring.mail.open({.rounds = ring.all()});
  ring.await("the writers", [&calls] {
    return std::all_of(calls.begin(), calls.end(), [](const auto* call) { return call->has_ended(); });
  });
  return calls;
}

TEST(QueuedWriters, AllSucceedWithRevisionsOfTheirOwn) {
  ScriptedRing ring(3, "123");

  std::set<uint64_t> revisions;
  for (const ScriptedRing::Call* call : run_48_writers(ring, std::nullopt)) {
    EXPECT_EQ(call->status, Status());
    revisions.insert(call->revision);
  }

  EXPECT_EQ(revisions.size(), 48U);
  EXPECT_LE(ring.statistics_at('1').rounds, 3U);
  EXPECT_EQ(ring.get("123").revision, *revisions.rbegin());
}

TEST(QueuedWriters, HaveOneWinnerAndShareTheRoundsOfTheirFalseConditions) {
  ScriptedRing ring(3, "123");

  const std::vector<const ScriptedRing::Call*> calls = run_48_writers(ring, kIfAbsent);

  EXPECT_LE(ring.statistics_at('1').rounds, 2U);
  const ScriptedRing::Call& winner = ring.get("123");
  for (const ScriptedRing::Call* call : calls) {
    EXPECT_EQ(call->status.code(),
              call->value == winner.value ? StatusCode::kOk : StatusCode::kConditionFailed);
    EXPECT_EQ(call->revision, winner.revision);
  }
}

TEST(MissingOwners, MakeAWriteFailAtOnceAndSayThatNothingWasWritten) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", put_of("kept")).is_ok());
  ring.isolate('1');
  ring.await("n1's view", [&ring] {
    return !ring.at('1').can_reach(ring.at('2').node()) && !ring.at('1').can_reach(ring.at('3').node());
  });

  const ScriptedRing::Call& put = ring.submit('1', put_of("refused"));
  ring.pass(std::chrono::milliseconds(1));

  EXPECT_EQ(put.status.code(), StatusCode::kUnavailable);
  EXPECT_NE(put.status.message().find("needs a majority"), std::string::npos) << put.status.message();
  EXPECT_TRUE(put.status.message().ends_with("nothing was written")) << put.status.message();
  EXPECT_EQ(ring.get("1").status.code(), StatusCode::kUnavailable);
  ring.reconnect();
  EXPECT_EQ(ring.get("123").value, "kept");
}

TEST(MissingOwners, LeaveTheOutcomeUnknownOnlyIfTheWriteWasStamped) {
  ScriptedRing ring(3, "123");

  const Status unprepared = ring.write("1", put_of("unprepared")).status;
  const Status stamped = ring.stamp_alone("12", put_of("stamped")).status;

  EXPECT_EQ(unprepared.code(), StatusCode::kUnavailable);
  EXPECT_TRUE(unprepared.message().ends_with("nothing was written")) << unprepared.message();
  EXPECT_NE(stamped.message().find(kRepetitionAdvice), std::string::npos) << stamped.message();
  EXPECT_EQ(ring.get("12").value, "stamped");
}

TEST(IncompleteFirstOwner, HandsWritesOnToTheNextOwner) {
  ScriptedRing ring(3, "123");
  uint64_t revision = ring.write("123", put_of("old")).revision;
  ring.replace_disk('1');

  for (const char asked : ring.all()) {
    const ScriptedRing::Call& put = ring.submit(asked, put_of(cat("through n", asked), revision));
    ring.flow(ring.all());
    EXPECT_TRUE(put.is_ok()) << asked << ": " << put.status.to_string();
    revision = put.revision;
  }

  EXPECT_FALSE(ring.is_complete('1'));
  EXPECT_EQ(ring.statistics_at('1').rounds, 0U);
  EXPECT_EQ(ring.statistics_at('2').rounds, ring.all().size());
  EXPECT_EQ(ring.get("123").revision, revision);
}

}  // namespace
}  // namespace ringkv::simulation
