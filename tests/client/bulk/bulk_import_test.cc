#include "ringkv/bulk_import.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "base/requests/client_message.h"
#include "base/requests/run_limits.h"
#include "base/requests/whole_key_codec.h"
#include "base/ring/token.h"
#include "ringkv/token.h"

namespace ringkv {
namespace {

constexpr uint32_t kImportOwners = 3;
constexpr uint32_t kImportPartitions = 2;

ClientReply receipt_of_owners(size_t owners) {
  return {.body = PutReceipt{.acks = std::vector<Acknowledgement>(owners)}};
}

class RunStore final : public Store {
 public:
  std::deque<ClientReply> answers;  // to the next runs; all owners acknowledge later ones
  std::vector<std::vector<WholeKey>> runs;

  // Each value is the index of its key.
  std::vector<BulkImportOutcome> import(const std::vector<std::string>& names) {
    const std::vector<std::string_view> keys(names.begin(), names.end());
    const Survey survey{.owners = kImportOwners, .partitions = kImportPartitions, .buckets = {{}}};
    return import_in_bulk(*this, survey, keys, [&names](size_t index) {
      return WholeKey{.key = names[index], .siblings = {{std::to_string(index)}}};
    });
  }

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    const auto* put = std::get_if<ClientPut>(&request.body);
    if (put == nullptr) return done({.status = unavailable("no report")});
    EXPECT_FALSE(put->ignore_size_limit);
    EXPECT_TRUE(check_payload(put->key, put->change).ok());
    runs.push_back(*decode_run(payload_of(put->change)));
    if (answers.empty()) return done(receipt_of_owners(kImportOwners));
    done(answers.front());
    answers.pop_front();
  }
};

std::vector<std::string> numbered_keys(size_t count, const std::string& prefix = "") {
  std::vector<std::string> keys;
  keys.reserve(count);
  for (size_t i = 0; i < count; ++i) keys.push_back(prefix + std::to_string(i));
  return keys;
}

TEST(BulkImport, SendsSortedRunsOfOnePartitionWithinTheLimits) {
  for (const size_t prefix_bytes : {0, 1000}) {
    RunStore store;
    const std::vector<std::string> keys = numbered_keys(3 * kRunKeysMax, std::string(prefix_bytes, 'k'));

    EXPECT_EQ(store.import(keys), std::vector(keys.size(), BulkImportOutcome::kStored));

    std::vector<Token> tokens;
    for (const std::vector<WholeKey>& run : store.runs) {
      for (const WholeKey& whole : run) tokens.push_back(token_of_key(whole.key));
      EXPECT_EQ(partition_of(token_of_key(run.front().key), kImportPartitions),
                partition_of(tokens.back(), kImportPartitions));
    }
    EXPECT_EQ(tokens.size(), keys.size());
    EXPECT_TRUE(std::is_sorted(tokens.begin(), tokens.end()));
  }
}

TEST(BulkImport, LeavesOutLargeKeysAndLaterOccurrences) {
  RunStore store;

  const std::vector<BulkImportOutcome> outcomes =
      store.import({"a", std::string(kBulkImportKeyBytesMax, 'k'), "a"});

  EXPECT_EQ(outcomes, (std::vector{BulkImportOutcome::kStored, BulkImportOutcome::kNotWritten,
                                   BulkImportOutcome::kNotWritten}));
  ASSERT_EQ(store.runs.size(), 1U);
  EXPECT_EQ(store.runs.front(), (std::vector<WholeKey>{{.key = "a", .siblings = {{"0"}}}}));
}

TEST(BulkImport, KeysAreStoredOnlyIfAllOwnersHaveThem) {
  const std::vector<std::pair<ClientReply, BulkImportOutcome>> cases = {
      {receipt_of_owners(kImportOwners - 1), BulkImportOutcome::kDoubtful},
      {{.status = unknown_outcome("an older version has survived")}, BulkImportOutcome::kDoubtful},
      {{.status = unavailable("nothing was written")}, BulkImportOutcome::kNotWritten},
      {{.status = overloaded("the next try succeeds")}, BulkImportOutcome::kStored}};
  for (const auto& [answer, outcome] : cases) {
    RunStore store;
    store.answers = {answer};
    EXPECT_EQ(store.import({"a"}), std::vector{outcome});
  }
}

TEST(BulkImport, SendsNoMoreRunsAfterAFailure) {
  RunStore store;
  store.answers = {{.status = unavailable("no owner")}};

  const std::vector<BulkImportOutcome> outcomes = store.import(numbered_keys(4 * kRunKeysMax));

  EXPECT_EQ(store.runs.size(), 1U);
  EXPECT_EQ(outcomes, std::vector(outcomes.size(), BulkImportOutcome::kNotWritten));
}

}  // namespace
}  // namespace ringkv
