// How a restore gathers its keys into runs, and what the export before a run decides.
#include "backup/restore/run_job.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backup/restore/run_gatherer.h"
#include "base/requests/run_limits.h"
#include "base/requests/whole_key_codec.h"

namespace ringkv::backup {
namespace {

constexpr uint64_t kQuarter = uint64_t{1} << 62;

WholeKey whole_at(uint64_t token, std::string value = "v") {
  return {.key = "k" + std::to_string(token), .siblings = {{.value = std::move(value)}}};
}

RunJob::Key key_at(uint64_t token, RestoreAction action = RestoreAction::kWrite, std::string value = "v") {
  const WholeKey whole = whole_at(token, std::move(value));
  return {{action, {"b", token, whole}}, encode_run_key(whole)};
}

RunJob run_of(RestoreAction action, const std::vector<uint64_t>& tokens) {
  RunJob run;
  for (const uint64_t token : tokens) run.add(key_at(token, action));
  return run;
}

ExportPage page_of(const std::vector<uint64_t>& tokens, std::string after = "") {
  ExportPage page{.after = std::move(after)};
  for (const uint64_t token : tokens) page.keys.push_back({.token = token, .whole = whole_at(token)});
  return page;
}

std::vector<std::string> keys_sent_by(const RunJob& run) {
  std::vector<std::string> names;
  const Result<std::vector<WholeKey>> keys = decode_run(payload_of(run.request().change));
  for (const WholeKey& whole : *keys) names.push_back(whole.key);
  return names;
}

using Names = std::vector<std::string>;

TEST(RunJob, WritesOnlyTheKeysThatItsExportLacks) {
  RunJob run = run_of(RestoreAction::kWriteIfAbsent, {1, 2, 3, 4});

  EXPECT_EQ(run.on_page(page_of({2}, "more")).skipped, 1U);
  ASSERT_TRUE(run.needs_export());
  EXPECT_EQ(run.on_page(page_of({4})).skipped, 1U);

  EXPECT_FALSE(run.needs_export());
  EXPECT_EQ(keys_sent_by(run), (Names{"k1", "k3"}));
}

TEST(RunJob, GivesUpItsExportAmongManyOtherKeys) {
  RunJob run = run_of(RestoreAction::kWriteIfAbsent, {1, 100});
  EXPECT_EQ(run.next_export().limit, 4U);

  EXPECT_TRUE(run.on_page(page_of({2}, "more")).singles.empty());
  EXPECT_TRUE(run.on_page(page_of({}, "more")).singles.empty());
  const RunJob::Removed removed = run.on_page(page_of({3}, "more"));

  ASSERT_EQ(removed.singles.size(), 1U);
  EXPECT_EQ(removed.singles[0].key.token, 100U);
  EXPECT_EQ(removed.singles[0].action, RestoreAction::kWriteIfAbsent);
  EXPECT_EQ(keys_sent_by(run), Names{"k1"});
}

TEST(RunJob, ConcludesNothingFromADegradedPage) {
  RunJob run = run_of(RestoreAction::kWriteIfAbsent, {1, 2});
  ExportPage page = page_of({1});
  page.degraded = "an owner is down";

  EXPECT_EQ(run.on_page(page).singles.size(), 2U);
  EXPECT_EQ(run.size(), 0U);
}

TEST(RunJob, WritesAKeyThatWasDoneAgainOnlyIfItDiffers) {
  RunJob run = run_of(RestoreAction::kWriteIfDifferent, {1, 2});
  ASSERT_TRUE(run.next_export().values);
  ExportPage page = page_of({1, 2});
  page.keys[1].whole = whole_at(2, "other");

  EXPECT_EQ(run.on_page(page).skipped, 1U);
  EXPECT_EQ(keys_sent_by(run), Names{"k2"});
}

TEST(RunJob, LeavesAKeyThatMayBeOnTooFewOwnersToAGet) {
  RunJob run = run_of(RestoreAction::kWriteUnlessConfirmed, {1, 2});

  const RunJob::Removed removed = run.on_page(page_of({1}));

  EXPECT_EQ(removed.skipped, 0U);
  EXPECT_EQ(removed.singles.size(), 1U);
  EXPECT_EQ(keys_sent_by(run), Names{"k2"});
}

TEST(RunJob, IsRepeatedOnceAndItsKeysRememberAnUnknownOutcome) {
  RunJob run = run_of(RestoreAction::kWrite, {1});

  EXPECT_TRUE(run.on_failure(unknown_outcome("timed out")));
  EXPECT_FALSE(run.on_failure(unavailable("down")));

  EXPECT_TRUE(run.take_singles().at(0).may_be_applied);
}

class Gathering : public testing::Test {
 protected:
  RunGatherer gatherer(std::optional<uint32_t> sorted_streams, uint32_t partitions = 4) {
    return {{partitions, sorted_streams}, [this](RunJob run) { runs_.push_back(std::move(run)); }};
  }

  std::vector<RunJob> runs_;
};

TEST_F(Gathering, EndsARunAtItsLimits) {
  RunGatherer keys = gatherer(1);
  for (uint64_t token = 0; token <= kRunKeysMax; ++token) keys.add(key_at(token));
  ASSERT_EQ(runs_.size(), 1U);
  EXPECT_EQ(runs_[0].size(), kRunKeysMax);

  RunGatherer large = gatherer(1);
  for (uint64_t token = 0; token < 20; ++token)
    large.add(key_at(token, RestoreAction::kWrite, std::string(10'000, 'v')));
  ASSERT_EQ(runs_.size(), 2U);
  EXPECT_EQ(runs_[1].size(), kRunBytesMax / 10'000);
}

TEST_F(Gathering, EndsARunWhenItsStreamLeavesThePartition) {
  RunGatherer keys = gatherer(2);
  for (const uint64_t token : {uint64_t{1}, 2 * kQuarter, uint64_t{2}, 3 * kQuarter}) keys.add(key_at(token));

  ASSERT_EQ(runs_.size(), 1U);
  EXPECT_EQ(runs_[0].keys().at(0).job.key.token, 2 * kQuarter);
}

TEST_F(Gathering, SortsKeysThatComeInNoOrder) {
  RunGatherer keys = gatherer(std::nullopt);
  for (const uint64_t token : {uint64_t{2}, kQuarter, 2 * kQuarter, uint64_t{1}}) keys.add(key_at(token));
  EXPECT_TRUE(runs_.empty());

  keys.flush();

  ASSERT_EQ(runs_.size(), 3U);
  EXPECT_EQ(keys_sent_by(runs_[0]), (Names{"k1", "k2"}));
}

TEST_F(Gathering, HoldsABoundedNumberOfKeys) {
  RunGatherer keys = gatherer(std::nullopt, 1024);
  for (uint64_t i = 1; i < RunGatherer::kKeysMax; ++i) keys.add(key_at((i << 54) + i));
  EXPECT_TRUE(runs_.empty());

  keys.add(key_at(0));

  EXPECT_EQ(runs_.size(), 1024U);
}

}  // namespace
}  // namespace ringkv::backup
