#include "ports/login_watch.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/environment/listeners.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class LoginWatchTest : public testing::Test {
 protected:
  bool holds() { return watch_.holds(anonymous_caller("10.0.0.1:9", kHttpListener.id), {}); }
  void set_mode(TlsMode mode) {
    RingDescription ring;
    ring.security.mode = mode;
    gatekeeper_.on_ring(ring);
  }

  FakeClock clock_;
  std::vector<std::string> audited_;
  Gatekeeper gatekeeper_{
      Gatekeeper::Parts{.audit = [this](const AuditEvent& event) { audited_.push_back(event.action); }}};
  LoginWatch watch_{gatekeeper_, clock_};
};

TEST_F(LoginWatchTest, TheEndOfALoginIsAuditedOnceAndLastsUntilTheNextLogin) {
  EXPECT_TRUE(holds());
  EXPECT_FALSE(watch_.must_close(clock_.now(), /*has_requests=*/false));

  set_mode(TlsMode::kRequired);
  EXPECT_FALSE(holds());
  set_mode(TlsMode::kOptional);
  EXPECT_FALSE(holds());
  EXPECT_EQ(watch_.why_ended().code(), StatusCode::kForbidden);
  EXPECT_EQ(audited_, std::vector<std::string>{"disconnect"});

  watch_.reset();
  EXPECT_TRUE(holds());
}

TEST_F(LoginWatchTest, OnlyRequestsThatAreUnderWayDelayTheClose) {
  set_mode(TlsMode::kRequired);
  ASSERT_FALSE(holds());

  EXPECT_TRUE(watch_.must_close(clock_.now(), /*has_requests=*/false));
  EXPECT_FALSE(watch_.must_close(clock_.now() + kLoginGrace - Duration(1), /*has_requests=*/true));
  EXPECT_TRUE(watch_.must_close(clock_.now() + kLoginGrace, /*has_requests=*/true));
}

}  // namespace
}  // namespace ringkv
