// Deletes and expiry in a consistent bucket. In most of these races, one owner holds a write that was never
// chosen. Its ballot is below the delete's, so it must not return when the delete is forgotten.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

constexpr const char* kNeverChosen = "never chosen";

// The owners are n1 to n3. The write has a condition, so it can't be taken for one that follows the delete.
void leave_an_unchosen_write(ScriptedRing& ring, const std::string& group) {
  const uint64_t revision = ring.write("123", put_of("deleted")).revision;
  EXPECT_NE(revision, 0U);
  ring.pull("123", "123");
  ring.stamp_alone(group, put_of(kNeverChosen, revision));
}

// n1 begins it once gossip has shown that no member has a former partition.
void run_retirement(ScriptedRing& ring, const LetterFilter& hold = nullptr) {
  const uint64_t rounds = ring.statistics_at('1').rounds;
  for (int i = 0; i < 20 && ring.statistics_at('1').rounds == rounds; ++i) {
    ring.sweep("1");
    ring.flow("123", hold);
  }
}

TEST(DeleteMarkers, AreNotErasedLikeTombstones) {
  ScriptedRing ring(3, "123");
  leave_an_unchosen_write(ring, "32");
  ring.isolate('3');
  EXPECT_TRUE(ring.write("12", delete_of_key()).is_ok());

  ring.collect("12");
  ring.reconnect();
  ring.pull("12", "3");
  EXPECT_TRUE(ring.get("12").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// n3 counts as reachable, so n1 begins the retirement.
TEST(DeleteMarkers, AreNotRetiredWhileAnOwnerIsSilent) {
  ScriptedRing ring(3, "123");
  leave_an_unchosen_write(ring, "32");
  const auto unrefused_rounds = [&ring] {
    return ring.statistics_at('1').rounds - ring.statistics_at('1').refused_ballots;
  };
  const uint64_t rounds_with_delete = unrefused_rounds() + 1;
  EXPECT_TRUE(ring.write("12", delete_of_key()).is_ok());

  ring.collect("12");
  EXPECT_GT(unrefused_rounds(), rounds_with_delete);
  ring.pull("12", "3");
  EXPECT_TRUE(ring.get("12").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

TEST(DeleteMarkers, AreNotRetiredWhileAFormerOwnerHasData) {
  ScriptedRing ring(4, "123");
  leave_an_unchosen_write(ring, "12");
  ring.isolate('1');
  ring.move_to("234");
  EXPECT_TRUE(ring.write("234", delete_of_key()).is_ok());

  ring.collect("234");
  ring.reconnect();
  ring.hand_over('1');
  EXPECT_TRUE(ring.get("23").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// n3 sends its write to n1 before it votes for the marker, and the copy arrives after the retirement.
TEST(DeleteMarkers, CoverWhatEveryOwnerHasSeenWhenTheyAreRetired) {
  ScriptedRing ring(3, "123");
  leave_an_unchosen_write(ring, "31");
  EXPECT_TRUE(ring.write("12", delete_of_key()).is_ok());
  const auto is_copy = [](const Letter& letter) {
    return letter.bytes.find(kNeverChosen) != std::string::npos;
  };
  ring.pull("1", "3", is_copy);
  const Letters copy = ring.mail.take_held(is_copy);
  EXPECT_EQ(copy.size(), 1U);

  run_retirement(ring);
  ring.flow("123");
  EXPECT_EQ(ring.statistics_at('1').retired, 1U);
  ring.pull("2", "1");
  ring.sweep("12");
  ring.pass(std::chrono::seconds(2));
  ScriptedMail::deliver(copy);
  ring.pass(ScriptedRing::kStep);
  EXPECT_TRUE(ring.get("12").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// The put is chosen after all owners have voted for the marker, and before n1 counts their votes.
TEST(DeleteMarkers, BecomeTombstonesThatDoNotReplaceALaterWrite) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", delete_of_key()).is_ok());
  ring.aim_forwarder_at('2');
  run_retirement(ring, of_type(FrameType::kRegisterVote));

  EXPECT_TRUE(ring.write("23", put_of("later")).is_ok());
  ring.flow("123");
  EXPECT_EQ(ring.statistics_at('1').retired, 1U);
  EXPECT_TRUE(ring.get("123").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

TEST(DeleteMarkers, AreRetiredAndErasedAndRevisionsStillRise) {
  ScriptedRing ring(3, "123");
  ring.set_all_clocks_wrong_by(std::chrono::hours(1));
  const uint64_t before = ring.write("123", put_of("before")).revision;
  EXPECT_TRUE(ring.write("123", delete_of_key()).is_ok());
  EXPECT_TRUE(ring.holds_record('3'));

  EXPECT_TRUE(ring.collect("123"));

  EXPECT_EQ(ring.statistics_at('1').retired, 1U);
  EXPECT_TRUE(ring.get("123").is_ok());
  EXPECT_FALSE(ring.holds_record('1')) << "a get of an absent key must write nothing";
  ring.set_all_clocks_wrong_by(Duration::zero());
  for (const char owner : {'1', '2', '3'}) ring.restart(owner);
  EXPECT_GT(ring.write("123", put_of("after", kIfAbsent)).revision, before);
  EXPECT_EQ(ring.violation(), "");
}

ClientPut lease_of_two_seconds() {
  ClientPut put = put_of("lease", kIfAbsent);
  put.ttl_ms = 2000;
  return put;
}

// n3 still holds the value, and by its clock the value has not expired.
TEST(ExpiredRegisters, DoNotReturnWhenTheClocksGoBack) {
  ScriptedRing ring(3, "123");
  const uint64_t revision = ring.write("123", lease_of_two_seconds()).revision;
  EXPECT_EQ(ring.get("12").value, "lease");
  ring.pass(std::chrono::seconds(2));
  EXPECT_EQ(ring.get("12").revision, 0U);

  ring.set_all_clocks_wrong_by(-std::chrono::hours(1));

  const ScriptedRing::Call& get = ring.get("31");
  EXPECT_EQ(get.status, Status());
  EXPECT_EQ(get.revision, 0U);
  EXPECT_EQ(ring.write("32", put_of("renewal", revision)).status.code(), StatusCode::kConditionFailed);
  EXPECT_GT(ring.write("32", put_of("successor", kIfAbsent)).revision, revision);
  EXPECT_EQ(ring.violation(), "");
}

TEST(ExpiredRegisters, AreRetiredAndErasedWithoutARequest) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", lease_of_two_seconds()).is_ok());

  ring.pass(std::chrono::seconds(8));

  EXPECT_TRUE(ring.collect("123"));
  EXPECT_EQ(ring.statistics_at('1').retired, 1U);
}

}  // namespace
}  // namespace ringkv::simulation
