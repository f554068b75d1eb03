// Each port stops a connection's costly requests when their slice is used up, and serves the rest later.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/environment/listeners.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/http/http_door.h"
#include "ports/native/client_door.h"
#include "ports/redis/resp_door.h"
#include "tests/base/support/fake_transport.h"
#include "tests/base/support/fake_turns.h"

namespace ringkv {
namespace {

// The node answers each get at once. A write waits for the test.
class CostlyPipelines : public testing::Test, public RequestService {
 protected:
  static constexpr int kRequests = 30;

  void submit(const Caller&, ClientRequest request, Done done) override { done(serve(request)); }
  void submit_numbered(const Caller&, ClientRequest request, const Requester& requester) override {
    if (std::holds_alternative<ClientPut>(request.body)) {
      write_ = requester;
    } else {
      door_->answer(requester, serve(request));
    }
  }
  ClientReply serve(const ClientRequest& request) {
    ++served_;
    turns_.work();
    const auto* get = std::get_if<ClientGet>(&request.body);
    if (get == nullptr || !get->joined) return {.body = GetResult()};
    return {.body =
                ExistsAnswer{.read = std::make_shared<const UpdateOutcome>(UpdateOutcome{.results = {{}}})}};
  }

  void send(RequestDoor& door, std::string bytes) {
    door_ = &door;
    id_ = transport_.connect("", {});
    door.on_accepted(id_, {}, {.address = "127.0.0.1:1"});
    input_ = std::move(bytes);
    offer_input();
  }
  void offer_input() {
    transport_.yielded.erase(id_);
    if (!input_.empty()) input_.erase(0, door_->on_bytes(id_, input_));
    EXPECT_EQ(transport_.yielded.contains(id_), !input_.empty());
  }
  void expect_three_a_turn() {
    while (served_ < kRequests) {
      const int before = served_;
      offer_input();  // The transport does that whenever output has left.
      ASSERT_EQ(served_, before);
      ASSERT_TRUE(turns_.resume());
      if (transport_.resumed.erase(id_) > 0) offer_input();
      ASSERT_GT(served_, before);
      ASSERT_LE(served_, before + 3);
    }
    EXPECT_EQ(input_, "");
  }
  static std::string repeated(std::string_view text) {
    std::string all;
    for (int i = 0; i < kRequests; ++i) all += text;
    return all;
  }

  FakeClock clock_;
  FakeTurns turns_;
  FakeTransport transport_;
  SeededRandom random_{1};
  NoLog log_;
  DoorBudget budget_{transport_, log_};
  const DoorSurroundings node_{.transport = transport_,
                               .clock = clock_,
                               .random = random_,
                               .log = log_,
                               .service = *this,
                               .budget = budget_,
                               .turns = turns_};
  RequestDoor* door_ = nullptr;
  ConnectionId id_ = 0;
  std::string input_;
  std::optional<Requester> write_;
  int served_ = 0;
};

TEST_F(CostlyPipelines, OfRedisCommands) {
  RespDoor door(node_, {});
  send(door, repeated("GET k\r\n"));

  EXPECT_EQ(served_, 3);
  expect_three_a_turn();
  EXPECT_EQ(transport_.sent(id_), repeated("$-1\r\n"));
}

TEST_F(CostlyPipelines, OfRedisCommandsThatHaveWaitedForAWrite) {
  RespDoor door(node_, {});
  send(door, "INCR k\r\n" + repeated("GET k\r\n"));

  door.answer(*write_, {.outcome = encode_outcome({.results = {{.number = 1}}})});

  EXPECT_EQ(served_, 3);
  expect_three_a_turn();
  EXPECT_EQ(transport_.sent(id_), ":1\r\n" + repeated("$-1\r\n"));
}

TEST_F(CostlyPipelines, OfTheKeysOfOneRedisCommand) {
  RespDoor door(node_, {});
  std::string command = "MGET";
  for (int i = 0; i < kRequests; ++i) command += cat(" k", i);
  send(door, command + "\r\n");

  EXPECT_EQ(served_, 3);
  expect_three_a_turn();
  EXPECT_EQ(transport_.sent(id_), "*30\r\n" + repeated("$-1\r\n"));
}

TEST_F(CostlyPipelines, OfRedisCommandsAreNoSlowUpload) {
  RespDoor door(node_, {});
  send(door, repeated(repeated(repeated("GET k\r\n"))));

  for (int second = 0; second < 30; ++second) {
    clock_.advance(std::chrono::seconds(1));
    door.on_tick({clock_.now()});
    turns_.resume();
    offer_input();
  }

  EXPECT_TRUE(door.owns(id_));
}

TEST_F(CostlyPipelines, OfTheNativePort) {
  ClientDoor door(node_, [] { return Welcome(); });
  WireCodec codec;
  std::string bytes;
  codec.encode(Hello(), bytes);
  for (uint64_t request = 1; request <= kRequests; ++request)
    ASSERT_EQ(codec.encode({ClientGet{.key = "k"}, std::chrono::seconds(1)}, request, 0, bytes), Status());
  send(door, bytes);

  EXPECT_EQ(served_, 3);
  expect_three_a_turn();
}

TEST_F(CostlyPipelines, OfHttpRequests) {
  HttpDoor door(node_, {});
  send(door, repeated("GET /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n"));

  EXPECT_EQ(served_, 3);
  expect_three_a_turn();
}

TEST_F(CostlyPipelines, OfOneHttpBatch) {
  HttpDoor door(node_, {});
  std::string operations = repeated(R"({"op":"get","key":"k"},)");
  operations.pop_back();
  const std::string body = cat(R"({"ops":[)", operations, "]}");
  send(door, cat("POST /v1/batch HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n",
                 "Content-Length: ", body.size(), "\r\n\r\n", body));

  EXPECT_EQ(served_, 3);
  EXPECT_EQ(transport_.sent(id_), "");
  expect_three_a_turn();
  EXPECT_TRUE(transport_.sent(id_).starts_with("HTTP/1.1 200"));
}

}  // namespace
}  // namespace ringkv
