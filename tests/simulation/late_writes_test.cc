// A write whose client has given up must not be stamped later, when it would overwrite the client's next one.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/hang_up_watch.h"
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

  double dropped() { return first_.figures().at("admission.abandoned"); }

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

TEST_F(LateWrites, OfAClientThatHasHungUpAreDropped) {
  RespCaller direct(ring_, owners_[0]);
  HttpCaller over_http(ring_);
  first_.freeze(Seconds(4));
  direct.send({"SET k direct", "APPEND k !"});
  over_http.send(owners_[0], "PUT /v1/kv/k", "", "over HTTP");
  ring_.pass(Seconds(1));
  direct.hang_up();
  over_http.hang_up();

  const std::string acknowledged = set_until_acknowledged();
  ring_.settle();

  EXPECT_EQ(stored(), acknowledged);
  EXPECT_EQ(dropped(), 3);
}

TEST_F(LateWrites, OfAClientThatHasHungUpAreDroppedIfTheyWereHeldBack) {
  RespCaller impatient(ring_, owners_[2]);
  RespCaller first(ring_, owners_[2], "first");
  first_.freeze(Seconds(30));
  first.send({"SET k unanswered"});
  ring_.pass(std::chrono::milliseconds(100));
  impatient.send({"SET k abandoned"});
  ring_.pass(std::chrono::milliseconds(500));
  impatient.hang_up();

  ring_.settle();

  EXPECT_EQ(other_.call({"GET k"}), Lines{"first"});
}

TEST_F(LateWrites, OfAClientThatHasHungUpAtOnceAreDroppedBehindASlowWrite) {
  RespCaller impatient(ring_, owners_[2]);
  first_.freeze(Seconds(1));
  impatient.send({"SET k begun"});
  ring_.pass(std::chrono::milliseconds(20));
  impatient.send({"SET k abandoned"});
  ring_.pass(std::chrono::milliseconds(80));
  impatient.hang_up();

  ring_.settle();

  EXPECT_EQ(stored(), "begun");
}

TEST_F(LateWrites, OfAClientThatHasHungUpLeaveTheQueueForAdmission) {
  // One of these values is all that the pace allows in ten seconds.
  for (const uint32_t owner : owners_)
    ring_.node(owner).set_load({.backlog_percent = 50, .memtable_bytes = 32'000});
  ring_.pass(Seconds(5));
  RespCaller direct(ring_, owners_[0]);
  RespCaller at_once(ring_, owners_[0], "at-once");
  ASSERT_EQ(direct.call({cat("SET large ", std::string(10'000, 'v'))}), Lines{"+OK"});
  direct.send({"SET k queued", "SET k behind"});
  ring_.pass(Seconds(1));
  ASSERT_EQ(first_.figures().at("admission.waiting"), 1);

  direct.hang_up();
  at_once.send({"SET k at-once", "SET k behind"});
  at_once.hang_up();
  ring_.pass(Seconds(1));

  EXPECT_EQ(first_.figures().at("admission.waiting"), 0);
  EXPECT_EQ(dropped(), 4);
  ring_.settle();
  EXPECT_EQ(stored(), "first");
}

TEST_F(LateWrites, AreNotMistakenForThePipelineOfAClientThatClosesAtOnce) {
  for (const uint32_t owner : owners_) ring_.node(owner).set_record_cost(std::chrono::milliseconds(10));
  RespCaller direct(ring_, owners_[0]);
  // Each script has a stamp of its own, so the pipeline takes long.
  direct.send(Lines(100, "EVAL \"return redis.call('APPEND', KEYS[1], '!')\" 1 k"));
  direct.hang_up();

  ring_.pass(2 * HangUpWatch::kPatience);
  ASSERT_EQ(first_.figures().at("resp.connections"), 1) << "it has ended too soon";
  ring_.settle();

  EXPECT_EQ(stored(), cat("first", std::string(100, '!')));
}

TEST_F(LateWrites, ThatWereDroppedAreAppliedOnceIfTheirClientRepeatsThem) {
  const std::string increment = encode_update({ringkv::Operation::increment(1)}, /*keep_going=*/false);
  ASSERT_EQ(ring_.ask_at(owners_[0], ClientGet{.key = "k"}).status, Status());
  std::optional<Status> outcome;
  // The client gives its connection up, and repeats the write on a new one.
  first_.freeze(Seconds(8));
  ring_.client(owners_[0])
      .submit({ClientPut{.key = "n", .change = EncodedUpdate{increment}}, Seconds(40)},
              [&](const ClientReply& reply) { outcome = reply.status; });
  ring_.client(owners_[0]).end_turn();
  ASSERT_TRUE(ring_.pass_until([&] { return outcome.has_value(); }));
  ring_.settle();

  EXPECT_EQ(dropped(), 1);
  EXPECT_EQ(*outcome, Status());
  EXPECT_EQ(other_.call({"GET n"}), Lines{"1"});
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
