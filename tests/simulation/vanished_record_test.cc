// Records that are gone from one disk though no checksum fails.
#include <gtest/gtest.h>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

constexpr int kKeys = 40;
constexpr int kEachVanishes = 8;  // in several partitions

std::string key_of(int number) { return cat("key ", number); }

void lose_records(SimulatedNode& node) {
  const Placement placement{node.life()->ring().partitions()};
  node.kill();
  SimulatedNode::DiskCopy copy = node.copy_disk();
  std::unique_ptr<MemoryDisk> disk = copy.disk->copy();
  {
    MemoryEngine engine(*disk);
    const std::unique_ptr<Batch> batch = engine.new_batch();
    for (int number = 0; number < kKeys; number += kEachVanishes)
      batch->erase(Family::kData, place_of(placement, "", key_of(number)).storage_key);
    ASSERT_TRUE(engine.write(*batch, true).ok());
  }
  copy.disk = std::move(disk);
  node.put_back(copy);
  node.start();
}

// They lie under its floor: with leaves that were merely corrected, rounds erased them on the other owners.
TEST(VanishedRecords, ComeBackFromTheOtherOwnersAfterAScrub) {
  SmallRing ring(3);
  ring.found();
  SimulatedClient client(ring.world(), ring.network(), {"client", ring.node(1).client_addresses(), false, 1});
  for (int number = 0; number < kKeys; ++number)
    ASSERT_TRUE(ring.ask(client, ClientPut{.key = key_of(number), .value = "v", .w = 3}).status.ok());
  lose_records(ring.node(1));
  ring.pass(std::chrono::seconds(3));

  const ClientReply scrubbed = ring.ask(client, ClientScrub{});
  ASSERT_TRUE(scrubbed.status.ok()) << scrubbed.status.to_string();
  EXPECT_EQ(std::get<ScrubReport>(scrubbed.body).problems.size(), 1U);
  ring.pass(std::chrono::seconds(5));
  for (const uint32_t number : {1, 2, 3}) ring.node(number).ask(ClientRepair{}, "repairs");
  ring.pass(std::chrono::seconds(5));

  for (const uint32_t number : {1, 2, 3}) {
    ASSERT_TRUE(ring.node(number).serving());
    EXPECT_EQ(ring.node(number).life()->store().leaves().keys(), uint64_t{kKeys}) << "n" << number;
    EXPECT_EQ(ring.node(number).life()->wholeness().incomplete(), 0U);
  }
}

}  // namespace
}  // namespace ringkv::simulation
