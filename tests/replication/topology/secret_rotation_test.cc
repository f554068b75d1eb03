#include "replication/topology/secret_rotation.h"

#include <gtest/gtest.h>

#include "replication/topology/ring_plans.h"
#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

RingDescription rotating_from_a_to_b() {
  RingDescription ring = ring_of({"n1", "n3"});
  ring.security = {.mode = TlsMode::kRequired, .authorities = {{"A"}, {"B"}}};
  return ring;
}

TEST(SecretRotation, ASecondCaReplacesOnlyTheOneThatItWasComparedWith) {
  const RingDescription ring = rotating_from_a_to_b();
  EXPECT_EQ(second_authority_of_secret("C", {"A"})(ring).status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(*second_authority_of_secret("B", {"A"})(ring), ring);
  EXPECT_EQ(second_authority_of_secret("C", {"A", "B"})(ring)->security.authorities.back().certificate, "C");
}

TEST(SecretRotation, IsNotFinishedWithAMemberThatWasNotSurveyed) {
  const RingDescription ring = rotating_from_a_to_b();
  const RingEdit finish = finished_rotation_of_secret("B", ring.members);
  EXPECT_EQ(finish(*begun_join(joiner(40, "n4"))(ring)).status().code(), StatusCode::kUnavailable);
  EXPECT_EQ(finish(*replaced_disk("n1", ring.members[0].disk, DiskId{99})(ring)).status().code(),
            StatusCode::kUnavailable);
  EXPECT_EQ(finish(ring)->security.authority_certificates(), std::vector<std::string>{"B"});
}

TEST(SecretRotation, LetsNoPlanAdmitANodeThatHasProvedOnlyTheFormerCa) {
  const RingDescription ring = *waits(joiner(40, "n4"))(rotating_from_a_to_b());
  const RingEdit finish = finished_rotation_of_secret("B", ring.members);
  EXPECT_TRUE(finish(ring)->waiting.empty());
  EXPECT_EQ(finish(*planned({PlanJoin{"n4"}})(ring)).status().code(), StatusCode::kForbidden);
}

}  // namespace
}  // namespace ringkv
