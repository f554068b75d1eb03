// What a client does with a write that has a condition.
#include "tests/client/support/client_ring_transcript.h"

namespace ringkv {
namespace {

ClientPut put_if_absent(const std::string& key = "k") {
  return {.key = key, .change = PutValue{"v"}, .if_revision = 0};
}

TEST_F(ClientRingTranscript, AFalseConditionIsFinal) {
  know_all();
  const size_t put = submit(put_if_absent(key_of(2)));

  answer_from(2, sent_one_to(2).number, condition_failed("it exists", 9));

  EXPECT_EQ(code(put), StatusCode::kConditionFailed);
  EXPECT_EQ(replies[put].value_or(ClientReply()).status.revision(), 9U);
  pass(milliseconds(100));
  EXPECT_TRUE(sent_to(3).empty());
}

TEST_F(ClientRingTranscript, AnOwnerThatCannotProposeIsPassedOverAndTheConditionStays) {
  know_all();
  const size_t put = submit(put_if_absent(key_of(2)));

  answer_from(2, sent_one_to(2).number, unavailable("cut off").with_reason(StatusReason::kCannotPropose));
  pass(milliseconds(60));

  const Sent second = sent_one_to(3);
  EXPECT_EQ(second.put().if_revision, 0U);
  answer_from(3, second.number, {}, PutReceipt{});
  EXPECT_EQ(code(put), StatusCode::kOk);
}

// The first try itself may be what makes the condition false.
TEST_F(ClientTranscript, AFalseConditionAtAnotherBootLeavesTheOutcomeUnknown) {
  pool->connect([](const Status&) {});
  welcome();
  const size_t put = submit(put_if_absent());
  (void)sent_one();
  break_connection();
  pass(milliseconds(60));
  welcome(kOtherBoot);

  answer(sent_one().number, condition_failed("it exists", 9), {}, kOtherBoot);

  EXPECT_EQ(code(put), StatusCode::kUnknownOutcome);
}

// The key may be deleted before another repetition arrives, which would then be applied.
TEST_F(ClientTranscript, AFalseConditionDoesNotSettleAnOperationThatTheCallerRepeats) {
  pool->connect([](const Status&) {});
  welcome();
  ClientPut repeated = put_if_absent();
  repeated.operation = {5, 6};
  repeated.first_tried = kBoot;
  const size_t put = submit(repeated);

  answer(sent_one().number, condition_failed("it exists", 9));

  EXPECT_EQ(code(put), StatusCode::kUnknownOutcome);
}

}  // namespace
}  // namespace ringkv
