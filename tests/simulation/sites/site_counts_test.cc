// The steps that must see every acknowledged write. In each scenario, only a local quorum holds the write.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "tests/simulation/sites/scripted_sites.h"

namespace ringkv::simulation {
namespace {

TEST(CatchingUpInSites, NeedsTheOwnersOfTheOwnSite) {
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("56"), Status());
  ring.replace_disk('5');

  ring.try_to_catch_up('5', "1234");
  ring.try_to_get("54");
  ring.catch_up('5', "12346");
  EXPECT_EQ(ring.get("54"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(CatchingUpInSites, NeedsTheOtherOwnerOfASiteOfTwo) {
  ScriptedSites ring("123|45", "123|45", local_bucket(1, 2));
  EXPECT_EQ(ring.put("45"), Status());
  ring.replace_disk('4');

  EXPECT_FALSE(ring.try_to_catch_up('4', "123"));
  ring.catch_up('4', "1235");
  EXPECT_EQ(ring.get("4"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(CatchingUpInSites, EndsInABucketThatWritesToOne) {
  ScriptedSites ring("123|456", "123|456", local_bucket(3, 1));
  EXPECT_EQ(ring.put("6"), Status());
  ring.replace_disk('5');

  ring.catch_up('5', "12346");

  EXPECT_TRUE(ring.holds_record('5'));
}

TEST(CatchingUpInSites, RefillsASiteOfOneCopyFromTheOthers) {
  ScriptedSites ring("1|2|3", "1|2|3");
  EXPECT_EQ(ring.put("13", Scope::kGlobal), Status());
  ring.replace_disk('3');

  EXPECT_FALSE(ring.try_to_catch_up('3', "2"));
  ring.catch_up('3', "12");
  EXPECT_EQ(ring.get("3"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// The delete would cover nothing, and the key would return with the refill.
TEST(CatchingUpInSites, ASitesOnlyOwnerTakesNoDeleteUntilItIsComplete) {
  ScriptedSites ring("1|2|3", "1|2|3");
  EXPECT_EQ(ring.put("123", Scope::kGlobal), Status());
  ring.replace_disk('3');
  ClientPut removal = ring.next_put();
  removal.change = Delete();

  EXPECT_EQ(ring.ask_within("3", removal).status.code(), StatusCode::kUnavailable);
  ring.catch_up('3', "12");
  EXPECT_EQ(ring.ask_within("3", removal).status, Status());
}

TEST(CatchingUpInSites, RefillsASiteThatHasLostAllItsDisks) {
  ScriptedSites ring("123|45", "123|45");
  EXPECT_EQ(ring.put("12"), Status());
  ring.replace_disk('4');
  ring.replace_disk('5');

  ring.catch_up('4', "1235");
  ring.catch_up('5', "1234");
  EXPECT_EQ(ring.get("45"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// The holders are cut off while the key moves. The readers ask during the cut, and again after the move.
void move_without(ScriptedSites& ring, const std::string& holders, const std::string& next_owners,
                  const std::string& readers) {
  EXPECT_EQ(ring.put(holders), Status());
  ring.isolate(holders);
  ring.begin_move(next_owners);

  ring.try_to_move();
  ring.try_to_get(readers);
  ring.reconnect();
  ring.finish_move();
  EXPECT_EQ(ring.get(readers), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(TakeoversInSites, WaitForTheOwnersOfEachSite) {
  ScriptedSites ring("123|45678", "123|456");
  move_without(ring, "56", "123|478", "78");
}

TEST(TakeoversInSites, WaitForOneOwnerOfASiteOfTwo) {
  ScriptedSites ring("123|4567", "123|45");
  move_without(ring, "45", "123|67", "67");
}

TEST(TakeoversInSites, WaitForTheOnlyOwnerOfASite) {
  ScriptedSites ring("1|2|34", "1|2|3");
  move_without(ring, "3", "1|2|4", "4");
}

TEST(TakeoversInSites, WaitForEveryOwnerInABucketThatWritesToOne) {
  ScriptedSites ring("123|4567", "123|456", local_bucket(3, 1));
  move_without(ring, "6", "123|457", "457");
}

// n4 gains no copy, and the key keeps its five copies.
TEST(TakeoversInSites, FillTheOwnerThatStaysWhenOneSiteShrinksAndAnotherGrows) {
  ScriptedSites ring("1237|456", "12|456");
  move_without(ring, "56", "1237|4", "4");
}

TEST(TakeoversInSites, BringTheWritesOfALeavingSiteToTheOthers) {
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("56"), Status());
  ring.begin_leave("456");
  ring.isolate("56");

  ring.try_to_move();
  EXPECT_TRUE(ring.is_moving());
  ring.reconnect();
  ring.finish_move();
  EXPECT_EQ(ring.get("12"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// The put is not acknowledged, but a get shows its value. The only other owner then hands the key over.
TEST(TakeoversInSites, KeepWhatAGetHasConfirmedInASiteOfTwo) {
  ScriptedSites ring("123|456", "123|45");
  EXPECT_EQ(ring.put("4").code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(ring.get("45", of_type(FrameType::kReplicaPut)), Status());
  ring.isolate("4");

  ring.move_to("123|56");
  EXPECT_EQ(ring.get("56"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// The other owners are a majority of all, so only the site's count makes the force necessary.
TEST(TakeoversInSites, DoNotWaitForOwnersThatWereDeclaredLost) {
  ScriptedSites ring("123|45678", "123|456");
  EXPECT_EQ(ring.put("45"), Status());
  ring.isolate("56");

  ring.declare_lost("56");
  ring.begin_leave("56", /*force=*/true);
  ring.finish_move();
  EXPECT_EQ(ring.get("78"), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(TakeoversInSites, DoNotWaitForASiteThatWasGivenUp) {
  ScriptedSites ring("123|456", "123|456");
  EXPECT_EQ(ring.put("12"), Status());
  ring.isolate("456");

  ring.declare_lost("456");
  ring.begin_leave("456", /*force=*/true);
  ring.finish_move();
  EXPECT_EQ(ring.get("23"), Status());
  EXPECT_EQ(ring.put("12", Scope::kGlobal), Status());

  EXPECT_EQ(ring.violation(), "");
}

// After the switch the change could not be cancelled, and the site could not read the key.
TEST(TakeoversInSites, DoNotSwitchToNewOwnersThatHaveGone) {
  ScriptedSites ring("123|45678", "123|456");
  EXPECT_EQ(ring.put("456"), Status());
  ring.begin_move("123|478");
  ring.take_over("78");
  ring.pass(std::chrono::seconds(5));
  ring.isolate("78");
  ring.pass(std::chrono::seconds(10));

  ring.allow_switch();
  ring.try_to_move();

  EXPECT_EQ(ring.get("456"), Status());
}

// The old owners are cut off before the switch, and go on reading among themselves. The new owners must not
// acknowledge a write without them until they have heard of the switch.
void switch_without(ScriptedSites& ring, const std::string& old_owners, const std::string& gainers,
                    const std::string& writers) {
  ring.take_over(gainers);
  ring.isolate(old_owners);
  ring.allow_switch();
  ring.try_to_move();

  ring.try_to_put(writers);
  EXPECT_EQ(ring.get(old_owners), Status());
  ring.reconnect();
  ring.finish_move();
  EXPECT_EQ(ring.put(writers), Status());

  EXPECT_EQ(ring.violation(), "");
}

TEST(FinishingInSites, WaitsUntilNoLocalQuorumReadsByTheOldRing) {
  ScriptedSites ring("123|45678", "123|456");
  ring.begin_move("123|478");
  switch_without(ring, "56", "78", "78");
}

// A count of n - w + 1 would be content with one old owner.
TEST(FinishingInSites, WaitsForEveryOldOwnerInABucketThatReadsFromOne) {
  ScriptedSites ring("123|4567", "123|456", local_bucket(1, 3));
  ring.begin_move("123|457");
  switch_without(ring, "6", "7", "457");
}

TEST(FinishingInSites, WaitsForTheOnlyOldOwnerOfASite) {
  ScriptedSites ring("1|2|34", "1|2|3");
  ring.begin_move("1|2|4");
  switch_without(ring, "3", "4", "4");
}

void remove_soon(SimulatedNode::Settings& settings) { settings.auto_remove_after = std::chrono::seconds(20); }

// The group is cut off for much longer than the nodes' --auto-remove-after, and writes meanwhile.
void outlast_auto_removal(const std::string& members, const std::string& owners, const std::string& group) {
  ScriptedSites ring({.members = members, .owners = owners, .bucket = local_bucket(), .adjust = remove_soon});
  ring.isolate(group);
  EXPECT_EQ(ring.put(group), Status());

  ring.try_to_move();
  ring.try_to_move();

  for (const char name : group) {
    const Member* const member = ring.ring_at('1').description().find_member(ring.at(name).name());
    if (member == nullptr || member->status != MemberStatus::kNormal)
      ring.note_violation(cat("n", name, " is removed, though it holds a write that no other node has"));
  }
  ASSERT_EQ(ring.violation(), "");
  ring.reconnect();
  EXPECT_EQ(ring.get(group), Status());
  EXPECT_EQ(ring.violation(), "");
}

TEST(AutoRemovalInSites, SparesASiteThatIsCutOff) { outlast_auto_removal("1234|56", "123|56", "56"); }

TEST(AutoRemovalInSites, SparesALocalQuorumThatIsCutOff) {
  outlast_auto_removal("123|45678", "123|456+78", "56");
}

TEST(AutoRemovalInSites, SparesASiteOfOneCopy) { outlast_auto_removal("1|2|3", "1|2|3", "3"); }

TEST(AutoRemovalInSites, StillRemovesOneOwnerOfThree) {
  ScriptedSites ring(
      {.members = "123|4567", .owners = "123|456+7", .bucket = local_bucket(), .adjust = remove_soon});
  EXPECT_EQ(ring.put("56"), Status());
  ring.isolate("6");

  ring.mail.open({.anti_entropy = ring.all()});
  ring.await("the removal", [&ring] { return ring.members_at('1') == 6; });
  EXPECT_EQ(ring.get("47"), Status());

  EXPECT_EQ(ring.violation(), "");
}

// A backup has the key while the holders can be reached, and says that it is degraded while they can't.
void back_up_with_and_without(ScriptedSites& ring, const std::string& holders) {
  EXPECT_EQ(ring.put(holders, Scope::kLocal), Status());

  EXPECT_EQ(ring.back_up('1'), "");
  ring.isolate(holders);
  ring.back_up('1');

  EXPECT_EQ(ring.violation(), "");
}

TEST(BackupsOfSites, ReadEnoughOwnersOfEachSite) {
  ScriptedSites ring("123|456", "123|456");
  back_up_with_and_without(ring, "56");
}

TEST(BackupsOfSites, ReadASiteOfTwo) {
  ScriptedSites ring("123|45", "123|45");
  back_up_with_and_without(ring, "45");
}

TEST(BackupsOfSites, ReadEachSiteOfOneCopy) {
  ScriptedSites ring("1|2|3", "1|2|3");
  back_up_with_and_without(ring, "3");
}

TEST(BackupsOfSites, ReadEveryOwnerOfABucketThatWritesToOne) {
  ScriptedSites ring("123|456", "123|456", local_bucket(3, 1));
  back_up_with_and_without(ring, "6");
}

TEST(BackupsOfSites, FindALocalWriteInAGlobalBucket) {
  ScriptedSites ring("123|456", "123|456", global_bucket());
  back_up_with_and_without(ring, "56");
}

}  // namespace
}  // namespace ringkv::simulation
