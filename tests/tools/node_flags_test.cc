#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "tools/kvnode/flags.h"
#include "tools/kvnode/settings.h"

namespace ringkv::tools {
namespace {

// Returns standard output and standard error together.
std::string kvnode_says(std::vector<const char*> words, int exit_code) {
  words.insert(words.begin(), "kvnode");
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const auto parsed = parse_node_flags(static_cast<int>(words.size()), words.data());
  std::string said = testing::internal::GetCapturedStdout();
  said += testing::internal::GetCapturedStderr();
  EXPECT_EQ(std::holds_alternative<int>(parsed) ? std::get<int>(parsed) : -1, exit_code) << said;
  return said;
}

TEST(NodeFlags, HelpHasEverySettingInAGroupWithItsSummaryOnOneLine) {
  const std::string help = kvnode_says({"--help"}, 0);

  for (const Setting& setting : all_settings()) {
    EXPECT_LT(help.find("\n  --" + setting.name + " "), help.find("\nFlags:\n")) << setting.name;
    EXPECT_NE(help.find(setting.help.substr(0, setting.help.find('\n')) + "\n"), std::string::npos)
        << setting.name;
  }
  EXPECT_EQ(help.find("Variable:"), std::string::npos) << help;
  EXPECT_NE(help.find("--bootstrap-expect 3 --join"), std::string::npos) << help;
}

TEST(NodeFlags, HelpAllHasTheDetailsAndIsWrapped) {
  const std::string help = kvnode_says({"--help-all"}, 0);

  for (const std::string& variable : setting_variables())
    EXPECT_NE(help.find("Variable: " + variable + "\n"), std::string::npos) << variable;
  std::istringstream lines(help);
  for (std::string line; std::getline(lines, line);) {
    if (line.find("…") != std::string::npos) continue;  // It has more bytes than columns.
    EXPECT_LE(line.size(), 100U) << line;
  }
}

TEST(NodeFlags, HelpExplainsOneSetting) {
  const std::string help = kvnode_says({"--help", "rack"}, 0);

  EXPECT_NE(help.find("RINGKV_RACK"), std::string::npos) << help;
  EXPECT_EQ(help.find("--memory"), std::string::npos) << help;
  EXPECT_EQ(kvnode_says({"--help", "--rack"}, 0), help);
  EXPECT_NE(kvnode_says({"--help", "memry"}, 2).find("did you mean memory?"), std::string::npos);
}

TEST(NodeFlags, AnUnknownFlagGetsASuggestionAndNoHintAboutKeys) {
  EXPECT_EQ(kvnode_says({"--memry", "1G"}, 2),
            "kvnode: unknown option --memry; did you mean --memory?\nSee: kvnode --help\n");
}

}  // namespace
}  // namespace ringkv::tools
