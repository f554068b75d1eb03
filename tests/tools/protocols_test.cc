// The protocols of the systems that ringkv is compared with, as their servers speak them.
#include <gtest/gtest.h>

#include "tools/kvbench/compare/redis_protocol.h"

namespace ringkv::tools {
namespace {

using Ended = std::vector<Protocol::Ended>;

// All bytes one by one: an answer may come in pieces.
bool feed(Protocol& protocol, const std::string& bytes, Ended& ended) {
  std::string in;
  for (const char byte : bytes) {
    in.push_back(byte);
    if (!protocol.receive(in, ended)) return false;
  }
  return in.empty();
}

TEST(RedisProtocol, AsksAsRespSays) {
  RedisProtocol redis;
  std::string out;
  redis.put(0, "k", "v\r\n", out);
  redis.get(1, "k", out);

  EXPECT_EQ(out, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\nv\r\n\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
}

TEST(RedisProtocol, AnswersComeInOrderAndMayHoldLineEnds) {
  RedisProtocol redis;
  std::string out;
  for (const uint32_t slot : {4, 2, 0, 1}) redis.get(slot, "k", out);
  Ended ended;

  ASSERT_TRUE(feed(redis, "+OK\r\n$4\r\na\r\nb\r\n$-1\r\n-ERR no\r\n", ended));

  ASSERT_EQ(ended.size(), 4U);
  EXPECT_EQ(ended[0].slot, 4U);
  EXPECT_TRUE(ended[1].ok && ended[1].found);
  EXPECT_FALSE(ended[2].found);
  EXPECT_FALSE(ended[3].ok);
}

TEST(RedisProtocol, AnUnknownOutcomeIsToldFromOtherErrors) {
  RedisProtocol redis;
  std::string out;
  for (const uint32_t slot : {0, 1}) redis.put(slot, "k", "v", out);
  Ended ended;

  ASSERT_TRUE(feed(redis, "-UNKNOWN no answer\r\n-NOAUTH log in\r\n", ended));

  ASSERT_EQ(ended.size(), 2U);
  EXPECT_EQ(ended[0].error.code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(ended[1].error.code(), StatusCode::kUnavailable);
  EXPECT_EQ(ended[1].error.message(), "NOAUTH log in");
}

TEST(RedisProtocol, WhatIsntRespIsRefused) {
  for (const char* wrong : {"HTTP/1.1 200 OK\r\n", "$x\r\n", "$-2\r\n", "\r\n"}) {
    RedisProtocol redis;
    std::string out;
    redis.get(0, "k", out);
    Ended ended;
    std::string in = wrong;
    EXPECT_FALSE(redis.receive(in, ended)) << wrong;
  }
  RedisProtocol asked_nothing;
  std::string in = "+OK\r\n";
  Ended ended;
  EXPECT_FALSE(asked_nothing.receive(in, ended));
}

}  // namespace
}  // namespace ringkv::tools
