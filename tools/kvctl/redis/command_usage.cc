#include "tools/kvctl/redis/command_usage.h"

#include <algorithm>
#include <array>

#include "ports/redis/command_table.h"
#include "ringkv/text.h"
#include "tools/kvctl/redis/fields.h"

namespace ringkv::tools {
namespace {

// Replicas and earlier loads send these, so they say nothing about the application.
constexpr std::array<std::string_view, 10> kNotOfApplication = {
    "psync",        "sync",  "replconf",        "cluster|nodes", "memory",
    "memory|usage", "hpttl", "client|no-touch", "pubsub",        "pubsub|channels"};

// Returns nothing for a command that the port offers.
std::string_view refusal_reason(std::string_view name) {
  const RespCommand* command = find_resp_command(name);
  if (command == nullptr) {
    command = find_resp_command(take_field(name, "|"));
    if (command == nullptr || !command->is_refused()) return "ringkv does not know these commands";
  }
  if ((command->flags & kRespSubscribes) != 0)
    return refusal_reason("publish");  // Only Sentinel's events exist.
  return command->is_refused() ? std::get<RespRefusal>(command->action).reason : "";
}

bool needs_consistent_bucket(const RespCommand& command) {
  return (command.flags & (kRespNeedsConsistent | kRespChangesWatch)) != 0 || command.across_keys != nullptr;
}

std::string calls_text(const std::map<std::string, uint64_t>& calls) {
  std::string text;
  for (const auto& [name, count] : calls)
    text += (text.empty() ? "" : ", ") + escaped(name) + " (" + std::to_string(count) + ")";
  std::replace(text.begin(), text.end(), '|', ' ');
  return text.empty() ? "none" : text;
}

}  // namespace

void CommandUsage::add(std::string_view statistics) {
  while (!statistics.empty()) {
    std::string_view line = take_field(statistics, "\n");
    take_field(line, "cmdstat_");
    const std::string name(take_field(line, ":calls="));
    const auto calls = static_cast<uint64_t>(whole_number(take_field(line, ",")).value_or(0));
    if (calls == 0 || std::count(kNotOfApplication.begin(), kNotOfApplication.end(), name) > 0) continue;
    has_statistics_ = true;
    if (const std::string_view reason = refusal_reason(name); !reason.empty())
      refused_[reason][name] += calls;
    else if (needs_consistent_bucket(*find_resp_command(name)))
      consistent_[name] += calls;
    if (name == "exec" || name.starts_with("eval")) unjudged_[name] += calls;
  }
}

std::vector<std::string> CommandUsage::lines() const {
  if (!has_statistics_) return {"The source has no statistics of commands, so they were not checked."};
  std::vector<std::string> lines{"Commands that ringkv refuses (calls):"};
  if (!has_refused()) lines.front() += " none";
  for (const auto& [reason, calls] : refused_)
    lines.push_back("  " + calls_text(calls) + ": " + std::string(reason));
  if (has_sentinel_) {
    lines.emplace_back(
        "  Sentinel watches the source, so your application may not need all of these. Sentinel itself "
        "sends");
    lines.emplace_back("  publish and subscribe, and in a failover slaveof, config rewrite and client kill.");
  }
  lines.push_back("Commands that need a consistent bucket: " + calls_text(consistent_));
  lines.emplace_back("  Locks need one too, and so do transactions and scripts on several keys.");
  if (unjudged_.empty()) return lines;
  lines.push_back("Transactions and scripts, which can't be judged from here: " + calls_text(unjudged_));
  lines.emplace_back("  A transaction on more than 100 keys needs --resp-cross-key, and is then not atomic.");
  lines.emplace_back("  A script must name all its keys in KEYS, and can't use cmsgpack or struct.");
  return lines;
}

std::string CommandUsage::what_is_unknown() const {
  if (!has_statistics_) return "its commands were not checked";
  return unjudged_.empty() ? "" : "its transactions and scripts may fail";
}

}  // namespace ringkv::tools
