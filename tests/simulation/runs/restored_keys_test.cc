// These tests check which owners the writes of a restore hear from, and what their receipts say of that.
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "tests/simulation/runs/run_ring.h"

namespace ringkv::simulation {
namespace {

ClientPut of_restore(WriteChange change) {
  return {.key = "k",
          .change = std::move(change),
          .primary = true,
          .read_first = true,
          .ignore_size_limit = true};
}

ClientPut single_import() {
  return of_restore(EncodedImport{encode_import({.key = "k", .siblings = {{RunRing::kImported}}})});
}

std::vector<ClientPut> each_write_of_a_restore() {
  return {single_import(), of_restore(Delete()), RunRing::run_of({"k"})};
}

const PutReceipt& receipt_in(const RunRing::Answer& answer) {
  return std::get<PutReceipt>(answer->value().body);
}

TEST(RestoredKeys, ReplaceWhatOnlyASlowOwnerHolds) {
  for (const ClientPut& write : {single_import(), of_restore(Delete())}) {
    RunRing ring({.name = "b", .r = 1, .w = 2});
    ASSERT_EQ(ring.write('3', {.key = "k", .change = PutValue{"missed"}, .w = 1}, "3"), Status());
    ring.mail.also_lost = of_type(FrameType::kHintPut);

    const RunRing::Answer answer = ring.begin('1', write);
    ring.flow("12", std::chrono::milliseconds(500));
    ring.flow("123");

    EXPECT_FALSE(receipt_in(answer).unconfirmed);
    EXPECT_EQ(ring.held_by('3', "k"), RunRing::Keys{write.is_delete() ? "tombstone" : RunRing::kImported});
  }
}

TEST(RestoredKeys, WaitOnlyASecondForAnOwnerThatTheyCanDoWithout) {
  for (const ClientPut& write : each_write_of_a_restore()) {
    RunRing ring({.name = "b", .r = 1, .w = 2});
    const RunRing::Answer answer = ring.begin('1', write, std::chrono::seconds(10));

    ring.flow("12", std::chrono::milliseconds(1100));

    EXPECT_FALSE(receipt_in(answer).unconfirmed) << write.traits().name;
  }
}

// With a w of 1, any owner may be the only one that holds an acknowledged write.
TEST(RestoredKeys, WaitForTheOwnersThatMayHoldAnAcknowledgedWrite) {
  for (const ClientPut& write : each_write_of_a_restore()) {
    RunRing ring({.name = "b", .r = 1, .w = 1});
    const RunRing::Answer answer = ring.begin('1', write, std::chrono::seconds(10));
    ring.flow("12", std::chrono::milliseconds(1100));
    EXPECT_FALSE(answer->has_value()) << write.traits().name;

    ring.flow("123");

    EXPECT_FALSE(receipt_in(answer).unconfirmed) << write.traits().name;
  }
}

TEST(RestoredKeys, AreWrittenButUnconfirmedIfTooFewOwnersAnswer) {
  for (const ClientPut& write : each_write_of_a_restore()) {
    for (const bool is_known_to_be_down : {true, false}) {
      RunRing ring({.name = "b", .r = 1, .w = 1});
      if (is_known_to_be_down) ring.isolate('3');
      const RunRing::Answer answer = ring.begin('4', write, std::chrono::seconds(1));

      ring.flow("124", std::chrono::milliseconds(700));

      EXPECT_TRUE(receipt_in(answer).unconfirmed) << write.traits().name;
      EXPECT_TRUE(ring.holds_record('2')) << write.traits().name;
    }
  }
}

TEST(RestoredKeys, AreNotConfirmedByRepeatingTheirOperation) {
  for (ClientPut write : each_write_of_a_restore()) {
    RunRing ring({.name = "b", .r = 1, .w = 1});
    ring.isolate('3');
    write.operation = {1, 1};
    ASSERT_EQ(ring.write('1', write), Status());

    EXPECT_EQ(ring.write('1', write).code(), StatusCode::kUnknownOutcome) << write.traits().name;
  }
}

}  // namespace
}  // namespace ringkv::simulation
