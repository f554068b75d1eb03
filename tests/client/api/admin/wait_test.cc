#include "ringkv/wait.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

class WaitUntil : public testing::Test {
 protected:
  using Replies = std::vector<ClientReply>;
  using Lines = std::vector<std::string>;

  // Members n1, n2, … that are up and have these statuses in the ring.
  static ClientReply ring_of(const Lines& statuses) {
    ClusterStatus cluster{.epoch = 1};
    for (const std::string& status : statuses) {
      cluster.members.push_back({.name = "n" + std::to_string(cluster.members.size() + 1),
                                 .status = status,
                                 .state = "up",
                                 .epoch = 1});
    }
    return {.body = std::move(cluster)};
  }
};

TEST_F(WaitUntil, JoinedWaitsThroughErrorsForEnoughMembers) {
  ScriptedStore store(Replies{{.status = unavailable("no node answers")},
                              ring_of({"normal"}),
                              ring_of({"normal", "joining"}),
                              ring_of({"normal", "lost"}),
                              ring_of({"normal", "normal"})});
  Lines missing;

  EXPECT_TRUE(
      wait_until_joined(
          store, {.members = 2, .on_missing = [&](const std::string& line) { missing.push_back(line); }})
          .ok());

  EXPECT_EQ(missing,
            (Lines{"UNAVAILABLE: no node answers", "the ring has 1 of 2 members (n1)",
                   "the ring has 1 of 2 members (n1); n2 is joining", "the ring has 1 of 2 members (n1)"}));
}

TEST_F(WaitUntil, ATimeOutNamesWhatIsMissing) {
  ScriptedStore store(Replies{ring_of({"normal"})});

  EXPECT_EQ(wait_until_joined(store, {.timeout = std::chrono::milliseconds(20), .member = "other"}),
            unavailable("not joined within 20 ms: other is not a member"));
  EXPECT_EQ(wait_until_converged(store, {.timeout = {}, .members = 2}),
            unavailable("not converged within 0 s: the ring has 1 of 2 members (n1)"));
  EXPECT_TRUE(wait_until_joined(store, {.timeout = std::chrono::milliseconds::max()}).ok());
}

TEST_F(WaitUntil, ConvergedReportsProgressAndWarnsOfIncompletePartitions) {
  ScriptedStore store(Replies{ring_of({"normal"}),
                              {.body = std::vector<HintInfo>{}},
                              {.body = RepairReport{}},
                              ring_of({"normal"}),
                              {.body = Statistics{{"partitions.incomplete", 2}}}});
  std::string said;
  WaitOptions options;
  options.on_comparing = [&](const std::string& member, size_t number, size_t of) {
    said += member + " " + std::to_string(number) + "/" + std::to_string(of) + "; ";
  };
  options.on_warning = [&](const std::string& warning) { said += warning; };

  EXPECT_TRUE(wait_until_converged(store, options).ok());

  EXPECT_TRUE(said.starts_with("n1 1/1; all copies are equal, but n1 serves no reads for 2 partitions"))
      << said;
}

TEST_F(WaitUntil, RefusesWrongOptionsWithoutAsking) {
  ScriptedStore store(Replies{ring_of({"normal"})});

  for (const Status& status :
       {wait_until_joined(store, {.timeout = std::chrono::seconds(-1)}),
        wait_until_joined(store, {.members = 1001}), wait_until_joined(store, {.request_timeout = {}}),
        wait_until_converged(store, {.member = "n1"}), wait_until_hints_drained(store, {.member = "n1"})}) {
    EXPECT_EQ(status.code(), StatusCode::kInvalidArgument) << status.to_string();
  }
  EXPECT_TRUE(store.asked.empty());
}

}  // namespace
}  // namespace ringkv
