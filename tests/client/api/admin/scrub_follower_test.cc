#include "client/api/admin/scrub_follower.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace ringkv {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

ClientReply progress_of(uint64_t bytes_read, std::vector<std::string> problems = {}) {
  return {.body = ScrubReport{.problems = std::move(problems), .share_done = 0.5, .bytes_read = bytes_read}};
}

ClientScrub next_of(const ScrubFollower& follower) {
  return get_body<ClientScrub>(follower.next_request({}).body);
}

TEST(ScrubFollower, GoesOnForAsLongAsThereIsProgress) {
  ScrubFollower follower("n1", 7, {});
  EXPECT_FALSE(next_of(follower).continues);
  for (int hour = 1; hour <= 30; ++hour) ASSERT_FALSE(follower.on_reply(progress_of(hour), hours(hour)));
  EXPECT_TRUE(next_of(follower).continues);
  EXPECT_FALSE(follower.on_reply(progress_of(30), hours(30) + minutes(9)));
  const auto last = follower.on_reply(progress_of(30), hours(30) + minutes(10));
  EXPECT_EQ(last.value_or(ClientReply()).status.code(), StatusCode::kUnavailable);
}

TEST(ScrubFollower, KeepsToATimeoutAndKeepsWhatWasFound) {
  ScrubFollower follower("n1", 7, minutes(1));
  const auto last = follower.on_reply(progress_of(1, {"a damaged key"}), minutes(1));
  ASSERT_TRUE(last);
  EXPECT_EQ(get_body<ScrubReport>(last.value_or(ClientReply()).body).problems.size(), 2U);
}

TEST(ScrubFollower, KeepsWhatWasFoundIfTheMemberDies) {
  ScrubFollower follower("n1", 7, {});
  EXPECT_FALSE(follower.on_reply(progress_of(1, {"a damaged key"}), minutes(1)));
  const auto last = follower.on_reply({.status = Status(StatusCode::kUnavailable, "n1 is down")}, minutes(1));
  ASSERT_TRUE(last && last->status.ok());
  EXPECT_EQ(get_body<ScrubReport>(last.value_or(ClientReply()).body).problems,
            (std::vector<std::string>{"a damaged key", "the scrub didn't finish: n1 is down"}));
}

TEST(ScrubFollower, BeginsAgainAfterARestartOfTheMember) {
  ScrubFollower follower("n1", 7, {});
  EXPECT_FALSE(follower.on_reply(progress_of(1), minutes(1)));
  EXPECT_FALSE(follower.on_reply({.status = Status(StatusCode::kNotFound, "unknown")}, minutes(1)));
  EXPECT_FALSE(next_of(follower).continues);
}

}  // namespace
}  // namespace ringkv
