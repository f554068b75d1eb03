#include "tools/kvctl/text/summary_text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <latch>

#include "tools/kvctl/asked.h"
#include "tools/kvctl/text/plain_text.h"

namespace ringkv::tools {
namespace {

std::string fleet_name(size_t index) { return "n" + std::to_string(index + 1); }

// The members are n1 to n100, in the racks a to e by turns.
ClusterStatus fleet_status() {
  ClusterStatus status{.epoch = 9, .health = ClusterHealth{.summary = "Fine."}};
  for (size_t i = 0; i < 100; ++i) {
    status.members.push_back({.name = fleet_name(i),
                              .rack = std::string(1, static_cast<char>('a' + i % 5)),
                              .status = "normal",
                              .state = "up",
                              .share = 0.01,
                              .keys = 10,
                              .bytes = 1024,
                              .hints = 0,
                              .lag_seconds = 0,
                              .version = "0.3.0"});
  }
  return status;
}

void take_rack_e_down(ClusterStatus& status) {
  for (MemberInfo& member : status.members) {
    if (member.rack != "e") continue;
    member.state = "down";
    member.stale = true;
    member.down_seconds = 40;
  }
}

size_t line_count(const std::string& text) { return std::count(text.begin(), text.end(), '\n'); }

// Ignores the widths of the columns.
testing::AssertionResult shows(const std::string& text, const std::string& part) {
  std::string squeezed = text;
  squeezed.erase(
      std::unique(squeezed.begin(), squeezed.end(), [](char a, char b) { return a == ' ' && b == ' '; }),
      squeezed.end());
  return testing::AssertionResult(squeezed.find(part) != std::string::npos) << text;
}

TEST(StatusSummary, HasALineForEachRackOfAHealthyCluster) {
  EXPECT_EQ(summary_text(fleet_status()),
            "Fine.\n"
            "epoch 9\n"
            "RACK   UP          SHARE   KEYS  BYTES    HINTS  LAG   VERSION\n"
            "a      20 of 20    20.0%   200   20 KiB   0      0.0s  0.3.0\n"
            "b      20 of 20    20.0%   200   20 KiB   0      0.0s  0.3.0\n"
            "c      20 of 20    20.0%   200   20 KiB   0      0.0s  0.3.0\n"
            "d      20 of 20    20.0%   200   20 KiB   0      0.0s  0.3.0\n"
            "e      20 of 20    20.0%   200   20 KiB   0      0.0s  0.3.0\n"
            "(all)  100 of 100  100.0%  1000  100 KiB  0      0.0s  0.3.0\n"
            "\n"
            "no member needs attention; `kvctl status --all` lists every member\n");
}

TEST(StatusSummary, ListsOnlyTheMembersThatNeedAttentionAndSaysWhy) {
  ClusterStatus status = fleet_status();
  status.members[0].voter = false;
  status.members[1].skew_seconds = -7;
  status.members[2].incomplete_partitions = 3;
  status.members[3].lag_seconds = 10;
  status.members[4].lag_seconds = 9;
  status.members[5].hints = 7;
  status.members[6].version = "0.2.0";
  status.members[99].stale = true;
  status.health = ClusterHealth{.cut_links = {{"n50", "n51"}}};

  const std::string text = summary_text(status);

  EXPECT_TRUE(shows(text, "(all) 99 of 100 100.0% 1000* 100 KiB* 7 10.0s 2 versions\n"));
  EXPECT_TRUE(shows(text,
                    "7 members need attention; `kvctl status --all` lists every member\n"
                    "NAME STATE RACK WEIGHT SHARE KEYS BYTES HINTS LAG WHY\n"
                    "n100 up e 1.00 1.0% 10* 1 KiB* 0* 0.0s* does not respond\n"
                    "n2 up b 1.00 1.0% 10 1 KiB 0 0.0s its clock is -7.0s off\n"
                    "n3 up c 1.00 1.0% 10 1 KiB 0 0.0s 3 partitions to refill\n"
                    "n4 up d 1.00 1.0% 10 1 KiB 0 10.0s lags behind\n"
                    "n50 up e 1.00 1.0% 10 1 KiB 0 0.0s has a cut link\n"
                    "n51 up a 1.00 1.0% 10 1 KiB 0 0.0s has a cut link\n"
                    "n1 up a 1.00 1.0% 10 1 KiB 0 0.0s has no vote yet\n"));
}

TEST(StatusSummary, NamesAnotherProblemBesideARackThatIsDown) {
  ClusterStatus status = fleet_status();
  take_rack_e_down(status);
  status.members[0].skew_seconds = 6;

  const std::string text = summary_text(status);

  EXPECT_TRUE(shows(text, "\ne 0 of 20 20.0% 200* 20 KiB* "));
  EXPECT_TRUE(shows(
      text, "\nn100 down e 1.00 1.0% 10* 1 KiB* 0* 0.0s down for 40s\nalso: n1 (its clock is 6.0s off)\n"));
}

TEST(StatusSummary, KeepsTheRacksWithProblemsWhenThereAreTooMany) {
  ClusterStatus status = fleet_status();
  for (MemberInfo& member : status.members) member.rack = "r" + member.name;
  status.members[98].stale = true;

  const std::string text = summary_text(status);

  EXPECT_TRUE(shows(text, "VERSION\nrn99 0 of 1 "));
  EXPECT_TRUE(shows(text, "\n(80 more)\n(all) 99 of 100 "));
}

TEST(LagSummary, HasTotalsEachKindOfProblemAndTheTenWorstPairs) {
  LagOfAll lag;
  for (size_t to = 0; to < 100; ++to) {
    for (size_t from = 0; from < 100; ++from) {
      if (from == to) continue;
      lag.pairs.push_back(
          {{fleet_name(from), fleet_name(to), 0.0, 0, 0, from >= 80 ? "can't be reached" : "", 4.0}, 0});
    }
  }
  lag.pairs[0].lag.problem = "a key is too large";
  lag.pairs[1].lag.compared_seconds = std::nullopt;
  lag.pairs[2] = {{"n4", "n1", 1.5, 0, 0, "", 4.0}, 1024};
  lag.pairs[3].lag.lag_seconds = 75;

  const std::string text = summary_text(lag);

  EXPECT_TRUE(shows(
      text,
      "9900 pairs: 2 lagging, 1981 with a problem, 1 not yet compared; 1 KiB of hints between them\n"
      "problem: 1 pair from n2: a key is too large\n"
      "problem: 1980 pairs from n100, n81, n82, n83, n84, n85, n86, n87 and 12 more: can't be reached\n"));
  EXPECT_TRUE(shows(text, "PROBLEM\nn5 n1 75.0s 4.0s ago 0 0 0 bytes -\nn4 n1 1.5s "));
  EXPECT_EQ(line_count(text), 16U);

  lag.unknown = {"n101", "n102"};
  EXPECT_TRUE(shows(summary_text(lag), "between them\nthis leaves out 2 members that gave no answer;"));
}

TEST(HintsSummary, SumsTheHintsOfEachRecipient) {
  HintsOfAll hints{.hints = 1760, .bytes = 1760 << 10};
  for (size_t holder = 0; holder < 78; ++holder) {
    for (size_t recipient = 78; recipient < 100; ++recipient)
      hints.peers.push_back({fleet_name(recipient), fleet_name(holder), 1, recipient == 90 ? 2048U : 1024U});
  }

  const std::string text = summary_text(hints);

  EXPECT_TRUE(shows(text, "BYTES\nn91 78 members 78 156 KiB\n"));
  EXPECT_TRUE(shows(text, "\nand hints for 2 more; `kvctl hints --all`"));
  EXPECT_EQ(line_count(text), 23U);
}

TEST(TransfersSummary, ShowsPausedMembersAndTheLongestTransfers) {
  TransfersOfAll transfers;
  for (size_t i = 0; i < 100; ++i) transfers.members.push_back({.node = fleet_name(i), .to_let_go = 1});
  EXPECT_EQ(summary_text(transfers),
            "0 transfers under way, 0 bytes/s in all; 0 of 100 members receiving; 100 partitions to delete; "
            "throttle auto\nnothing is under way; `kvctl transfers --all` lists every member\n");

  for (size_t to = 70; to < 100; ++to) {
    transfers.members[to].taken_in = 1024;
    for (size_t from = 0; from < 70; ++from)
      transfers.members[to].transfers.push_back({fleet_name(from), fleet_name(to), from + to});
  }
  transfers.members[3].paused = "disk full";
  const std::string text = summary_text(transfers);

  EXPECT_TRUE(shows(text, "2100 transfers under way, 30 KiB/s in all; 31 of 100 members receiving"));
  EXPECT_TRUE(shows(text, "TO DELETE\nn4 0 bytes/s 0 bytes/s disk full "));
  EXPECT_TRUE(shows(text, "LEFT\nn70 n100 0 of 168 "));
  EXPECT_EQ(line_count(text), 35U);
}

TEST(PlanSummary, SumsTheMovesByReceiverAndKeepsTheTotal) {
  PlanReport report{.stage = "planned", .moves = {{"n1", "n2", 1, 1, 1024}}};
  EXPECT_EQ(summary_text(report), to_text(report));

  report.moves.clear();
  for (size_t from = 80; from < 100; ++from) {
    for (size_t to = 0; to < 80; ++to) report.moves.push_back({fleet_name(from), fleet_name(to), 1, 2, 1024});
  }
  report.warnings.assign(25, "beware");
  const std::string text = summary_text(report);

  EXPECT_TRUE(shows(text, "BYTES\n20 members n1 20 40 20 KiB\n"));
  EXPECT_TRUE(shows(text, "\n20 members 60 members 1200 2400 1.2 MiB\nall 1600 3200 1.6 MiB\n"));
  EXPECT_TRUE(shows(text, "beware\nwarning: and 5 more, which `kvctl plan show --all` lists\n"));
}

TEST(UnansweredLines, AreCutOnlyInALargeCluster) {
  std::vector<Unanswered> silent;
  for (size_t i = 0; i < 5; ++i) silent.push_back({fleet_name(i), unavailable("timed out")});

  EXPECT_EQ(unanswered_lines(silent, 12).size(), 5U);
  EXPECT_EQ(unanswered_lines(silent, 13),
            (std::vector<std::string>{"n1: timed out", "n2: timed out", "n3: timed out",
                                      "no answer from n4, n5 either"}));
}

// No member of rack e answers before all 20 of them have been asked.
TEST(AskEach, WaitsForAFrozenRackOnlyOnce) {
  const ClusterStatus status = fleet_status();
  std::latch frozen(20);

  const auto asked = ask_each(status.members, [&](const std::string& name) -> Result<std::string> {
    if (!name.ends_with('5') && !name.ends_with('0')) return name;
    frozen.arrive_and_wait();
    return unavailable("timed out");
  });

  ASSERT_EQ(asked.answers.size(), 80U);
  EXPECT_EQ(asked.answers.back().member, "n99");
  EXPECT_EQ(asked.answers.back().report, "n99");
  ASSERT_EQ(asked.unanswered.size(), 20U);
  EXPECT_EQ(asked.unanswered.front().member, "n5");
}

}  // namespace
}  // namespace ringkv::tools
