#include "runtime/local_node.h"

#include <gtest/gtest.h>

#include "tests/runtime/support/keyring_bench.h"

namespace ringkv {
namespace {

TEST(LocalFile, FindsRelativeFilesInTheDirectoryAndKeepsOddNames) {
  KeyringBench bench;
  ASSERT_TRUE(
      LocalNodeFile().write(bench.directory.path(), {"[::1]:7401", "tls/node.crt", "/a b\n\\x41.key"}).ok());

  EXPECT_EQ(*read_local_node(bench.directory.path()),
            (LocalNode{"[::1]:7401", bench.path("tls/node.crt").string(), "/a b\n\\x41.key"}));
}

TEST(LocalFile, HasNoFilesForANodeWithoutAKey) {
  KeyringBench bench;
  ASSERT_TRUE(LocalNodeFile().write(bench.directory.path(), {"127.0.0.1:7401"}).ok());
  EXPECT_EQ(*read_local_node(bench.directory.path()), LocalNode{"127.0.0.1:7401"});
}

TEST(LocalFile, SaysWhyThereIsNoNodeToReach) {
  KeyringBench bench;
  const auto error = [&] { return read_local_node(bench.directory.path()).status(); };
  EXPECT_TRUE(mentions(error(), "LOCAL is missing"));

  ASSERT_TRUE(LocalNodeFile().write(bench.directory.path(), {}).ok());
  EXPECT_TRUE(mentions(error(), "has no client port"));

  bench.write("LOCAL", "client 127.0.0.1:7401\n");
  EXPECT_TRUE(mentions(error(), "LOCAL is damaged"));
}

}  // namespace
}  // namespace ringkv
