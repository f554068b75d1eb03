#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

class BriefSyncs : public testing::Test {
 protected:
  BriefSyncs() { fixture.open_ring(); }

  // Returns how many syncs the puts of one turn have offered to the loop.
  size_t of_puts(const std::vector<std::string>& keys, size_t value_bytes, Durability durability) {
    const size_t before = fixture.executor.brief_syncs;
    const auto reply = std::make_shared<std::optional<ClientReply>>();
    for (const std::string& key : keys) {
      ClientPut put{.key = key, .change = PutValue{std::string(value_bytes, 'v')}};
      put.durability = durability;
      fixture.begin(put, reply);
    }
    fixture.work();
    EXPECT_TRUE(reply->value_or(ClientReply{.status = unavailable("no answer")}).status.ok());
    return fixture.executor.brief_syncs - before;
  }

  void cut_power() {
    fixture.kill();
    fixture.disk.crash(fixture.random);
    fixture.start();
  }

  NodeFixture fixture;
};

TEST_F(BriefSyncs, AreOnlyForOneSmallWrite) {
  EXPECT_EQ(of_puts({"lone"}, 100, Durability::kSynced), 1U);
  EXPECT_EQ(of_puts({"one", "another"}, 100, Durability::kSynced), 0U);
  EXPECT_EQ(of_puts({"large"}, 10'000, Durability::kSynced), 0U);
}

TEST_F(BriefSyncs, DoNotFollowManyBufferedBytes) {
  for (int i = 0; i < 10; ++i) of_puts({"buffered" + std::to_string(i)}, 1'000, Durability::kBuffered);

  EXPECT_EQ(of_puts({"first"}, 100, Durability::kSynced), 0U);
  EXPECT_EQ(of_puts({"second"}, 100, Durability::kSynced), 1U);
}

// A power cut keeps a random part of the log that is not synced, so the test makes several.
TEST_F(BriefSyncs, SurviveAPowerCutAlsoIfTheEngineStalls) {
  for (int i = 0; i < 20; ++i) {
    const std::string key = std::to_string(i);
    fixture.disk.stall_writes(i % 2 == 1);
    of_puts({key}, 1, Durability::kSynced);

    cut_power();

    EXPECT_EQ(fixture.get(key), std::vector<std::string>{"v"});
  }
}

}  // namespace
}  // namespace ringkv
