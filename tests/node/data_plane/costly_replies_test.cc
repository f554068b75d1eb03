#include "node/data_plane/costly_replies.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>

namespace ringkv {
namespace {

ReplicaGetReply reply_of_size(RequestNumber request, size_t bytes) {
  ReplicaGetReply reply{.request = request};
  reply.record.versions.push_back({.value = std::string(bytes, 'v')});
  return reply;
}

bool is_held_by(CostlyReplies& replies, ReplicaGetReply reply) { return replies.hold(reply); }

TEST(CostlyReplies, AreLargeOrFollowALargeOne) {
  CostlyReplies replies;
  replies.note(reply_of_size(1, CostlyReplies::kLargeBytes));
  replies.note(reply_of_size(2, 100));

  EXPECT_TRUE(is_held_by(replies, {.request = 1}));
  EXPECT_FALSE(is_held_by(replies, {.request = 2}));
  EXPECT_TRUE(is_held_by(replies, reply_of_size(3, CostlyReplies::kLargeBytes)));

  EXPECT_EQ(replies.take().request, 1U);
  EXPECT_EQ(replies.take().request, 3U);
  EXPECT_TRUE(replies.empty());
}

TEST(CostlyReplies, PassWhileTooManyBytesAreHeld) {
  CostlyReplies replies;
  ASSERT_TRUE(is_held_by(replies, reply_of_size(1, CostlyReplies::kHeldBytesMax)));

  EXPECT_FALSE(is_held_by(replies, {.request = 1}));

  replies.take();
  EXPECT_TRUE(is_held_by(replies, {.request = 1}));
}

}  // namespace
}  // namespace ringkv
