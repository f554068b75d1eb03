// A write over HTTP whose outcome is unknown is repeated with its Ringkv-Operation-Id.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>

#include "base/text.h"
#include "tests/simulation/support/http_caller.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class HttpWrites : public testing::Test {
 protected:
  void SetUp() override {
    ring_.found();
    // The first put into a new cluster needs a majority, and is refused without one.
    ASSERT_EQ(caller_.call(1, "PUT /v1/kv/first", "", "v").status(), 200);
    ring_.pass(std::chrono::seconds(5));
  }

  void cut_off(const std::string& name) {
    for (const std::string other : {"n1", "n2", "n3"}) {
      if (other == name) continue;
      ring_.network().cut({name, other});
      ring_.network().cut({other, name});
    }
  }

  void heal() {
    ring_.network().heal_all();
    ring_.pass(std::chrono::seconds(30));
  }

  // The write replaces nothing, so each time that it is applied leaves a version of its own.
  HttpCaller::Response put(uint32_t node, const std::string& id) {
    return caller_.call(
        node, "PUT /v1/kv/k?timeout=1s",
        cat("Ringkv-Context: none\r\n", id.empty() ? "" : cat("Ringkv-Operation-Id: ", id, "\r\n")), "v");
  }

  void expect_repetition(uint32_t node, int status) {
    const HttpCaller::Response response = put(node, id_);
    EXPECT_EQ(response.status(), status) << "at n" << node << ": " << response.bytes;
    EXPECT_EQ(response.header("Ringkv-Operation-Id"), id_) << "at n" << node;
  }

  // Counts the different versions on all replicas.
  size_t times_applied() {
    std::set<std::string> dots;
    for (const std::string node : {"n1", "n2", "n3"}) {
      const ClientReply stored = ring_.ask(client_, ClientLocalGet{.node = node, .key = "k"});
      for (const VersionInfo& version : get_body<LocalRecord>(stored.body).versions) dots.insert(version.dot);
    }
    return dots.size();
  }

  SmallRing ring_{3};
  HttpCaller caller_{ring_};
  SimulatedClient client_{
      ring_.world(), ring_.network(), {"client", ring_.node(2).client_addresses(), false, 1}};
  std::string id_;
};

class HttpRepetition : public HttpWrites {
 protected:
  // n1 stores the value, but no other replica hears of it before the timeout.
  void SetUp() override {
    HttpWrites::SetUp();
    cut_off("n1");
    const HttpCaller::Response first = put(1, "");
    ASSERT_EQ(first.status(), 504) << first.bytes;
    id_ = first.header("Ringkv-Operation-Id");
    ASSERT_NE(id_, "");
  }
};

TEST_F(HttpRepetition, IsAppliedOnceAtTheSameAndAtAnotherNode) {
  expect_repetition(1, 504);
  expect_repetition(2, 504);

  heal();
  for (const uint32_t node : {1, 2, 3}) expect_repetition(node, 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(HttpRepetition, IsAppliedOnceAfterTheFirstNodeHasRestarted) {
  ring_.node(1).kill();
  ring_.node(1).start();
  heal();

  expect_repetition(1, 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(HttpRepetition, WithoutTheIdIsASecondWrite) {
  heal();

  EXPECT_EQ(put(1, "").status(), 200);

  EXPECT_EQ(times_applied(), 2U);
}

// That node has written nothing, but it can't know what became of the first try.
TEST_F(HttpRepetition, IsNotReportedAsFailedByANodeThatCannotServe) {
  cut_off("n3");
  ring_.node(3).kill();
  ring_.node(3).wipe();
  ring_.node(3).start();

  EXPECT_EQ(put(3, "").status(), 503);
  expect_repetition(3, 504);
}

class ChosenOperationId : public HttpWrites {
 protected:
  void name_boot_of(uint32_t node) {
    id_ = cat("00000000000000c1.1@", caller_.call(node, "GET /healthz", "", "").header("Ringkv-Boot"));
  }
  void name_any_boot() { id_ = "00000000000000c1.1@ffffffffffffffff"; }
  int first_try(uint32_t node) { return put(node, cat("new ", id_)).status(); }
};

TEST_F(ChosenOperationId, IsAppliedOnceIfTheAnswerIsLost) {
  name_boot_of(1);
  EXPECT_EQ(first_try(1), 200);

  for (const uint32_t node : {1, 2, 3}) expect_repetition(node, 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(ChosenOperationId, IsAppliedByARepetitionThatOvertakesTheFirstTry) {
  name_boot_of(1);
  expect_repetition(2, 504);
  EXPECT_EQ(times_applied(), 0U);

  expect_repetition(1, 200);
  ring_.pass(std::chrono::minutes(2));  // The node forgets the outcome.
  EXPECT_EQ(first_try(1), 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(ChosenOperationId, OfAnotherBootIsRefusedSoThatItsRepetitionAppliesOnce) {
  name_boot_of(1);
  EXPECT_EQ(first_try(2), 409);

  expect_repetition(1, 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(ChosenOperationId, OfAnEarlierBootIsRefused) {
  name_boot_of(1);
  ring_.node(1).kill();
  ring_.node(1).start();
  heal();

  EXPECT_EQ(first_try(1), 409);
  expect_repetition(1, 504);

  EXPECT_EQ(times_applied(), 0U);
}

TEST_F(ChosenOperationId, OfAnyBootIsFoundAtEveryNode) {
  name_any_boot();
  EXPECT_EQ(first_try(2), 200);

  for (const uint32_t node : {1, 2, 3}) expect_repetition(node, 200);

  EXPECT_EQ(times_applied(), 1U);
}

TEST_F(ChosenOperationId, OfAnyBootIsNeverAppliedByARepetition) {
  name_any_boot();
  for (const uint32_t node : {1, 2}) expect_repetition(node, 504);
  EXPECT_EQ(times_applied(), 0U);

  EXPECT_EQ(first_try(3), 200);
  for (const uint32_t node : {1, 2, 3}) expect_repetition(node, 200);

  EXPECT_EQ(times_applied(), 1U);
}

}  // namespace
}  // namespace ringkv::simulation
