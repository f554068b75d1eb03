// What depends on time or on how the bytes arrive. tests/http has the routes, on real processes.
#include "ports/http/http_door.h"

#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

using std::chrono::seconds;

class HttpDoorTest : public testing::Test, public RequestService {
 protected:
  static constexpr std::string_view kGet = "GET /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n";
  static constexpr std::string_view kWatch =
      "GET /v1/watch/k?after=0&wait=10m HTTP/1.1\r\nHost: localhost\r\n\r\n";

  static std::string put_header(size_t bytes) {
    return cat("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: ", bytes, "\r\n\r\n");
  }

  void submit(const Caller&, ClientRequest request, Done done) override {
    asked_.emplace_back(std::move(request), std::move(done));
  }
  void submit_numbered(const Caller&, ClientRequest, const Requester&) override { FAIL(); }
  void end_waits_of(ConnectionId connection, const Status& why) override {
    if (!asked_.empty() && asked_.front().first.wait_name.connection == connection) answer({.status = why});
  }

  ConnectionId accept() {
    const ConnectionId id = transport_.connect("", {});
    door_.on_accepted(id, kHttpListener.id, {.address = "127.0.0.1:1"});
    return id;
  }

  // Like the real transport, it offers the unused bytes again.
  void send(ConnectionId id, std::string_view bytes) {
    std::string& input = inputs_[id].append(bytes);
    input.erase(0, door_.on_bytes(id, input));
  }

  void answer(const ClientReply& reply) {
    const Done done = std::move(asked_.front().second);
    asked_.pop_front();
    done(reply);
  }

  void pass(seconds time) {
    for (seconds passed{0}; passed < time; ++passed) {
      clock_.advance(seconds(1));
      door_.on_tick({clock_.now()});
    }
  }

  std::string status_of(ConnectionId id) const { return transport_.sent(id).substr(0, 12); }

  FakeClock clock_;
  FakeTransport transport_;
  SeededRandom random_{1};
  NoLog log_;
  DoorBudget budget_{transport_, log_};
  HttpDoor door_{{transport_, clock_, random_, log_, *this, budget_}, {}};
  std::map<ConnectionId, std::string> inputs_;
  std::deque<std::pair<ClientRequest, Done>> asked_;
};

TEST_F(HttpDoorTest, ReadsAChunkedRequestThatArrivesByteByByte) {
  const ConnectionId id = accept();
  const std::string request =
      "\r\nPUT /v1/kv/a%2Fb+c HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
      "3\r\nabc\r\n2;x=y\r\nde\r\n0\r\nRingkv-Context: none\r\n\r\n";
  for (const char byte : request) send(id, {&byte, 1});

  ASSERT_EQ(asked_.size(), 1U) << transport_.sent(id);
  const auto& put = std::get<ClientPut>(asked_.front().first.body);
  EXPECT_EQ(put.key, "a/b+c");
  EXPECT_EQ(payload_of(put.change), "abcde");
  EXPECT_FALSE(put.context) << "a trailer is not a header";
  EXPECT_TRUE(put.read_first);
}

TEST_F(HttpDoorTest, BeginsAPipelinedRequestOnlyAfterTheResponseBeforeIt) {
  const ConnectionId id = accept();
  send(id, put_header(1) + "v" + std::string(kGet));
  ASSERT_EQ(asked_.size(), 1U);

  answer({.body = PutReceipt{}});
  send(id, "");

  ASSERT_EQ(asked_.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<ClientGet>(asked_.front().first.body));
}

TEST_F(HttpDoorTest, AHeaderHasTenSecondsHoweverItTrickles) {
  const ConnectionId id = accept();
  send(id, "GET /v1/kv/k HTTP/1.1\r\nX: ");
  for (int second = 1; second < 10; ++second) {
    pass(seconds(1));
    send(id, "x");
  }
  EXPECT_TRUE(door_.owns(id));

  pass(seconds(1));

  EXPECT_EQ(status_of(id), "HTTP/1.1 408");
  EXPECT_FALSE(door_.owns(id));
}

TEST_F(HttpDoorTest, AnIdleConnectionEndsAfterAMinuteButOneThatWaitsForItsResponseDoesNot) {
  const ConnectionId idle = accept(), waiting = accept();
  send(waiting, kGet);
  pass(seconds(59));
  EXPECT_TRUE(door_.owns(idle));

  pass(seconds(1));

  EXPECT_FALSE(door_.owns(idle));
  EXPECT_EQ(transport_.sent(idle), "");
  EXPECT_TRUE(door_.owns(waiting));
}

