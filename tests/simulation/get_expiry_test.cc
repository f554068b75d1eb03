// The expiry that a get reports, through the client protocol.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class GetExpiry : public testing::Test {
 protected:
  GetExpiry() { ring_.found(); }

  // Adds a sibling, and returns the expiry that n2 has stored for it.
  uint64_t add_sibling(const std::string& value, std::optional<uint64_t> ttl_ms) {
    const ClientPut put{.key = "k", .change = PutValue{value}, .context = "", .w = 3, .ttl_ms = ttl_ms};
    EXPECT_TRUE(ring_.ask(client_, put).status.ok());
    const ClientReply stored = ring_.ask(client_, ClientLocalGet{.node = "n2", .key = "k"});
    for (const VersionInfo& version : get_body<LocalRecord>(stored.body).versions) {
      if (version.value == value) return version.expires_at_ms.value_or(0);
    }
    ADD_FAILURE() << "n2 lacks " << value;
    return 0;
  }
  uint64_t reported() {
    return std::get<GetResult>(ring_.ask(client_, ClientGet{.key = "k"}).body).expires_at_ms;
  }

  SmallRing ring_{3};
  SimulatedClient client_{
      ring_.world(), ring_.network(), {"client", ring_.node(1).client_addresses(), false, 1}};
};

TEST_F(GetExpiry, IsThatOfTheFirstLiveSiblingToExpire) {
  EXPECT_EQ(reported(), 0U);
  add_sibling("lasting", std::nullopt);
  EXPECT_EQ(reported(), 0U);

  const uint64_t late = add_sibling("late", 20'000);
  const uint64_t early = add_sibling("early", 10'000);
  ASSERT_LT(0U, early);
  ASSERT_LT(early, late);
  EXPECT_EQ(reported(), early);

  ring_.pass(std::chrono::seconds(11));
  EXPECT_EQ(reported(), late);
  ring_.pass(std::chrono::seconds(10));
  EXPECT_EQ(reported(), 0U);
}

}  // namespace
}  // namespace ringkv::simulation
