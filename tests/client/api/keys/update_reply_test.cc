#include "client/api/keys/update_reply.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "ringkv/json.h"
#include "tests/client/support/recording_store.h"

namespace ringkv {
namespace {

ClientReply acknowledged_update(std::vector<OperationResult> results) {
  ClientReply reply;
  reply.body = PutReceipt{.epoch = 9, .operation_id = "1.2@3"};
  reply.outcome = encode_outcome({.results = std::move(results), .written = true});
  return reply;
}

TEST(UpdateReply, DamagedResultsMakeTheOutcomeUnknown) {
  ClientReply damaged = acknowledged_update({});
  damaged.outcome = "\xff";
  const Status status = update_result_from(damaged, 1).status();
  EXPECT_EQ(status.code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(status.operation_id(), "1.2@3");
}

// The caller has repeated the operation id of another update, so this one was not applied.
TEST(UpdateReply, TheResultsOfAnotherUpdateAreRefused) {
  const Status status = update_result_from(acknowledged_update({{.number = 1}, {.number = 2}}), 1).status();
  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(status.message(), "operation id 1.2@3 belongs to another update");
}

// It returns only a number, so a skipped operation would look like a counter of 0.
TEST(UpdateReply, AnIncrementNeverKeepsGoing) {
  RecordingStore store;
  store.reply = acknowledged_update({{.number = 12}});

  EXPECT_EQ(*store.increment("k", 5, {.keep_going = true}), 12);

  const Result<Update> sent = decode_update(payload_of(store.last<ClientPut>().change));
  EXPECT_EQ(sent->operations, std::vector{Operation::increment(5)});
  EXPECT_FALSE(sent->keep_going);
}

TEST(UpdateReply, ItsJsonHasFaultsAndValuesOnlyIfThereAreAny) {
  UpdateResult result{.results = {{.number = std::numeric_limits<int64_t>::max()}}, .written = true};
  EXPECT_TRUE(to_json(result).starts_with(R"({"results":["9223372036854775807"],"written":true,"epoch":0,)"));

  result.results = {{.fault = OperationFault::kOverflow},
                    {.number = 1, .value = Value{.bytes = "a"}},
                    {.number = 1, .value = Value{.type = ValueType::kSet, .entries = {{"a"}}}}};
  EXPECT_TRUE(to_json(result).starts_with(
      R"({"results":["0","1","1"],"written":true,"faults":["the result would not fit into 64 bits",null,null],)"
      R"("values":[null,{"value_b64":"YQ=="},{"type":"set","members_b64":["YQ=="]}],"epoch":0,)"))
      << to_json(result);
}

}  // namespace
}  // namespace ringkv