TEST_F(HttpDoorTest, ABodyMustKeepUpItsRate) {
  const ConnectionId steady = accept(), slow = accept();
  for (const ConnectionId id : {steady, slow}) send(id, put_header(size_t{1} << 20));
  for (int second = 0; second < 30; ++second) {
    send(steady, std::string(ProgressWatch::kBytesPerSecondMin, 'v'));
    if (door_.owns(slow)) send(slow, std::string(ProgressWatch::kBytesPerSecondMin - 1, 'v'));
    pass(seconds(1));
  }

  EXPECT_TRUE(door_.owns(steady));
  EXPECT_EQ(status_of(slow), "HTTP/1.1 408");
  EXPECT_EQ(budget_.upload_bytes(), 30 * ProgressWatch::kBytesPerSecondMin);
}

TEST_F(HttpDoorTest, TheTimeInWhichTheNodeStoodStillIsNotTheClients) {
  const ConnectionId id = accept();
  send(id, "GET /v1/kv/k HTTP/1.1\r\n");
  pass(seconds(1));
  clock_.advance(seconds(30));
  door_.on_tick({.now = clock_.now(), .stalled = seconds(30)});
  pass(seconds(1));

  send(id, "Host: localhost\r\n\r\n");

  EXPECT_EQ(asked_.size(), 1U);
}

TEST_F(HttpDoorTest, ABodyIsRefusedWhenOtherDoorsHaveUsedUpTheBudget) {
  ASSERT_TRUE(budget_.reserve_upload(DoorBudget::kAllUploadBytesMax));
  const ConnectionId small = accept(), large = accept();

  send(small, put_header(100) + std::string(100, 'v'));
  send(large, put_header(100'000) + std::string(50'000, 'v'));

  EXPECT_EQ(asked_.size(), 1U);
  EXPECT_EQ(status_of(large), "HTTP/1.1 429");
  EXPECT_EQ(budget_.upload_bytes(), DoorBudget::kAllUploadBytesMax);
}

TEST_F(HttpDoorTest, AClientThatHangsUpLeavesNothingBehind) {
  const ConnectionId id = accept();
  send(id, put_header(100'000) + std::string(100'000, 'v') + put_header(100'000) + std::string(50'000, 'v'));
  EXPECT_GT(budget_.upload_bytes(), 150'000U);

  door_.on_closed(id, unavailable("reset"));
  answer({.body = PutReceipt{}});

  EXPECT_EQ(budget_.upload_bytes(), 0U);
  EXPECT_EQ(status_of(id), "HTTP/1.1 200") << "the client may have closed only its side";
  EXPECT_FALSE(door_.owns(id));
}

TEST_F(HttpDoorTest, TheLastResponseMayTakeLongWhileTheClientReadsIt) {
  const ConnectionId id = accept();
  send(id, "GET /v1/kv/k HTTP/1.0\r\n\r\n");
  transport_.unsent = size_t{1} << 20;
  answer({.body = GetResult{.values = {std::string(transport_.unsent, 'v')}}});
  for (int second = 0; second < 100; ++second) {
    transport_.unsent -= 1000;
    pass(seconds(1));
  }
  EXPECT_TRUE(door_.owns(id));

  transport_.unsent = 0;
  pass(seconds(1));

  EXPECT_FALSE(door_.owns(id));
}

TEST_F(HttpDoorTest, AWaitOutlastsTheIdleTimeout) {
  const ConnectionId id = accept();
  send(id, kWatch);

  pass(seconds(600));
  answer({.body = WatchResult{}});
  pass(seconds(59));

  EXPECT_EQ(status_of(id), "HTTP/1.1 200");
  EXPECT_TRUE(door_.owns(id));
}

TEST_F(HttpDoorTest, AWaitEndsWithItsConnection) {
  const ConnectionId id = accept();
  send(id, kWatch);
  ASSERT_EQ(asked_.size(), 1U);

  door_.on_closed(id, unavailable("reset"));

  EXPECT_TRUE(asked_.empty());
  EXPECT_EQ(transport_.sent(id), "");
}

}  // namespace
}  // namespace ringkv
