// A put or delete with a context never hides an update that the context has not seen.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/support/owners_of_key.h"

namespace ringkv::simulation {
namespace {

using namespace std::chrono_literals;

class StaleContexts : public OwnersOfKey {
 protected:
  using Change = ringkv::Operation;

  ClientPut write_over(const GetResult& seen, WriteChange change) const {
    return {.key = key_, .change = std::move(change), .context = seen.context.bytes()};
  }
  GetResult get_after(const Change& change) {
    EXPECT_EQ(ask(1, update(change)).status, Status());
    return get_at(1);
  }
};

TEST_F(StaleContexts, AreRefusedAfterEachKindOfUpdate) {
  Change keeping_ttl = Change::set("new");
  keeping_ttl.expiry.kind = Expiry::Kind::kKeep;
  const std::vector<std::pair<Change, Change>> cases = {
      {Change::set("5"), Change::append("x")},
      {Change::set("5"), Change::increment()},
      {Change::increment(), Change::increment()},
      {Change::set("5"), keeping_ttl},
      {Change::hash_set("a", "1"), Change::hash_set("b", "2")},
      {Change::set_add("a"), Change::set_add("b")}};
  for (size_t number = 0; number < cases.size(); ++number) {
    use_key(cat("case", number));
    const GetResult stale = get_after(cases[number].first);
    const GetResult fresh = get_after(cases[number].second);

    for (const uint32_t node : owners_) {
      EXPECT_EQ(ask(node, write_over(stale, PutValue{"50"})).status.code(), StatusCode::kConditionFailed);
      EXPECT_EQ(ask(node, write_over(stale, Delete())).status.code(), StatusCode::kConditionFailed);
      EXPECT_EQ(ask(node, write_over({}, PutValue{"50"})).status.code(), StatusCode::kConditionFailed);
    }
    EXPECT_EQ(get_at(1).values, fresh.values) << "case " << number;

    EXPECT_EQ(ask(1, write_over(fresh, PutValue{"50"})).status, Status());
    EXPECT_EQ(get_at(1).values, Values{"50"}) << "case " << number;
  }
}

TEST_F(StaleContexts, LeaveAPlainValueAsASibling) {
  const GetResult stale = get_after(Change::set("5"));
  get_after(Change::set("6"));

  EXPECT_EQ(ask(1, write_over(stale, PutValue{"50"})).status, Status());

  EXPECT_EQ(get_at(1).values.size(), 2U);
}

TEST_F(StaleContexts, AreNotRefusedForAnUpdateThatHasExpired) {
  const GetResult stale = get_after(Change::set_add("a"));
  get_after(Change::set_add("b"));
  get_after(Change::expire(1s));
  ring_.pass(2s);

  EXPECT_EQ(ask(1, write_over(stale, PutValue{"50"})).status, Status());

  EXPECT_EQ(get_at(1).values, Values{"50"});
}

TEST_F(StaleContexts, AreRefusedByAnOwnerThatHasMissedTheUpdate) {
  const GetResult stale = get_after(Change::set("5"));
  SimulatedNode& first = ring_.node(owners_[0]);
  first.kill();
  ring_.pass(5s);
  ASSERT_EQ(ask(owners_[1], update(Change::increment())).status, Status());
  hold([](const SimulatedNetwork::Way&, FrameType type) {
    return type == FrameType::kReplicaPut || type == FrameType::kRoundCompare;
  });
  first.start();
  ASSERT_TRUE(ring_.pass_until([&first] { return first.serving(); }));

  const Answer put = send(owners_[0], write_over(stale, PutValue{"50"}));
  ring_.pass(1s);
  release();

  EXPECT_EQ(await(put).status.code(), StatusCode::kConditionFailed);
  EXPECT_EQ(get_at(1).values, Values{"6"});
}

TEST_F(StaleContexts, AreCheckedAfterALongWaitForASilentOwner) {
  const GetResult stale = get_after(Change::set("5"));
  hold([second = cat("n", owners_[1])](const SimulatedNetwork::Way& way, FrameType type) {
    return way.to == second && (type == FrameType::kReplicaPut || type == FrameType::kRoundDigests);
  });
  ASSERT_EQ(ask(owners_[0], update(Change::increment())).status, Status());
  ring_.node(owners_[0]).kill();
  ring_.pass(100ms);
  hold([](const SimulatedNetwork::Way&, FrameType type) {
    return type == FrameType::kPermitGiven || type == FrameType::kRoundDigests ||
           type == FrameType::kReplicaPut;
  });
  ring_.node(owners_[1]).freeze(1100ms);  // It must then reset its permits.
  ring_.pass(1150ms);

  std::optional<Status> answer;
  ring_.node(owners_[1])
      .submit(
          write_over(stale, PutValue{"50"}), "puts",
          [&answer](const ClientReply& reply) { answer = reply.status; }, 600ms);
  ring_.pass(700ms);

  EXPECT_EQ(answer.value_or(Status()).code(), StatusCode::kConditionFailed);
}

}  // namespace
}  // namespace ringkv::simulation
