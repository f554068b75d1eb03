// The flags with which kvctl and kvbench log in. Only files that define flags include this.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "tools/common/login.h"

namespace ringkv::tools {

// `target` must outlive the parse.
void add_login_flags(CLI::App& app, LoginFlags& target);

// Call it after the parse. Unless --node or RINGKV_NODE was given, the nodes of a credentials file replace
// `nodes`.
Result<Login> given_login(const CLI::App& app, const LoginFlags& flags, std::vector<std::string>& nodes);

}  // namespace ringkv::tools
