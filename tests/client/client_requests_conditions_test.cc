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

TEST_F(ClientTranscript, ANodeOfAnOlderReleaseIsSentNoConditionalWrite) {
  pool->connect([](const Status&) {});
  pool->on_connected(connection(), {});
  transport.output(connection()).clear();
  std::string bytes;
  codec.encode(
      Welcome{.cluster = kCluster, .node = {1}, .name = "n", .boot = kBoot, .takes_conditions = false}, 1,
      bytes);
  receive(bytes);
  ClientPut repeated = put_if_absent();
  repeated.operation = {5, 6};
  repeated.first_tried = kOtherBoot;

  const size_t first_try = submit(put_if_absent());
  const size_t repetition = submit(repeated);
  submit_put();

  EXPECT_EQ(code(first_try), StatusCode::kInvalidArgument);
  EXPECT_NE(message(first_try).find("n1:1 runs a release before 0.3.0"), std::string::npos);
  EXPECT_EQ(code(repetition), StatusCode::kUnknownOutcome);
  EXPECT_FALSE(sent_one().put().if_revision.has_value());
}

}  // namespace
}  // namespace ringkv
