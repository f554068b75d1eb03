#include <gtest/gtest.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "ringkv/atomic.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

class Transact : public testing::Test {
 protected:
  using Replies = std::vector<ClientReply>;

  static ClientReply read(uint64_t revision) {
    return {.body = GetResult{.values = {"v"}, .revision = revision}};
  }
  static ClientReply false_at(size_t index, StatusReason reason = StatusReason::kNone) {
    return {.status = condition_failed("false", 9).with_index(index).with_reason(reason)};
  }

  const OperationName operation_{OperationId{5, 6}, Boot{7}};
  const ClientReply ok_{.body = PutReceipt()};
  const ClientReply unknown_{.status = unknown_outcome("timed out").with_operation_id(to_text(operation_))};

  int runs_ = 0;
  const std::function<Status(Transaction&)> write_and_read_ = [this](Transaction& tx) {
    ++runs_;
    tx.put("written", "x", {.bucket = "other", .if_revision = 0});
    return tx.get("read").status();
  };
};

TEST_F(Transact, SendsTheRevisionsOfItsLastRunAsConditions) {
  ScriptedStore store(Replies{read(3), false_at(0), read(9), ok_});

  EXPECT_EQ(store.transact(write_and_read_, {.bucket = "b"}), Status());

  const auto expected = atomic_put({AtomicEntry::check("read", {.if_revision = 9}),
                                    AtomicEntry::put("written", "x", {.bucket = "other", .if_revision = 0})},
                                   "b");
  EXPECT_EQ(payload_of(store.request<ClientPut>(3).change), payload_of(expected->change));
}

TEST_F(Transact, RepeatsAnUnknownWriteWithItsId) {
  ScriptedStore store(Replies{read(3), unknown_, ok_});

  EXPECT_EQ(store.transact(write_and_read_), Status());

  EXPECT_EQ(runs_, 1);
  EXPECT_EQ(store.request<ClientPut>(2).operation, operation_.operation);
}

TEST_F(Transact, NeverRunsAgainAfterAnUnknownOutcome) {
  ScriptedStore store(Replies{read(3), unknown_, false_at(0)});

  const Status status = store.transact(write_and_read_);

  EXPECT_EQ(status.code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(status.operation_id(), to_text(operation_));
  EXPECT_EQ(runs_, 1);
}

TEST_F(Transact, ReportsAFalseBoundOrOwnConditionOnlyIfTheReadsHold) {
  for (const ClientReply& failure : {false_at(0, StatusReason::kOutOfBounds), false_at(1)}) {
    ScriptedStore store(Replies{read(3), failure, false_at(0), read(9), failure, ok_});

    const Status status = store.transact(write_and_read_);

    EXPECT_EQ(status.index(), failure.status.index());
    EXPECT_EQ(status.reason(), failure.status.reason());
    EXPECT_EQ(store.asked.size(), 6U);
  }
}

TEST_F(Transact, PassesAnExceptionOnOnlyIfTheReadsHold) {
  ScriptedStore store(Replies{read(3), false_at(0), read(9), ok_});
  const auto throwing = [this](Transaction& tx) -> Status {
    throw std::runtime_error(write_and_read_(tx).to_string());
  };

  EXPECT_THROW((void)store.transact(throwing), std::runtime_error);

  EXPECT_EQ(runs_, 2);
  EXPECT_TRUE(only_reads(atomic_entries(store.request<ClientPut>(3))));
}

TEST_F(Transact, ReportsNeitherTheFailureNorAnUnknownOutcomeIfTheCheckIsLost) {
  ScriptedStore store(Replies{read(3), unknown_});

  const Status status = store.transact([](Transaction& tx) { return not_found(tx.get("k")->values.at(0)); });

  EXPECT_EQ(status.code(), StatusCode::kUnavailable);
}

TEST_F(Transact, SendsNothingAfterAMistake) {
  ScriptedStore store(Replies{ok_});
  const auto mistaken = [](Transaction& tx) {
    tx.remove("k", {.ttl = std::chrono::seconds(1)});
    tx.put("k", "v");
    return Status();
  };

  EXPECT_EQ(store.transact(mistaken).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.transact(nullptr).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(store.transact(write_and_read_, {.timeout = {}}).code(), StatusCode::kInvalidArgument);
  EXPECT_TRUE(store.asked.empty());
}

}  // namespace
}  // namespace ringkv
