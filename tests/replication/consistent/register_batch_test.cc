#include "replication/consistent/register_batch.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

// One round with the ballot 1000.
struct BatchRun {
  BatchRun(const std::optional<Version>& found, std::vector<ClientPut> puts, bool goes_alone = false)
      : verdicts(puts.size()) {
    std::vector<RegisterWrite> writes;
    writes.reserve(puts.size());
    RegisterBatch batch(found, {.ballot = 1000, .queued = puts.size(), .now_ms = 5});
    for (size_t i = 0; i < puts.size(); ++i) {
      writes.push_back(*decode_register_write(puts[i], {}, {}, 5000, {}));
      batch.add(writes.back(), goes_alone, verdicts[i]);
    }
    state = batch.finish();
    for (const auto& verdict : verdicts) {
      if (verdict) revisions.push_back(verdict->status.ok() ? verdict->revision : verdict->status.revision());
    }
  }

  std::vector<std::optional<WriteVerdict>> verdicts;
  std::vector<uint64_t> revisions;  // of the answered writes
  Version state;
};

using Revisions = std::vector<uint64_t>;

Version found_with_ballot(uint64_t ballot) {
  return {.dot = {{NodeId{5}, Boot{5}}, 1}, .time = ballot, .value = "10", .revision = 7};
}
ClientPut batched_put(std::optional<uint64_t> if_revision = {}) {
  return {.change = PutValue{"v"}, .if_revision = if_revision};
}
ClientPut batched_increment() {
  return {.change = EncodedUpdate{encode_update({Operation::increment(1)}, false)}};
}

TEST(RegisterBatch, AppliesEachWriteToTheStateBeforeIt) {
  const BatchRun run(found_with_ballot(7),
                     {batched_increment(), batched_put(7), batched_increment(), batched_put(7)});

  EXPECT_EQ(run.state.value, "12");
  EXPECT_EQ(run.state.revision, 1000U);
  EXPECT_EQ(run.revisions, (Revisions{997, 997, 1000, 1000}));
  EXPECT_NE(run.verdicts[3].value().status.message().find("has revision 1000"), std::string::npos);
}

TEST(RegisterBatch, NeverCountsBeyondItsBallot) {
  EXPECT_EQ(BatchRun(found_with_ballot(998), std::vector(4, batched_put())).revisions,
            (Revisions{999, 1000}));
}

TEST(RegisterBatch, MakesOneWriteIfItFindsNothing) {
  EXPECT_EQ(BatchRun(std::nullopt, {batched_put(), batched_put(0), batched_put()}).revisions,
            (Revisions{1000, 1000}));
}

TEST(RegisterBatch, LetsAConditionOnItsOwnNumbersWait) {
  EXPECT_EQ(BatchRun(found_with_ballot(7), {batched_put(), batched_put(999)}).revisions, Revisions{1000});
}

TEST(RegisterBatch, StopsAtItsLimits) {
  const ClientPut large{.change = PutValue{std::string(RegisterBatch::kBytesMax / 2, 'v')}};
  EXPECT_EQ(BatchRun(found_with_ballot(7), std::vector(200, batched_increment())).state.value, "138");
  EXPECT_EQ(BatchRun(found_with_ballot(7), std::vector(3, large)).revisions.size(), 2U);
  EXPECT_EQ(BatchRun(found_with_ballot(7), std::vector(3, batched_put()), true).revisions.size(), 1U);
}

}  // namespace
}  // namespace ringkv
