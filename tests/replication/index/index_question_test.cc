#include "replication/index/index_question.h"

#include <gtest/gtest.h>

#include <string>

#include "replication/index/entries.h"

namespace ringkv {
namespace {

class IndexQuestionTest : public testing::Test {
 protected:
  IndexQuestionTest() {
    ring_.buckets = {{.indexes = {{"by-age", {{"status", false}, {"created", true}}, 7}}}};
  }

  std::string entry(const std::string& json) const {
    const std::vector<IndexDescription>& indexes = ring_.buckets.front().indexes;
    return entry_of(indexes.front(), ValueFields::of_json(indexes, json), ~Token{0}, "key").value_or("");
  }
  ScanBounds bounds(const ClientScan& scan) const { return index_question(scan, ring_)->bounds; }
  std::string error(const ClientScan& scan) const { return index_question(scan, ring_).status().to_string(); }

  RingDescription ring_;
};

TEST_F(IndexQuestionTest, FromIsIncludedAndUntilIsNot) {
  const ScanBounds range = bounds({.from = "9", .until = "10", .index = {"by-age", {"open"}}});
  EXPECT_TRUE(range.contains(entry(R"({"status": "open", "created": 9})")));
  EXPECT_FALSE(range.contains(entry(R"({"status": "open", "created": 8.9})")));
  EXPECT_FALSE(range.contains(entry(R"({"status": "open", "created": 10})")));
  EXPECT_FALSE(
      bounds({.index = {"by-age", {"open"}}}).contains(entry(R"({"status": "opened", "created": 9})")));
}

TEST_F(IndexQuestionTest, ACursorLeavesOutItsRowInBothDirections) {
  const std::string row = entry(R"({"status": "open", "created": 9})");
  const ScanBounds forward = bounds({.after = index_cursor(row), .index = {"by-age"}});
  const ScanBounds backward = bounds({.after = index_cursor(row), .reverse = true, .index = {"by-age"}});
  EXPECT_FALSE(forward.contains(row) || backward.contains(row));
  EXPECT_TRUE(forward.contains(row + '\0'));
  EXPECT_TRUE(backward.contains(row.substr(0, row.size() - 1)));
}

TEST_F(IndexQuestionTest, ErrorsNameTheField) {
  EXPECT_EQ(error({.from = "soon", .index = {"by-age", {"open"}}}),
            "INVALID_ARGUMENT: field 'created' is a number, but from gives 'soon'");
  EXPECT_EQ(error({.index = {"by-age", {std::string(1025, 'x')}}}),
            "TOO_LARGE: field 'status': equal has 1025 bytes, and at most 1024 are allowed");
  EXPECT_EQ(
      error({.index = {"by-age", {"a", "1", "2"}}}),
      "INVALID_ARGUMENT: index 'by-age' has the fields status, created:number, but equal gives 3 values");
  EXPECT_EQ(index_question({.until = "1", .index = {"by-age", {"a", "1"}}}, ring_).status().code(),
            StatusCode::kInvalidArgument);
  EXPECT_EQ(index_question({.index = {"by-name"}}, ring_).status().reason(), StatusReason::kNoSuchIndex);
}

TEST_F(IndexQuestionTest, TheCursorOfAnotherScanIsRefused) {
  const std::string cursor = index_cursor(entry(R"({"status": "open", "created": 9})"));
  EXPECT_FALSE(index_question({.after = cursor, .index = {"by-age", {"closed"}}}, ring_).ok());
  ring_.buckets.front().indexes.front().id = 8;
  EXPECT_FALSE(index_question({.after = cursor, .index = {"by-age", {"open"}}}, ring_).ok());
}

}  // namespace
}  // namespace ringkv
