// Text in columns and in lists.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ringkv::tools {

using Row = std::vector<std::string>;

// Columns separated by two blanks, each as wide as its widest cell; those in `right`, numbers, end under each
// other.
std::string table(const std::vector<Row>& rows, const std::set<size_t>& right = {});

std::string decimal(double value, int digits);

// "1.5s", or "-" if the time is unknown.
std::string lag_text(const std::optional<double>& seconds);

// "a, b, c"; "none".
std::string listed(const std::vector<std::string>& words);

}  // namespace ringkv::tools
