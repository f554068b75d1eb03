#include "gossip/sync_progress.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "base/bytes.h"
#include "base/crc32c.h"

namespace ringkv {
namespace {

// In format 1, node 1 has run as boot 7 up to batch 40, and knows that boot 9 of node 2 has synced batch 5.
std::string stored_sync_progress() {
  std::string body;
  ByteWriter out(body);
  out.u8(2);
  for (const auto& [node, boot, batch] : {std::tuple(1, 7, 40), std::tuple(2, 9, 5)}) {
    out.u64(node);
    out.u8(1);
    out.u64(boot);
    out.u8(batch);
  }
  std::string head = "\x01";
  ByteWriter(head).u32(crc32c(body));
  return head + body;
}

TEST(SyncProgress, WritesFormat1OnceForEachChange) {
  SyncProgress progress(NodeId{1});
  progress.close_own_boots({Boot{7}}, 40);
  progress.on_heard(NodeId{2}, {Boot{9}, 5});
  EXPECT_EQ(progress.take_record().value_or(MetaRecord()).value, stored_sync_progress());

  progress.on_heard(NodeId{2}, {Boot{9}, 4});
  EXPECT_FALSE(progress.take_record());
}

TEST(SyncProgress, KnowsWhereABootEndedAfterFurtherRestarts) {
  SyncProgress progress(NodeId{1});
  ASSERT_EQ(progress.load(stored_sync_progress()), Status());

  progress.close_own_boots({Boot{7}, Boot{8}}, 90);

  EXPECT_TRUE(progress.cut_short({{Boot{7}, 40}, {Boot{8}, 90}, {Boot{3}, 1000}}).empty());
  EXPECT_EQ(progress.cut_short({{Boot{7}, 41}, {Boot{8}, 90}}), std::vector{Boot{7}});
}

TEST(SyncProgress, KeepsOnlyTheLatestBootsOfMembers) {
  SyncProgress progress(NodeId{1});
  for (uint64_t boot = 1; boot <= 100; ++boot) progress.on_heard(NodeId{2}, {Boot{boot}, boot});
  EXPECT_EQ(progress.known_of(NodeId{2}).front(), (SyncedBatch{Boot{97}, 97}));

  progress.keep_members(RingDescription());
  EXPECT_TRUE(progress.known_of(NodeId{2}).empty());
}

TEST(SyncProgress, RefusesADamagedRecord) {
  for (size_t at = 0; at < stored_sync_progress().size(); ++at) {
    std::string bytes = stored_sync_progress();
    bytes[at] ^= 4;
    EXPECT_EQ(SyncProgress(NodeId{1}).load(bytes).code(), StatusCode::kCorruption) << at;
  }
}

}  // namespace
}  // namespace ringkv
