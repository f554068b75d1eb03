// Bulk work takes larger steps while no member has clients.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "base/requests/run_limits.h"
#include "tests/simulation/runs/run_ring.h"

namespace ringkv::simulation {
namespace {

class IdleClusters : public testing::Test {
 protected:
  static constexpr int kSecondsToSpread = 8;

  void serve_client_at(char name) {
    for (int second = 0; second < kSecondsToSpread; ++second) {
      ring_.at(name).ask(ClientGet{.bucket = ring_.bucket(), .key = "k"}, "has a client");
      ring_.flow("1234", std::chrono::seconds(1));
    }
  }
  void rest() { ring_.flow("1234", std::chrono::seconds(kSecondsToSpread)); }
  std::string idle_nodes() {
    std::string names;
    for (const char name : ring_.all()) {
      if (get_body<TransferReport>(ring_.ask_at(name, ClientTransfers{}).body).cluster_is_idle) names += name;
    }
    return names;
  }

  // Submits full runs at once, and returns how many keys n1 has taken.
  size_t keys_admitted() {
    std::vector<RunRing::Answer> answers(kRunKeysWhenIdleMax / kRunKeysMax + 2);
    for (RunRing::Answer& answer : answers)
      answer = ring_.begin('1', RunRing::run_of(ring_.new_keys(kRunKeysMax)));
    ring_.flow("123");
    size_t keys = 0;
    for (const RunRing::Answer& answer : answers) {
      const Status& status = answer->value().status;
      if (status.ok()) keys += kRunKeysMax;
      EXPECT_TRUE(status.ok() || status.message().starts_with("bulk imports of ")) << status.to_string();
    }
    return keys;
  }

  // n3 misses some runs.
  void leave_n3_behind() {
    for (int runs = 0; runs < 3; ++runs)
      ASSERT_EQ(ring_.write('1', RunRing::run_of(ring_.new_keys(kRunKeysMax)), "12"), Status());
  }
  // Returns the most records that one slice has brought to n3.
  size_t longest_slice_of_pull() {
    size_t longest = 0;
    ring_.mail.also_lost = [&longest](const Letter& letter) {
      size_t records = 0;
      for (size_t at = 0; (at = letter.bytes.find(RunRing::kImported, at)) != std::string::npos; ++at)
        ++records;
      if (letter.type == FrameType::kRoundSlice) longest = std::max(longest, records);
      return false;
    };
    ring_.pull("3", "1");
    ring_.mail.also_lost = nullptr;
    return longest;
  }

  RunRing ring_;
};

TEST_F(IdleClusters, EndWithAClientOfAnyMember) {
  rest();
  EXPECT_EQ(idle_nodes(), "1234");
  serve_client_at('4');
  EXPECT_EQ(idle_nodes(), "");
  rest();
  EXPECT_EQ(idle_nodes(), "1234");
}

TEST_F(IdleClusters, DoNotCountARestoreAsAClient) {
  rest();
  const EncodedImport single{encode_import({.key = "k", .siblings = {{"v"}}})};
  ASSERT_EQ(ring_.write('1', RunRing::run_of({"k"})), Status());
  ASSERT_EQ(ring_.write('1', {.key = "k", .change = single, .ignore_size_limit = true}), Status());
  EXPECT_EQ(idle_nodes(), "1234");
}

TEST_F(IdleClusters, AdmitEightTimesAsManyKeysAndFreeThemAgain) {
  serve_client_at('4');
  EXPECT_EQ(keys_admitted(), 1024U);
  EXPECT_EQ(keys_admitted(), 1024U);
  rest();
  EXPECT_EQ(keys_admitted(), 8192U);
  EXPECT_EQ(keys_admitted(), 8192U);
}

TEST_F(IdleClusters, SendLongSlices) {
  leave_n3_behind();
  rest();
  EXPECT_GE(longest_slice_of_pull(), 512U);
}

// A slice of 128 records goes on to the end of its leaf.
TEST_F(IdleClusters, KeepSlicesShortOnceTheReceiverHasAClient) {
  leave_n3_behind();
  serve_client_at('3');
  const size_t longest = longest_slice_of_pull();
  EXPECT_GE(longest, 128U);
  EXPECT_LT(longest, 160U);
}

}  // namespace
}  // namespace ringkv::simulation
