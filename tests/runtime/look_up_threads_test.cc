#include "runtime/look_up_threads.h"

#include <gtest/gtest.h>

#include <future>
#include <utility>

namespace ringkv {
namespace {

// The look-up of "hangs" ends only after the test, when the object under test has been destroyed.
class LookUpThreadsTest : public testing::Test {
 protected:
  void start_hanging(size_t count) {
    for (size_t i = 0; i < count; ++i)
      threads_.start("hangs", [](const Result<HostNames::Addresses>&) { ADD_FAILURE(); });
  }
  // Returns the address, or the error's message.
  std::string find(const std::string& host) {
    std::string told;
    std::future<std::function<void()>> task = (posted_ = {}).get_future();
    threads_.start(host, [&told](const Result<HostNames::Addresses>& found) {
      told = found.ok() ? found->at(0) : found.status().message();
    });
    task.get()();
    return told;
  }

 private:
  std::promise<void> test_ended_;
  std::promise<std::function<void()>> posted_;
  LookUpThreads threads_{[ended = test_ended_.get_future().share()](const std::string& host) {
                           if (host == "hangs") ended.wait();
                           return HostNames::Addresses{"127.0.0.1"};
                         },
                         [this](std::function<void()> task) { posted_.set_value(std::move(task)); }};
};

TEST_F(LookUpThreadsTest, LookUpsThatHangDelayNeitherOthersNorTheDestructor) {
  start_hanging(LookUpThreads::kThreadsMax - 1);
  EXPECT_EQ(find("a"), "127.0.0.1");
  EXPECT_EQ(find("b"), "127.0.0.1");
}

TEST_F(LookUpThreadsTest, ALookUpBeyondTheLimitFails) {
  start_hanging(LookUpThreads::kThreadsMax);
  EXPECT_EQ(find("a"), "the look-ups of 256 other host names have not ended; check the DNS");
}

}  // namespace
}  // namespace ringkv
