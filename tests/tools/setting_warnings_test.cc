#include "tools/kvnode/setting_warnings.h"

#include <gtest/gtest.h>

namespace ringkv::tools {
namespace {

TEST(SettingWarnings, NameAListenerWhoseHostNameIsLoopback) {
  const auto resolve = [](const std::string& host) { return host == "public" ? "10.0.0.1" : "127.0.1.1"; };

  const auto warnings =
      loopback_name_warnings({.peer_address = "db1:7400", .client_address = "public:7401"}, resolve);

  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_TRUE(warnings[0].starts_with("--peer db1:7400: db1 resolves to the loopback address 127.0.1.1"));
  for (const char* address : {"", "localhost:1", "127.0.1.1:1", "[::1]:1"})
    EXPECT_TRUE(loopback_name_warnings({.peer_address = address}, resolve).empty()) << address;
  EXPECT_EQ(first_address_of("127.0.1.1"), "127.0.1.1");
}

TEST(SettingWarnings, NameADefaultAdvertisedPortThatDiffersFromTheListeners) {
  const auto warnings_for = [](const std::string& peer, const std::string& advertised) {
    const GivenSettings given = {{"peer", {peer, "--peer"}},
                                 {"advertise-peer", {advertised, "--advertise-peer"}}};
    return setting_warnings(given, *settings_of(given));
  };

  EXPECT_EQ(warnings_for("0.0.0.0:7410", "n1"),
            std::vector<std::string>{
                "--advertise-peer has no port, so it means n1:7400, but the node listens on 0.0.0.0:7410"});
  EXPECT_TRUE(warnings_for("0.0.0.0:7410", "n1:7400").empty());
  EXPECT_TRUE(warnings_for("0.0.0.0", "n1").empty());
}

}  // namespace
}  // namespace ringkv::tools
