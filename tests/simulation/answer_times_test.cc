// How soon a node answers when other members don't. The suites with real processes only wait for these
// answers, because their clock also measures the machine's load.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>

#include "base/text.h"
#include "tests/simulation/support/http_caller.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;

// Three nodes that hold one key. Every request goes to n1.
class AnswerTimes : public testing::Test {
 protected:
  void SetUp() override {
    ring_.found();
    ASSERT_EQ(caller_.call(1, "PUT /v1/kv/k?w=3", "", "v").status(), 200);
    client_.emplace(ring_.world(), ring_.network(),
                    SimulatedClient::Settings{
                        .name = "client", .nodes = ring_.node(1).client_addresses(), .route = false});
    ring_.pass(seconds(3));
  }

  Time now() { return ring_.world().events.now(); }

  void expect_get(StatusCode code, Duration within) {
    const Time start = now();
    const Status status = ring_.ask(*client_, ClientGet{.key = "k"}).status;
    EXPECT_EQ(status.code(), code) << status.to_string();
    EXPECT_LT(now() - start, within);
  }

  // `prepare` runs before each report, once the report that callers share has become too old.
  template <class Prepare>
  void expect_reports_without_n3(const Prepare& prepare) {
    for (const std::string report :
         {"status", "hints", "lag", "transfers", "explain/k", "stats?node=n3", "local/k?node=n3"}) {
      ring_.pass(seconds(1));
      prepare();
      const Time start = now();
      const HttpCaller::Response response = caller_.call(1, cat("GET /v1/", report), "", "");
      EXPECT_EQ(response.status(), report.ends_with("=n3") ? 503 : 200) << response.bytes;
      EXPECT_LT(now() - start, seconds(3)) << report << " waits as long as an ordinary request";
    }
  }

  SmallRing ring_{3};
  HttpCaller caller_{ring_};
  std::optional<SimulatedClient> client_;
};

TEST_F(AnswerTimes, AGetOnTheSmallSideOfACutFailsWithinASecondOnceTheOthersAreDown) {
  for (const char* other : {"n2", "n3"}) {
    ring_.network().cut({"n1", other});
    ring_.network().cut({other, "n1"});
  }
  ring_.pass(seconds(30));

  expect_get(StatusCode::kUnavailable, seconds(1));
}

TEST_F(AnswerTimes, AGetRightAfterAKillIsAnsweredWithinTwoSeconds) {
  ring_.node(3).kill();
  expect_get(StatusCode::kOk, seconds(2));

  ring_.node(2).kill();
  expect_get(StatusCode::kUnavailable, seconds(2));
}

TEST_F(AnswerTimes, ReportsDoNotWaitLongForAMemberThatHasJustFrozen) {
  expect_reports_without_n3([this] {
    ring_.pass(seconds(20));  // n3 thaws, and counts as up again.
    ring_.node(3).freeze(seconds(10));
  });
}

TEST_F(AnswerTimes, ReportsDoNotWaitLongForAMemberThatWasKilled) {
  ring_.node(3).kill();
  expect_reports_without_n3([] {});
}

}  // namespace
}  // namespace ringkv::simulation
