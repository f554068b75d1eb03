// A write whose client has given up must not be stamped later, when it would overwrite the client's next one.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/http_caller.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class LateWrites : public testing::Test {
 protected:
  using Lines = RespCaller::Lines;
  using Seconds = std::chrono::seconds;

  LateWrites() { EXPECT_EQ(other_.call({"SET k first"}), Lines{"+OK"}); }

  // Sets new values through the second owner until one is acknowledged, and returns that one.
  std::string set_until_acknowledged() {
    while (true) {
      std::string value = cat("v", ++last_value_);
      const std::string reply = other_.call({cat("SET k ", value)}).at(0);
      if (reply == "+OK") return value;
      EXPECT_EQ(reply.find("operation id"), std::string::npos) << reply;
    }
  }
  std::string stored() {
    const ClientReply reply = ring_.ask_at(owners_[2], ClientGet{.key = "k", .r = 3});
    EXPECT_EQ(reply.status, Status());
    std::string values;
    if (const auto* got = std::get_if<GetResult>(&reply.body)) {
      for (const std::string& value : got->values) values += cat(values.empty() ? "" : " and ", value);
    }
    return values;
  }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "k");
  SimulatedNode& first_ = ring_.node(owners_[0]);
  RespCaller other_{ring_, owners_[1]};
  int last_value_ = 0;
};

TEST_F(LateWrites, AreNotStampedByAnOwnerThatWasPausedBeyondTheirTimeout) {
  RespCaller direct(ring_, owners_[0]);
  ASSERT_EQ(ring_.ask_at(owners_[0], ClientGet{.key = "k"}).status, Status());
  first_.freeze(Seconds(30));
  direct.send({"SET k direct", "DEL k"});

  EXPECT_EQ(ring_.ask_at(owners_[0], ClientPut{.key = "k", .change = PutValue{"native"}}).status.code(),
            StatusCode::kUnknownOutcome);
  const std::string acknowledged = set_until_acknowledged();
  for (const std::string& reply : direct.replies()) EXPECT_TRUE(reply.starts_with("-UNAVAILABLE ")) << reply;
  ring_.settle();

  EXPECT_EQ(stored(), acknowledged);
}

TEST_F(LateWrites, DoNotOverwriteTheNextWriteWhateverTheLengthOfThePause) {
  for (int sent_after = 0; sent_after <= 5; ++sent_after) {
    for (const int resumed_after : {1, 3, 4, 6, 12}) {
      first_.freeze(Seconds(sent_after + resumed_after));
      ring_.pass(Seconds(sent_after));

      const std::string acknowledged = set_until_acknowledged();
      ring_.settle();

      ASSERT_EQ(stored(), acknowledged)
          << "sent after " << sent_after << " s, resumed " << resumed_after << " s later";
    }
  }
}

TEST_F(LateWrites, OverHttpAreRefusedButATimelyOneIsStamped) {
  HttpCaller caller(ring_);
  first_.freeze(Seconds(3));
  EXPECT_EQ(caller.call(owners_[0], "PUT /v1/kv/k?timeout=2s", "", "late").status(), 503);
  ring_.settle();
  EXPECT_EQ(stored(), "first");

  first_.freeze(Seconds(3));
  EXPECT_EQ(caller.call(owners_[0], "PUT /v1/kv/k?timeout=10s", "", "timely").status(), 200);
  ring_.settle();
  EXPECT_EQ(stored(), "timely");
}

TEST_F(LateWrites, AreNotMistakenForWritesThroughANodeWithAWrongClock) {
  for (const int days : {40, -40}) {
    first_.clock().set_wrong_by(std::chrono::hours(24 * days));
    EXPECT_EQ(other_.call({"INCR n", "SET k v"}).at(1), "+OK");
    ring_.settle();
    EXPECT_EQ(other_.call({"SET k w"}), Lines{"+OK"});
  }
}

TEST(LateCopies, AreAppliedByAnOwnerThatWasPaused) {
  SmallRing ring(3, nullptr, [](SimulatedNode::Settings& settings) { settings.hint_budget_bytes = 0; });
  ring.found();
  SimulatedClient client(ring.world(), ring.network(),
                         {.name = "c", .nodes = ring.node(1).client_addresses(), .route = false, .seed = 1});
  ASSERT_EQ(ring.ask(client, ClientPut{.key = "first", .change = PutValue{"v"}}).status, Status());
  ring.pass(std::chrono::seconds(5));
  ring.node(3).freeze(std::chrono::seconds(15));

  ASSERT_EQ(ring.ask(client, ClientPut{.key = "k", .change = PutValue{"v"}}).status, Status());
  ring.pass(std::chrono::seconds(30));

  const ClientReply reply = ring.ask(client, ClientLocalGet{"n3", "", "k"});
  EXPECT_EQ(get_body<LocalRecord>(reply.body).versions.at(0).source, "put");
}

}  // namespace
}  // namespace ringkv::simulation
