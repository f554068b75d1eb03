// The limit of a group's size.
#include <gtest/gtest.h>

#include "base/requests/whole_key_codec.h"
#include "tests/simulation/large_groups/group_ring.h"

namespace ringkv::simulation {
namespace {

class FullGroups : public GroupRing {
 protected:
  static constexpr int kLimit = 20;
  static constexpr int kFull = kLimit + kLimit / 10;

  FullGroups() : GroupRing(kLimit) {}

  Status try_put(const ClientPut& put) { return ring_.ask(ring_.client(1), put).status; }
  TransferReport report() {
    return get_body<TransferReport>(ring_.ask_at(1, ClientTransfers{"n1"}).reply.body);
  }
};

TEST_F(FullGroups, RefuseANewKeyUntilOneIsDeleted) {
  fill(kFull);
  EXPECT_EQ(
      try_put(put_of(kFull, 3)),
      too_large("key 'ada/1022': its group is full (the limit is 20 keys): add a month or a number to the "
                "group's name, or delete some of its keys"));
  expect_all_hold(kFull);
  remove(0, 3);
  EXPECT_EQ(try_put(put_of(kFull, 3)), Status());
}

TEST_F(FullGroups, TakeOverwritesAndImportsAndLeaveOtherGroupsAlone) {
  fill(kFull);
  EXPECT_EQ(try_put(put_of(0, 3, "a longer value")), Status());
  EXPECT_EQ(try_put({.bucket = "mail", .key = "bob/1", .change = PutValue{"v"}}), Status());
  const WholeKey whole{.key = key_of(kFull), .siblings = {{.value = "v"}}};
  EXPECT_EQ(
      try_put({.bucket = "mail", .key = whole.key, .change = EncodedImport{encode_import(whole)}, .w = 3}),
      Status());
  expect_all_hold(kFull + 1);
}

// n3 has missed the keys that fill the group, so it stamps further ones.
TEST_F(FullGroups, StillTakeTheCopiesOfOtherOwners) {
  stop(3);
  fill(kFull, 2);
  start(3);
  for (int number = kFull; number < kFull + 5; ++number) ring_.ask_at(3, put_of(number, 3));
  repair(3);
  expect_all_hold(kFull + 5);
}

TEST_F(FullGroups, AreReportedFromHalfOfTheLimit) {
  fill(kLimit / 2 - 1);
  EXPECT_EQ(report().fullest_group_percent, 0U);
  put(kLimit / 2);
  EXPECT_EQ(report().fullest_group_percent, 50U);
  EXPECT_EQ(report().fullest_group_partition, place(0).partition);
}

TEST_F(FullGroups, AreNamedAmongOtherGroupsOfTheirLeafEvenAfterARestart) {
  for (int number = 0, neighbours = 0; neighbours < 3; ++number) {
    const std::string key = cat(number, "/1");
    if (place_of({.partitions = 64}, stored_bucket("mail", 0, '/'), key).leaf != place(0).leaf) continue;
    EXPECT_EQ(try_put({.bucket = "mail", .key = key, .change = PutValue{"v"}}), Status());
    ++neighbours;
  }
  fill(kLimit / 2);
  stop(1);
  start(1);
  EXPECT_EQ(report().fullest_group_bucket, "mail");
  EXPECT_EQ(report().fullest_group, "'ada'");
}

// n3 is down, so no marker can be retired.
class ConsistentQueue : public FullGroups {
 protected:
  ConsistentQueue() {
    ring_.ask_at(1, ClientCreateBucket{{.name = "queue", .conflict = "consistent", .separator = "/"}});
    ring_.pass(std::chrono::seconds(3));
    stop(3);
  }

  static ClientPut job(int number) {
    return {.bucket = "queue", .key = key_of(number), .change = PutValue{"v"}};
  }
  void leave_markers(int count) {
    for (int number = 0; number < count; ++number) {
      ring_.ask_at(1, job(number));
      ring_.ask_at(1, ClientPut{.bucket = "queue", .key = key_of(number), .change = Delete()});
    }
  }
  void expect_room_for_a_whole_group(int first) {
    EXPECT_EQ(report().fullest_group_percent, 0U);
    for (int number = first; number < first + kFull; ++number) ring_.ask_at(1, job(number));
    EXPECT_EQ(try_put(job(first + kFull)).code(), StatusCode::kTooLarge);
  }
};

TEST_F(ConsistentQueue, IsNotFilledByMarkersEvenAfterARestart) {
  leave_markers(2 * kFull);
  for (const uint32_t node : {1, 2}) {
    stop(node);
    start(node);
  }
  expect_room_for_a_whole_group(2 * kFull);
}

TEST_F(ConsistentQueue, CountsAValueThatReplacesAMarkerAsANewKey) {
  leave_markers(2 * kFull);
  expect_room_for_a_whole_group(0);
}

TEST_F(ConsistentQueue, IsNotFilledByExpiredValues) {
  for (int number = 0; number < kFull; ++number) {
    ClientPut put = job(number);
    put.ttl_ms = 1000;
    ring_.ask_at(1, put);
  }
  ring_.pass(std::chrono::seconds(70));
  expect_room_for_a_whole_group(kFull);
}

TEST_F(ConsistentQueue, IsScannedFromBehindItsMarkersWithoutReadingItsLeaf) {
  leave_markers(2 * kFull);
  ring_.ask_at(1, job(2 * kFull));
  const double leaf_reads = ring_.node(1).figures().at("store.leaf_reads");

  const ClientScan scan{.bucket = "queue", .prefix = "ada/", .limit = 1, .from = key_of(2 * kFull)};
  EXPECT_EQ(std::get<ScanPage>(ring_.ask_at(1, scan).reply.body).entries.size(), 1U);
  EXPECT_EQ(ring_.node(1).figures().at("store.leaf_reads"), leaf_reads);
}

}  // namespace
}  // namespace ringkv::simulation
