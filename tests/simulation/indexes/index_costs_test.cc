// These tests bound the cost of an index's page, and check the empty ranges that members remember.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "replication/index/index_page.h"
#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

// A simulated member remembers every range between two entries.
class IndexGaps : public testing::Test, public IndexedRing {
 protected:
  IndexGaps() : IndexedRing({"1", "1", indexed_rows()}) {
    write("1", {row_put("first", 'a', 1), row_put("last", 'a', 9)});
  }
};

TEST_F(IndexGaps, AreCutByAWrite) {
  ClientScan reverse = scan_of_status('a');
  reverse.reverse = true;
  EXPECT_EQ(listed("1"), "first last");

  write("1", {row_put("before", 'a', 0), row_put("between", 'a', 5)});
  EXPECT_EQ(keys_listed(page("1", reverse)), "last between first before");
  write("1", {row_put("behind", 'a', 10), row_put("first", 'a', 7)});

  EXPECT_EQ(listed("1"), "before between first last behind");
}

TEST_F(IndexGaps, AreCutByACorrection) {
  lose_entry('1');
  EXPECT_EQ(listed("1"), "last");

  EXPECT_EQ(get_body<ScrubReport>(end(begin('1', ClientScrub())).body).index_corrections, 1U);

  EXPECT_EQ(listed("1"), "first last");
}

// A slow worker takes its snapshot at some time before it reports, so some of the writes come in between.
TEST_F(IndexGaps, AreCutWhileTheyAreRead) {
  at('1').delay_disk(Lane::kRead, 4 * kSecond);
  const Reply scan = begin('1', scan_of_status('b'));
  at('1').delay_disk(Lane::kRead, Duration());
  std::string written;
  for (int rank = 100; !scan->has_value(); --rank) {
    EXPECT_EQ(end(begin('1', row_put(cat(rank), 'b', rank))).status, Status());
    written = cat(rank, written.empty() ? "" : " ", written);
    pass(kSecond / 10);
  }

  EXPECT_EQ(listed("1", 'b'), written);
}

// The read skips the empty range, and its late snapshot no longer has the old entry (seed 27050204).
TEST_F(IndexGaps, HideNoKeyThatMovesIntoThemDuringARead) {
  EXPECT_EQ(listed("1"), "first last");
  at('1').delay_disk(Lane::kRead, 20 * kSecond);
  const Reply scan = begin('1', scan_of_status('a'), 60 * kSecond);
  at('1').delay_disk(Lane::kRead, Duration());

  EXPECT_EQ(end(begin('1', row_put("last", 'a', 0))).status, Status());

  EXPECT_EQ(keys_listed(end(scan)), "last first");
}

class IndexCosts : public testing::Test, public IndexedRing {
 protected:
  static constexpr size_t kRows = 200;

  // Each row's get weighs one place.
  IndexCosts() {
    std::vector<ClientPut> puts;
    for (size_t i = 0; i < kRows; ++i) {
      const std::string json = json_with('a', static_cast<int64_t>(i)) + std::string(10'000, ' ');
      puts.push_back({.bucket = "rows", .key = cat(i), .change = PutValue{json}});
    }
    write("123", std::move(puts));
    mail.open({.rounds = "123"});
  }

  static ClientScan keys_only() {
    ClientScan scan = scan_of_status('a', kIndexRowsMax);
    scan.values = false;
    return scan;
  }
  size_t rows_of(const Reply& reply) { return std::get<ScanPage>(end(reply).body).entries.size(); }
};

TEST_F(IndexCosts, KeepAPagesGetsWithinTheWindow) {
  mail.close();
  const std::vector<Reply> pages = {begin('1', keys_only()), begin('1', keys_only())};
  pass(kStep);

  const size_t gets = at('1').life()->coordinator().under_way();
  EXPECT_GE(gets, 2 * kPlacesOfPage);
  EXPECT_LE(gets, 2 * kPlacesOfPage + 24) << "half of the 48 places that the first page has left";
  EXPECT_EQ(at('1').figures().at("admission.running"), gets);

  mail.open({.rounds = "123"});
  for (const Reply& page : pages) EXPECT_EQ(rows_of(page), kRows);
  EXPECT_EQ(at('1').figures().at("admission.running"), 0);
}

// n4 owns no key, so only the parsing waits for its workers.
TEST_F(IndexCosts, ParseLargeValuesOnAWorkerAndGiveUpInTime) {
  mail.open({.rounds = "1234"});
  EXPECT_EQ(rows_of(begin('4', keys_only())), kRows);

  at('4').delay_disk(Lane::kRead, 4 * kSecond);

  EXPECT_EQ(end(begin('4', keys_only(), kSecond)).status.message(),
            "the page timed out while it waited for a worker");
  EXPECT_EQ(at('4').figures().at("admission.running"), 0);
}

}  // namespace
}  // namespace ringkv::simulation
