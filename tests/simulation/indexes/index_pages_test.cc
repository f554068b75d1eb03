// How a coordinator makes rows and a cursor from the members' entries.
#include <gtest/gtest.h>

#include <algorithm>

#include "replication/index/index_page.h"
#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexPages : public testing::Test, public IndexedRing {
 protected:
  static constexpr uint64_t kExpiresAtOnce = 1;

  // Returns the keys of all pages.
  std::vector<std::string> keys_of_scan(ClientScan scan) {
    std::vector<std::string> keys;
    do {
      const ClientReply reply = page("123", scan);
      EXPECT_EQ(reply.status, Status());
      if (!reply.status.ok()) break;
      for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries) keys.push_back(entry.key);
      scan.after = cursor_of(reply);
    } while (!scan.after.empty());
    return keys;
  }
};

// n3 stops among stale entries. n2 lacks the key behind them, and stops much later.
TEST_F(IndexPages, EndAtTheHorizon) {
  fill("13", 50, 1, kExpiresAtOnce);
  write("13", {row_put("k", 'a', 2)});
  fill("12", 50, 3);
  ClientScan scan = scan_of_status('a', 1);

  const ClientReply first = page("23", scan);
  scan.after = cursor_of(first);

  EXPECT_EQ(keys_listed(first), "");
  EXPECT_EQ(keys_listed(page("23", scan)), "k");
}

TEST_F(IndexPages, ShowNoRowOfAStaleReplica) {
  write("123", {row_put("k", 'a')});
  write("12", {row_put("k", 'b')});

  EXPECT_EQ(listed("32", 'a'), "");
}

TEST_F(IndexPages, LeaveOutAKeyThatNoLongerMatches) {
  write("123", {row_put("k", 'a', 1), row_put("other", 'a', 2)});
  write("12", {row_put("k", 'b')});

  EXPECT_EQ(listed("32", 'a'), "other");
  EXPECT_EQ(listed("32", 'b'), "k");
}

// The key moves between the reads of the entries and its get.
TEST_F(IndexPages, ListAMovedKeyAtItsNewPosition) {
  write("123", {row_put("k", 'a', 1), row_put("other", 'a', 2)});
  mail.open({.rounds = "123"});
  const Reply scan = begin('4', scan_of_status('a'));
  pass(kStep);
  EXPECT_EQ(end(begin('1', row_put("k", 'a', 3))).status, Status());

  mail.open({.rounds = "1234"});

  EXPECT_EQ(keys_listed(end(scan)), "other k");
}

TEST_F(IndexPages, EndAtAFailedGet) {
  write("123", {row_put("first", 'a', 1), row_put("second", 'a', 2), row_put("third", 'a', 3)});
  const auto is_of_second = [](const Letter& letter) {
    return letter.bytes.find("second") != std::string::npos;
  };
  ClientScan scan = scan_of_status('a');

  const ClientReply first = page("4123", scan, is_of_second);
  scan.after = cursor_of(first);

  EXPECT_EQ(keys_listed(first), "first");
  EXPECT_EQ(keys_listed(page("4123", scan, is_of_second)), "unavailable");
  EXPECT_EQ(keys_listed(page("4123", scan)), "second third");
}

TEST_F(IndexPages, ContinueAmongEqualFields) {
  fill("123", 5);
  std::vector<std::string> keys = keys_of_scan(scan_of_status('a'));
  ASSERT_EQ(keys.size(), 5U);
  ClientScan scan = scan_of_status('a', 2);

  EXPECT_EQ(keys_of_scan(scan), keys);

  scan.reverse = true;
  std::reverse(keys.begin(), keys.end());
  EXPECT_EQ(keys_of_scan(scan), keys);
}

TEST_F(IndexPages, ContinueAfterTheKeysHaveMoved) {
  write("123", {row_put("first", 'a', 1), row_put("second", 'a', 2)});
  ClientScan scan = scan_of_status('a', 1);
  scan.after = cursor_of(page("123", scan));

  move_to("345");

  EXPECT_EQ(keys_listed(page("45", scan)), "second");
}

TEST_F(IndexPages, EndAfterTheirBudgetOfGets) {
  fill("12", IndexPage::kGetsMax, 1, kExpiresAtOnce);
  write("12", {row_put("k", 'a', 2)});
  ClientScan scan = scan_of_status('a', kIndexRowsMax);

  const ClientReply first = page("12", scan);
  scan.after = cursor_of(first);

  EXPECT_EQ(keys_listed(first), "");
  EXPECT_EQ(keys_listed(page("12", scan)), "k");
}

}  // namespace
}  // namespace ringkv::simulation
