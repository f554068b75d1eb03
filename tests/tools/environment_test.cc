#include "tools/common/environment.h"

#include <gtest/gtest.h>

#include "tools/kvnode/settings.h"

namespace ringkv::tools {
namespace {

TEST(Environment, AnUnknownVariableIsNamedWithTheNearestSetting) {
  const std::map<std::string, std::string> endings = {{"RINGKV_MEMROY", "; did you mean RINGKV_MEMORY?"},
                                                      {"ringkv_memory", "; did you mean RINGKV_MEMORY?"},
                                                      {"RINGKV_DATA_DIR", "; did you mean RINGKV_DATA?"},
                                                      {"RINGKV_LOG_LEVEL", "; did you mean RINGKV_LOG?"},
                                                      {"RINGKV_LOGFILE", "; did you mean RINGKV_LOG_FILE?"},
                                                      {"RINGKV_XYZZY_QUUX", ""}};
  for (const auto& [name, ending] : endings) {
    EXPECT_EQ(unknown_variable_warnings({{name, "1"}}, setting_variables()),
              std::vector<std::string>{name + " is not a setting and is ignored" + ending});
  }
}

TEST(Environment, SettingsAndVariablesOfOtherProgramsGetNoWarning) {
  const Variables variables = {{"RINGKV_MEMORY", "1G"},
                               {"RINGKV_CONFIG", "f"},
                               {"RINGKV_NODE", "n1"},
                               {"RINGKV_BIN", "bin"},
                               {"RINGKV_CREDENTIALS", "f"},
                               {"RINGKV_TOKEN", "t"},
                               {"RINGKV_TOKEN_FILE", "f"},
                               {"RINGKV_CA", "f"},
                               {"RINGKV_SERVICE_HOST", "10.0.0.1"},
                               {"RINGKV_PORT", "tcp://10.0.0.1:7401"},
                               {"RINGKV_PORT_7401_TCP_PROTO", "tcp"}};

  EXPECT_EQ(unknown_variable_warnings(variables, setting_variables()), std::vector<std::string>{});
}

TEST(Environment, AClientWarnsOnlyOfNamesCloseToItsOwnVariable) {
  Variables variables = {{"RINGKV_NODES", "n1"}};
  for (const std::string& name : setting_variables()) variables[name] = "1";

  EXPECT_EQ(
      misspelled_node_warnings(variables),
      std::vector<std::string>{"RINGKV_NODES is not a setting and is ignored; did you mean RINGKV_NODE?"});
}

}  // namespace
}  // namespace ringkv::tools
