#include "tools/kvctl/group_lines.h"

#include "ringkv/json.h"

namespace ringkv::tools {
namespace {

// Two nodes may give different contexts for one state.
std::string line_without_context(std::string line) {
  const size_t start = line.find(",\"context\":");
  if (start != std::string::npos) line.erase(start, line.find(',', start + 1) - start);
  return line;
}

}  // namespace

std::string GroupLines::lines_of(const GroupChanges& answer) {
  std::map<std::string, std::string> lines;
  std::map<std::string, std::string> replaced;
  // A key of a replaced slice has gone, unless the answer lists it.
  for (const uint32_t slice : answer.replaced) {
    for (const auto& [key, state] : slices_.at(slice)) lines[key] = to_json(GroupChange{{key}, slice});
    replaced.merge(slices_.at(slice));
  }
  for (const GroupChange& change : answer.changes) {
    const std::string& key = change.entry.key;
    auto& slice = slices_.at(change.slice);
    if (change.deleted()) {
      if (slice.erase(key) > 0) lines[key] = to_json(change);
      continue;
    }
    lines[key] = to_json(change);
    slice[key] = line_without_context(lines[key]);
    if (replaced.contains(key) && replaced[key] == slice[key]) lines.erase(key);
  }
  std::string text;
  for (const auto& [key, line] : lines) text += line + '\n';
  return text;
}

}  // namespace ringkv::tools
