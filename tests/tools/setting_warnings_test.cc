#include "tools/kvnode/setting_warnings.h"

#include <gtest/gtest.h>

namespace ringkv::tools {
namespace {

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
