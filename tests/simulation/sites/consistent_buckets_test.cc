// Consistent buckets count the owners of all sites.
#include <gtest/gtest.h>

#include "tests/simulation/consistent/scripted_ring.h"
#include "tests/simulation/sites/scripted_sites.h"

namespace ringkv::simulation {
namespace {

// Two of the three old owners were a majority. They are none of the six new ones.
TEST(RegistersInSites, StayLinearizableWhileASiteJoins) {
  ScriptedRing ring(6, "123", "456");
  EXPECT_TRUE(ring.write("12", put_of("before", kIfAbsent)).is_ok());
  ring.begin_join();
  EXPECT_TRUE(ring.write("1245", put_of("during")).is_ok());
  ring.take_over("456");

  EXPECT_FALSE(ring.write("12", put_of("only the old owners")).is_ok());
  EXPECT_FALSE(ring.write("3456", put_of("only the new owners")).is_ok());
  ring.allow_switch();
  ring.await_end_of_move();

  ring.isolate("12");
  EXPECT_TRUE(ring.get("3456").is_ok());
  ring.reconnect();
  EXPECT_FALSE(ring.write("123", put_of("one site")).is_ok());
  EXPECT_TRUE(ring.write("4561", put_of("after")).is_ok());
  ring.isolate("14");
  EXPECT_EQ(ring.get("2356").value, "after");
  EXPECT_EQ(ring.violation(), "");
}

TEST(RegistersInSites, RefuseTheLocalScope) {
  ScriptedSites ring("123|456", "123|456", {.name = "locks", .conflict = "consistent"});
  ring.mail.open({.rounds = ring.all()});
  const auto code_of = [&ring](const ClientRequest::Body& request) {
    return ring.ask_at('4', request).status.code();
  };

  EXPECT_EQ(code_of(ring.next_put(Scope::kLocal)), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of(ring.get_of_key(Scope::kLocal)), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of(ClientScan{.bucket = "locks", .limit = 10, .scope = {Scope::kLocal}}),
            StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of(ClientChangeBucket{"locks", {.scope = Scope::kLocal}}), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of(ClientCreateBucket{{.name = "more", .conflict = "consistent", .scope = Scope::kLocal}}),
            StatusCode::kInvalidArgument);
  EXPECT_FALSE(ring.holds_record('4'));
  EXPECT_EQ(code_of(ring.next_put(Scope::kGlobal)), StatusCode::kOk);
}

}  // namespace
}  // namespace ringkv::simulation
