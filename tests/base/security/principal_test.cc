#include "base/security/principal.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

namespace ringkv {
namespace {

Principal holder_of(std::initializer_list<const char*> roles) {
  Principal principal{"somebody"};
  for (const char* role : roles) principal.grants.push_back(*grant_from(role));
  return principal;
}

TEST(Grant, ComesBackFromItsText) {
  for (const char* text :
       {"read", "read:carts", "read:*", "write", "write:carts", "write:*", "monitor", "admin"})
    EXPECT_EQ(to_text(*grant_from(text)), text);
}

TEST(Grant, AnUnknownRoleOrABadBucketIsRefused) {
  for (const char* text : {"", "none", "Read", "reader", "read:", "read:a b", "read:a*", "write:a:b",
                           ":carts", "admin:carts", "monitor:*"}) {
    EXPECT_EQ(grant_from(text).status().code(), StatusCode::kInvalidArgument) << text;
  }
  EXPECT_FALSE(grant_from("read:" + std::string(65, 'b')).ok());
}

TEST(Principal, ARoleWithoutABucketIsForTheDefaultBucketOnly) {
  EXPECT_TRUE(holder_of({"read"}).has(Role::kRead, ""));
  EXPECT_FALSE(holder_of({"read"}).has(Role::kRead, "carts"));
}

TEST(Principal, ARoleForABucketIsForExactlyThatName) {
  const Principal writer = holder_of({"write:carts"});
  EXPECT_TRUE(writer.has(Role::kWrite, "carts"));
  EXPECT_TRUE(writer.has(Role::kRead, "carts"));
  for (const char* other : {"", "cart", "carts2", "Carts", "*"})
    EXPECT_FALSE(writer.has(Role::kRead, other)) << other;
}

TEST(Principal, TwoRolesDoNotLendEachOtherTheirBuckets) {
  const Principal both = holder_of({"read:*", "write:carts"});
  EXPECT_TRUE(both.has(Role::kRead, "orders"));
  EXPECT_FALSE(both.has(Role::kWrite, "orders"));
  EXPECT_TRUE(both.has(Role::kWrite)) << "for at least one bucket";
}

TEST(Principal, AMonitorSeesNoKeysAndAWriterDoesNotMonitor) {
  EXPECT_TRUE(holder_of({"monitor"}).has(Role::kMonitor));
  EXPECT_FALSE(holder_of({"monitor"}).has(Role::kRead));
  EXPECT_FALSE(holder_of({"monitor"}).has(Role::kRead, ""));
  EXPECT_FALSE(holder_of({"write:*"}).has(Role::kMonitor));
  EXPECT_FALSE(holder_of({"write:*", "monitor"}).has(Role::kAdmin));
}

TEST(Principal, AnAdministratorHasEveryRoleAndOneWithoutRolesHasNone) {
  for (const Role role : {Role::kRead, Role::kWrite, Role::kMonitor, Role::kAdmin}) {
    EXPECT_TRUE(holder_of({"admin"}).has(role, "carts")) << name_of(role);
    EXPECT_FALSE(holder_of({}).has(role)) << name_of(role);
  }
  EXPECT_TRUE(holder_of({}).has(Role::kNone));
}

}  // namespace
}  // namespace ringkv
