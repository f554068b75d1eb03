#include "tools/kvctl/redis/report.h"

#include "ringkv/text.h"
#include "tools/common/private_stream.h"
#include "tools/common/units.h"
#include "tools/kvctl/session.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

constexpr size_t kKeysOnScreen = 10;
constexpr size_t kTypesMax = 100;

}  // namespace

RedisReport::RedisReport(const LoadRedisVerb& verb) : verb_(verb) {
  if (!verb.rejected.empty()) rejected_ = private_stream(verb.rejected);
}

Status RedisReport::flush() {
  if (verb_.rejected.empty() || rejected_.flush()) return {};
  return invalid_argument("--rejected: " + verb_.rejected + " can't be written");
}

void RedisReport::count(const RedisKey& key) {
  const LoadEntry& entry = key.entry;
  ++counts.read.lines;
  counts.read.bytes +=
      entry.key.size() + (entry.values.empty() ? 0 : entry.values[0].size()) + entries_bytes(entry);
  if (key.state == RedisKey::State::kUnread) ++counts.unread;
  if (key.state == RedisKey::State::kGone)
    ++counts.gone;
  else
    ++types_[types_.size() < kTypesMax ? key.type : "other"];
}

void RedisReport::refuse(const std::string& key, const std::string& why) {
  ++counts.refused;
  if (rejected_.is_open()) rejected_ << escaped(key) << '\t' << why << '\n';
  if (!verb_.dry_run) return say("key " + display_key(key) + " was not imported: " + why);
  if (first_refused_.size() < kKeysOnScreen) first_refused_.push_back(display_key(key) + ": " + why);
}

void RedisReport::say(const std::string& message) {
  progress.clear();
  complain(message);
}

void RedisReport::print_assessment(const CommandUsage& usage) {
  progress.clear();
  std::vector<std::string> types;
  for (const auto& [type, keys] : types_) types.push_back(type + ' ' + std::to_string(keys));
  line_out("Keys by type: " + listed(types));
  line_out("Keys that can't be imported: " + std::to_string(counts.refused));
  for (const std::string& line : first_refused_) line_out("  " + line);
  if (counts.refused > kKeysOnScreen)
    line_out("  and " + std::to_string(counts.refused - kKeysOnScreen) + " more; --rejected FILE lists all");
  for (const std::string& line : usage.lines()) line_out(line);
  const bool has_refused = counts.refused > 0 || usage.has_refused();
  const std::string unknown = usage.what_is_unknown();
  if (has_refused)
    line_out("The application can move only if it does without the refused keys and commands.");
  if (!unknown.empty()) {
    line_out("This run can't tell whether the application can move, because " + unknown + ".");
    line_out("Try it on ringkv first, and read `kvctl health`, which names each refused command.");
  } else if (!has_refused) {
    line_out("No key or command was found that prevents the move.");
  }
  flush_out();
}

void RedisReport::print_summary(bool is_complete) {
  const auto also = [](uint64_t count, const std::string& what) {
    return count == 0 ? "" : ", " + std::to_string(count) + ' ' + what;
  };
  const std::string would_be = verb_.dry_run ? "would be " : "";
  say((is_complete ? "read " : "stopped after ") + progress.summary(counts.read) + "; " +
      std::to_string(counts.stored) + ' ' + would_be + "stored" + also(counts.unchanged, "unchanged") +
      also(counts.deleted, would_be + "deleted") + also(counts.gone, "gone meanwhile") +
      also(counts.refused, "refused"));
}

}  // namespace ringkv::tools
