// These tests count the records that a node reads for small buckets beside a large one.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <string>

#include "client/api/calls/reply_result.h"
#include "tests/simulation/backups/moment_ring.h"
#include "tests/simulation/indexes/indexed_ring.h"
#include "tests/simulation/support/http_caller.h"
#include "tests/simulation/support/resp_caller.h"

namespace ringkv::simulation {
namespace {

// One node has 2,000 keys in the bucket "large", and ten in each of "rows" and the default bucket.
class MappedStores : public testing::Test, public IndexedRing {
 protected:
  static constexpr uint64_t kSmall = 10;
  // A walk reads each of its records, and the one behind it.
  static constexpr uint64_t kOfOneWalk = 2 * kSmall;

  MappedStores() : IndexedRing({"1", "1", {.name = "rows"}}) {
    network().set_interceptor(nullptr);  // It can't read HTTP or the Redis protocol.
    EXPECT_EQ(ask_at('1', ClientCreateBucket{{.name = "large"}}).status, Status());
    put_keys("large", 2000);
    put_keys("rows", kSmall);
    put_keys("", kSmall);
  }

  void put_keys(const std::string& bucket, uint64_t keys, std::optional<uint64_t> ttl_ms = {}) {
    for (uint64_t i = 0; i < keys; ++i) {
      const ClientPut put{
          .bucket = bucket, .key = cat("k", i), .change = PutValue{json_with('a')}, .ttl_ms = ttl_ms};
      ASSERT_EQ(ask_at('1', put).status, Status());
    }
  }
  uint64_t records_read_by(const std::function<void()>& work) {
    const uint64_t before = at('1').disk().records_read();
    work();
    return at('1').disk().records_read() - before;
  }
  // Checks that one page is the whole bucket.
  size_t keys_in(const std::string& bucket) {
    const ClientReply reply = ask_at('1', ClientScan{.bucket = bucket, .values = true});
    EXPECT_EQ(cursor_of(reply), "");
    return std::get<ScanPage>(reply.body).entries.size();
  }
  uint64_t cost_of_listing() {
    return records_read_by([this] { EXPECT_EQ(keys_in("rows"), kSmall); });
  }
  void stop_and_start() {
    at('1').stop();
    await("the stop", [this] { return !at('1').running(); });
    at('1').start();
    await("the start", [this] { return at('1').serving(); });
  }
  double figure(const std::string& name) { return at('1').figures().at(name); }
  std::string usage() { return http_.call(1, "GET /v1/usage", "", "").bytes; }

