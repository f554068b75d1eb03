#include "tools/kvctl/text/table.h"

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <sstream>

#include "tools/kvctl/text/terminal_text.h"

namespace ringkv::tools {

std::string table(const std::vector<Row>& rows, const std::set<size_t>& right) {
  std::vector<size_t> widths;
  for (const Row& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], terminal_columns(row[i]));
  }
  std::string text;
  for (const Row& row : rows) {
    for (size_t i = 0; i < row.size(); ++i) {
      const std::string blanks(widths[i] - terminal_columns(row[i]), ' ');
      if (i > 0) text += "  ";
      if (right.contains(i)) {
        text += blanks + row[i];
      } else {
        text += i + 1 < row.size() ? row[i] + blanks : row[i];
      }
    }
    text += '\n';
  }
  return text;
}

std::string decimal(double value, int digits) {
  std::ostringstream out;
  const bool rounds_to_zero = std::fabs(value) * std::pow(10, digits) < 0.5;
  out << std::fixed << std::setprecision(digits) << (rounds_to_zero ? 0.0 : value);
  return out.str();
}

std::string lag_text(const std::optional<double>& seconds) {
  return seconds ? decimal(*seconds, 1) + "s" : "-";
}

std::string listed(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : ", ") + word;
  return text.empty() ? "none" : text;
}

}  // namespace ringkv::tools
