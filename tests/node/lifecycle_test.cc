#include "node/lifecycle.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

Lifecycle greeting_node() {
  Lifecycle lifecycle;
  lifecycle.on_started();
  lifecycle.on_open_begun();
  lifecycle.on_open_ended();
  lifecycle.on_life_begun();
  return lifecycle;
}

TEST(Lifecycle, ServesOnlyBetweenTheGreetingAndAFailure) {
  Lifecycle lifecycle = greeting_node();
  EXPECT_TRUE(lifecycle.talks_to_members());
  EXPECT_FALSE(lifecycle.serves());
  lifecycle.on_greeted();
  EXPECT_TRUE(lifecycle.takes_new_work());
  EXPECT_FALSE(lifecycle.may_reopen());
  lifecycle.on_life_failed();
  EXPECT_FALSE(lifecycle.serves() || lifecycle.talks_to_members());
  EXPECT_TRUE(lifecycle.may_reopen());
  lifecycle.on_open_begun();
  EXPECT_FALSE(lifecycle.may_reopen());
  EXPECT_EQ(lifecycle.refusal({.name = "n1", .disk_failure = "EIO"}).message(),
            "n1 is reopening its store after a disk failure (EIO): try again");
}

TEST(Lifecycle, ALateGreetingDoesNotReviveAFailedStore) {
  Lifecycle lifecycle = greeting_node();
  lifecycle.on_life_failed();
  lifecycle.on_greeted();
  EXPECT_FALSE(lifecycle.serves());
}

TEST(Lifecycle, AStoppingNodeFinishesItsWorkAndNeverReopens) {
  Lifecycle lifecycle = greeting_node();
  lifecycle.on_greeted();
  lifecycle.on_stop_begun();
  EXPECT_TRUE(lifecycle.serves());
  EXPECT_FALSE(lifecycle.takes_new_work());
  lifecycle.on_life_failed();
  EXPECT_FALSE(lifecycle.may_reopen());
  EXPECT_EQ(lifecycle.refusal({.name = "n1", .is_out_of_space = true}).code(), StatusCode::kUnavailable);
}

TEST(Lifecycle, ANodeThatHasEndedGivesOnlyThatReason) {
  Lifecycle lifecycle = greeting_node();
  lifecycle.on_greeted();
  lifecycle.on_ended(forbidden("n1 was removed"));
  EXPECT_FALSE(lifecycle.serves() || lifecycle.talks_to_members());
  EXPECT_EQ(lifecycle.refusal({.name = "n1", .is_out_of_space = true}).to_string(),
            "UNAVAILABLE: n1 was removed");
}

TEST(LifecycleDeathTest, RefusesToOpenAStoreThatServes) {
  Lifecycle lifecycle = greeting_node();
  EXPECT_DEATH(lifecycle.on_open_begun(), "phase_");
}

}  // namespace
}  // namespace ringkv