  HttpCaller http_{*this};
};

TEST_F(MappedStores, ListASmallBucketByItsPositions) { EXPECT_LE(cost_of_listing(), kOfOneWalk); }

TEST_F(MappedStores, ReadOnlyAPagesWorthOfPositions) {
  const uint64_t cost = records_read_by([this] {
    const ClientReply reply = ask_at('1', ClientScan{.bucket = "large", .limit = 5});
    EXPECT_EQ(std::get<ScanPage>(reply.body).entries.size(), 5U);
  });

  EXPECT_LE(cost, 30U);
}

TEST_F(MappedStores, ExportASmallBucketFromAPin) {
  const CutReport cut = *result_from<CutReport>(ask_at('1', ClientCut()));
  SimulatedBackup copy(cut, {.bucket = "rows"});

  EXPECT_LE(records_read_by([&] { EXPECT_EQ(copy_rest(*this, '1', copy), Status()); }), kOfOneWalk);

  EXPECT_EQ(copy.keys().size(), kSmall);
}

TEST_F(MappedStores, ShowAPinTheKeysThatWereErasedSince) {
  const CutReport cut = *result_from<CutReport>(ask_at('1', ClientCut()));
  EXPECT_EQ(ask_at('1', ClientDropBucket{"rows"}).status, Status());
  await("the erasure", [this] { return figure("bucket_drop.erased") == kSmall; });

  SimulatedBackup copy(cut, {.bucket = "rows"});
  EXPECT_EQ(copy_rest(*this, '1', copy), Status());

  EXPECT_EQ(copy.keys().size(), kSmall);
}

// A worker and the commit thread each walk the bucket.
TEST_F(MappedStores, IndexASmallBucket) {
  const uint64_t cost = records_read_by([this] {
    change_index();
    pass(5 * kSecond);
  });

  EXPECT_LE(cost, 2 * kOfOneWalk);
  EXPECT_EQ(progress_at('1').keys, kSmall);
}

TEST_F(MappedStores, ServeTheIndexOfANewBucketWithoutReadingARecord) {
  BucketInfo bucket = indexed_rows();
  bucket.name = "new";

  const uint64_t cost = records_read_by([&] {
    EXPECT_EQ(ask_at('1', ClientCreateBucket{bucket}).status, Status());
    EXPECT_EQ(ask_at('1', scan_of_status('a', 0, "new")).status, Status());
    pass(5 * kSecond);
  });

  EXPECT_EQ(cost, 0U);
}

TEST_F(MappedStores, DropASmallBucket) {
  const uint64_t cost = records_read_by([this] {
    EXPECT_EQ(ask_at('1', ClientDropBucket{"rows"}).status, Status());
    pass(5 * kSecond);
  });

  EXPECT_LE(cost, kOfOneWalk + kSmall);
  EXPECT_EQ(figure("bucket_drop.erased"), kSmall);
  EXPECT_EQ(figure("bucket_drop.partitions_left"), 0);
}

TEST_F(MappedStores, CountAndFlushASmallRedisDatabase) {
  RespCaller redis(*this, 1);

  EXPECT_EQ(records_read_by([&] { EXPECT_EQ(redis.call({"DBSIZE"}), RespCaller::Lines{":10"}); }), 0U);
  EXPECT_LE(records_read_by([&] { EXPECT_EQ(redis.call({"FLUSHDB"}), RespCaller::Lines{"+OK"}); }),
            2 * kOfOneWalk);
}

TEST_F(MappedStores, CountALargeBucketWithoutReadingARecordAlsoAfterAStop) {
  put_keys("large", 500, /*ttl_ms=*/3'600'000);
  const auto count = [this] {
    EXPECT_EQ(ask_at('1', ClientScan{.bucket = "large", .counts = true}).counted_keys, 2000U);
  };

  EXPECT_EQ(records_read_by(count), 0U);
  stop_and_start();
  EXPECT_EQ(records_read_by(count), 0U);
}

TEST_F(MappedStores, ReportExactSizesWithoutReadingARecord) {
  std::string report;

  EXPECT_EQ(records_read_by([&] { report = usage(); }), 0U);

  EXPECT_NE(report.find(R"({"name":"rows","keys":10,)"), std::string::npos) << report;
  EXPECT_NE(report.find(R"("estimated":false,"partial":false)"), std::string::npos) << report;
}

TEST_F(MappedStores, EnforceASmallLimitWithinTwoSeconds) {
  EXPECT_EQ(ask_at('1', ClientChangeBucket{"rows", {.max_bytes = 100}}).status, Status());

  EXPECT_EQ(records_read_by([this] { pass(2 * kSecond); }), 0U);

  EXPECT_EQ(ask_at('1', row_put("more", 'a')).status.reason(), StatusReason::kBucketFull);
}

TEST_F(MappedStores, ReadNoRecordAfterACleanStop) {
  EXPECT_EQ(records_read_by([this] {
              stop_and_start();
              pass(5 * kSecond);
            }),
            0U);

  EXPECT_LE(cost_of_listing(), kOfOneWalk);
}

TEST_F(MappedStores, BuildOnlyTheChangedPartitionsAfterACrash) {
  stop_and_start();
  EXPECT_EQ(ask_at('1', row_put("after the stop", 'a')).status, Status());
  at('1').kill();
  at('1').start();
  at('1').delay_disk(Lane::kRead, kSecond);
  await("the start", [this] { return at('1').serving(); });

  EXPECT_EQ(figure("bucket_map.unbuilt"), 1);
  EXPECT_NE(usage().find(R"("counting":["n1"])"), std::string::npos);
  EXPECT_EQ(keys_in("rows"), kSmall + 1);

  pass(5 * kSecond);
  EXPECT_NE(usage().find(R"({"name":"rows","keys":11,)"), std::string::npos);
}

TEST_F(MappedStores, SweepOnlyTheRecordsThatAreDue) {
  constexpr uint64_t kMonthMs = uint64_t{30} * 24 * 3600 * 1000;
  put_keys("large", 500, kMonthMs);
  stop_and_start();
  put_keys("rows", kSmall, 1000);

  const uint64_t cost = records_read_by([this] { pass(130 * kSecond); });

  EXPECT_LE(cost, 3 * kSmall);
  EXPECT_EQ(figure("expired.erased"), kSmall);
  EXPECT_EQ(figure("transient.records"), 500);
}

}  // namespace
}  // namespace ringkv::simulation
