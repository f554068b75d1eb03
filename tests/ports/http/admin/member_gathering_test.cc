#include "ports/http/admin/member_gathering.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class SharedResponseTest : public testing::Test, public RequestService {
 protected:
  using Bodies = std::vector<std::string>;

  void submit(const Caller&, ClientRequest, Done done) override {
    done({.body = RingInfo{.digest = digest_, .members = std::vector<MemberInfo>(members_)}});
  }
  void submit_numbered(const Caller&, ClientRequest, const Requester&) override { FAIL(); }

  void watch() {
    const auto call = std::make_shared<HttpCall>();
    call->service = this;
    call->on_response = [this](const HttpResponse& response) { seen_.push_back(response.body); };
    shared_.serve(call);
  }

  FakeClock clock_;
  std::string digest_ = "first ring";
  size_t members_ = 3;
  std::vector<SharedResponse::Respond> gatherings_;
  Bodies seen_;
  SharedResponse shared_{
      clock_, [this](const HttpCallPtr&, const std::vector<std::string>&, SharedResponse::Respond respond) {
        gatherings_.push_back(std::move(respond));
      }};
};

TEST_F(SharedResponseTest, GathersOnceASecondForAllCallers) {
  watch();
  watch();
  gatherings_.at(0)({.body = "a"});
  clock_.advance(std::chrono::milliseconds(999));
  watch();
  EXPECT_EQ(seen_, (Bodies{"a", "a", "a"}));
  EXPECT_EQ(gatherings_.size(), 1U);

  clock_.advance(std::chrono::milliseconds(1));
  watch();
  EXPECT_EQ(gatherings_.size(), 2U);
}

TEST_F(SharedResponseTest, GathersEveryFiveSecondsAmongAHundredMembers) {
  members_ = 100;
  watch();
  gatherings_.at(0)({.body = "a"});
  clock_.advance(std::chrono::milliseconds(4999));
  watch();
  EXPECT_EQ(gatherings_.size(), 1U);

  clock_.advance(std::chrono::milliseconds(1));
  watch();
  EXPECT_EQ(gatherings_.size(), 2U);
}

TEST_F(SharedResponseTest, GathersAgainForANewRing) {
  watch();
  gatherings_.at(0)({.body = "old"});
  digest_ = "second ring";
  watch();
  gatherings_.at(1)({.body = "new"});

  EXPECT_EQ(seen_, (Bodies{"old", "new"}));
}

TEST_F(SharedResponseTest, KeepsAGatheringFromBeforeAChangeForItsOwnCallers) {
  watch();
  shared_.forget();
  watch();
  gatherings_.at(1)({.body = "new"});
  gatherings_.at(0)({.body = "old"});
  watch();

  EXPECT_EQ(seen_, (Bodies{"new", "old", "new"}));
}

}  // namespace
}  // namespace ringkv
