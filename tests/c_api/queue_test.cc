#include "c_api/queue.h"

#include <gtest/gtest.h>

#include <new>
#include <vector>

namespace ringkv::c_api {
namespace {

TEST(CompletionQueue, IgnoresTheAnswerToAFailedStartWhoseTagIsReused) {
  using Done = std::function<void(Result<int>)>;
  std::vector<Done> sent;
  const auto send = [&sent](const Done& done) { sent.push_back(done); };
  const auto send_and_fail = [&send](const Done& done) {
    send(done);
    throw std::bad_alloc();
  };
  int taken = 0;
  const auto take = [&taken](int answer) { return &(taken = answer); };
  ringkv_queue_t queue;
  EXPECT_THROW(queue.start<int>(7, nullptr, send_and_fail, take), std::bad_alloc);
  queue.start<int>(7, nullptr, send, take);
  uint64_t tag = 0;
  void* result = nullptr;
  ringkv_error_t* error = nullptr;

  sent.at(0)(1);
  ASSERT_EQ(ringkv_queue_next(&queue, &tag, &result, &error), 0);

  sent.at(1)(2);
  ASSERT_EQ(ringkv_queue_next(&queue, &tag, &result, &error), 1);
  EXPECT_EQ(error, nullptr);
  EXPECT_EQ(tag, 7U);
  EXPECT_EQ(taken, 2);
}

}  // namespace
}  // namespace ringkv::c_api
