// Finds environment variables that were probably meant for this program, but that it does not read.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace ringkv::tools {

// Maps the names of variables to their values.
using Variables = std::map<std::string, std::string>;

// Returns this process's variables that begin with RINGKV_, in any letter case.
Variables ringkv_variables();

// For kvnode. Returns a warning for each variable that is not in `known`, with the nearest known name.
// Variables that belong to our other programs or that Kubernetes sets are left out.
std::vector<std::string> unknown_variable_warnings(const Variables& variables,
                                                   const std::vector<std::string>& known);

// For clients, which often share their environment with a node. Warns only of names that are close to
// RINGKV_NODE.
std::vector<std::string> misspelled_node_warnings(const Variables& variables);

}  // namespace ringkv::tools
