// An ordered bucket from its creation to its drop, with absent nodes and a changing ring.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/ordered/ordered_ring.h"
#include "tests/simulation/retirement/retiring_ring.h"

namespace ringkv::simulation {
namespace {

using MailRing = OrderedRing<RetiringRing>;

void expect_to_catch_up(const RetiringRing::Options& options) {
  MailRing ring(options);
  ASSERT_EQ(ring.create_mail(), Status());
  const Values earlier = ring.fill(1, "ada", 4, 3);
  ring.node(3).kill();
  ring.pass(std::chrono::seconds(8));
  ring.write(1, earlier[0], Delete());
  const Values missed = ring.fill(1, "bob", 20);
  ring.pass(std::chrono::seconds(1));
  EXPECT_EQ(ring.node(1).life()->hints().total().hints > 0, options.hints);

  ring.start(3);

  EXPECT_TRUE(ring.pass_until([&] { return ring.keys_at(3) == 23 && ring.keys_at(1) == 23; }));
  ring.settle();
  for (const std::string& key : missed) EXPECT_EQ(ring.versions_at(3, key), 1U) << key;
  EXPECT_EQ(ring.range(3, {.prefix = "ada/"}), Values(earlier.begin() + 1, earlier.end()));
  const ScrubReport scrubbed = get_body<ScrubReport>(ring.ask_at(3, ClientScrub{}).body);
  EXPECT_EQ(scrubbed.wrong_leaves, 0U);
  EXPECT_EQ(scrubbed.problems, Values());
}

TEST(OrderedBuckets, ReachAReturningOwnerAsHints) {
  expect_to_catch_up({.round_interval = Duration::zero()});
}

TEST(OrderedBuckets, ReachAReturningOwnerByAntiEntropy) { expect_to_catch_up({.hints = false}); }

TEST(OrderedBuckets, KeepTheirRangesAndCursorsWhileANodeJoins) {
  MailRing ring(RetiringRing::Options{.members = 3, .spares = 1});
  ASSERT_EQ(ring.create_mail(), Status());
  std::map<std::string, Values> groups;
  std::map<std::string, std::string> cursors;
  for (const char* group : {"a", "b", "c", "d", "e", "f"}) {
    const std::string prefix = cat(group, "/");
    groups[prefix] = ring.fill(1, group, 7);
    cursors[prefix] = ring.page(1, {.prefix = prefix, .limit = 3, .reverse = true}).after;
  }
  const auto expect_ranges_at = [&](uint32_t number) {
    for (const auto& [prefix, keys] : groups) {
      EXPECT_EQ(
          ring.range(number, {.prefix = prefix, .after = cursors.at(prefix), .limit = 3, .reverse = true}),
          Values(keys.rbegin() + 3, keys.rend()));
    }
  };

  ring.node(4).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.ring_at(1).description().change.has_value(); }));
  for (int turn = 0; turn < 200 && ring.ring_at(1).description().change; ++turn) {
    expect_ranges_at(1);
    ring.pass(std::chrono::milliseconds(100));
  }
  ASSERT_TRUE(ring.comes_to_rest(4));

  EXPECT_GT(ring.keys_at(4), 0U);
  EXPECT_EQ(ring.keys_at(4) % 7, 0U) << "a group moves as a whole";
  expect_ranges_at(4);
}

TEST(OrderedBuckets, AreErasedByADropAndComeBackWithAnotherSeparator) {
  MailRing ring(RetiringRing::Options{});
  ASSERT_EQ(ring.create_mail(), Status());
  ring.fill(1, "ada", 5, 3);

  ASSERT_EQ(ring.ask_at(1, ClientDropBucket{"mail"}).status, Status());
  EXPECT_EQ(ring.ring_at(1).encoded()[0], 5) << "format 7 is only for a ring with an ordered bucket";
  ASSERT_EQ(ring.create_mail(std::string(1, '\0')), Status());
  const std::string key("ada/10\0x", 8);
  ring.write(2, key, PutValue{"v"}, 3);

  EXPECT_EQ(ring.range(3, {}), Values{key});
  EXPECT_EQ(ring.range(3, {.prefix = key.substr(0, 7), .reverse = true}), Values{key});
  EXPECT_TRUE(ring.pass_until_all([&](uint32_t number) { return ring.keys_at(number) == 1; }));
}

TEST(OrderedBuckets, ReachClientsAsSeparatorsBesideAPlainRing) {
  MailRing ring(RetiringRing::Options{});
  EXPECT_EQ(ring.create_mail("//").code(), StatusCode::kInvalidArgument);
  ASSERT_EQ(ring.create_mail(), Status());

  const RoutingTable table = get_body<RoutingTable>(ring.ask_at(3, ClientRouting{}).body);
  EXPECT_EQ(table.description[0], 1) << "released clients must be able to read it";
  EXPECT_EQ(table.separators, (std::map<std::string, char>{{"mail", '/'}}));
}

}  // namespace
}  // namespace ringkv::simulation
