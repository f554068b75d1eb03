// Ranges and contexts of an ordered bucket while its owners differ. The ring has no hints and no periodic
// anti-entropy, so a node lacks what it has missed.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "tests/simulation/ordered/ordered_ring.h"
#include "tests/simulation/support/ageing_ring.h"

namespace ringkv::simulation {
namespace {

class Ranges : public testing::Test {
 protected:
  using Keys = std::vector<std::string>;

  Ranges() { EXPECT_EQ(ring_.create_mail(), Status()); }

  // Afterwards n1 and n3 are the only owners that can answer.
  void let_n3_return_in_place_of_n2() {
    ring_.heal();
    ring_.cut_off({2});
  }
  GetResult get(const std::string& key) {
    return std::get<GetResult>(ring_.ask_at(1, ClientGet{.bucket = "mail", .key = key}).body);
  }
  Status put_with(const Context& context, const std::string& key) {
    return ring_
        .ask_at(
            1, ClientPut{.bucket = "mail", .key = key, .change = PutValue{"new"}, .context = context.bytes()})
        .status;
  }

  OrderedRing<AgeingRing> ring_;
};

// The neighbour's context covers the dot of the value, because n1 has stamped the neighbour later.
TEST_F(Ranges, AContextOfANeighbourReplacesNothing) {
  ring_.write(1, "ada/1", PutValue{"unread"});
  ring_.write(1, "ada/2");

  EXPECT_EQ(put_with(get("ada/2").context, "ada/1").code(), StatusCode::kInvalidArgument);

  EXPECT_EQ(get("ada/1").values, Keys{"unread"});
}

TEST_F(Ranges, GiveContextsThatReplaceTheSiblingsOfBothOwners) {
  ring_.cut_off({3});
  ring_.write(1, "ada/1", PutValue{"at n1"});
  ring_.write(3, "ada/1", PutValue{"at n3"}, 1);
  let_n3_return_in_place_of_n2();
  const ScanPage page = ring_.page(1, {.prefix = "ada/", .values = true});
  ASSERT_EQ(page.entries.size(), 1U);
  ASSERT_EQ(page.entries[0].values.size(), 2U);

  EXPECT_EQ(put_with(page.entries[0].context, "ada/2").code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(put_with(page.entries[0].context, "ada/1"), Status());

  EXPECT_EQ(get("ada/1").values, Keys{"new"});
}

// An answer of n1 ends at its byte limit after the large value, while n3 has nothing and reaches the end.
TEST_F(Ranges, EndAPageWhereTheSlowestOwnerHasStopped) {
  ring_.cut_off({3});
  ring_.write(1, "ada/1");
  ring_.write(1, "ada/2", PutValue{std::string(size_t{1} << 20, 'x')});
  ring_.write(1, "ada/3");
  let_n3_return_in_place_of_n2();
  ASSERT_EQ(ring_.versions_at(3, "ada/3"), 0U);

  EXPECT_EQ(ring_.range(3, {.prefix = "ada/", .values = true}), (Keys{"ada/1", "ada/2", "ada/3"}));
  EXPECT_EQ(ring_.range(3, {.prefix = "ada/", .values = true, .reverse = true}),
            (Keys{"ada/3", "ada/2", "ada/1"}));
}

TEST_F(Ranges, DoNotShowAKeyWhoseTombstoneIsGone) {
  const Keys keys = ring_.fill(1, "ada", 3, 3);
  ring_.pull_everywhere();
  ring_.cut_off({3});
  ring_.write(1, keys[1], Delete());
  AgeingRing::expect_ok(ring_.ask_at(1, ClientPurge{}));
  let_n3_return_in_place_of_n2();
  ASSERT_EQ(ring_.versions_at(1, keys[1]), 0U);
  ASSERT_EQ(ring_.versions_at(3, keys[1]), 1U);

  EXPECT_EQ(ring_.range(3, {.prefix = "ada/"}), (Keys{keys[0], keys[2]}));
  EXPECT_EQ(ring_.range(1, {.prefix = "ada/", .limit = 1, .reverse = true}), (Keys{keys[2], keys[0]}));
}

}  // namespace
}  // namespace ringkv::simulation
