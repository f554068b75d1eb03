#include <algorithm>
#include <limits>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/terminal_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

constexpr uint64_t kNoLimit = std::numeric_limits<uint64_t>::max();

std::string listed_json(const ScanEntry& entry) {
  std::string json = key_json(entry.key);
  if (entry.type != ValueType::kString)
    json.insert(json.size() - 1, R"(,"type":")" + std::string(name_of(entry.type)) + '"');
  return json;
}

// With -0 a key that holds a zero byte would be read as two other keys, so it is left out and named.
bool print_key(const ScanEntry& entry, const ScanVerb& verb, bool json) {
  const std::string& key = entry.key;
  if (!verb.raw) {
    line_out(json ? listed_json(entry) : for_standard_output(escaped(key)));
    return true;
  }
  if (key.find('\0') != std::string::npos) {
    complain("key " + display_key(key) + " contains a zero byte, so -0 can't print it; scan without -0 can");
    return false;
  }
  write_out(key + '\0');
  return true;
}

}  // namespace

int run(Session& session, const ScanVerb& verb) {
  const bool json = session.target().json;
  ScanOptions options = session.scan_options();
  options.prefix = verb.prefix;
  options.after = verb.after;
  uint64_t left = verb.limit == 0 ? kNoLimit : verb.limit;
  bool printed_all = true;
  do {
    options.limit = left == kNoLimit ? 0 : static_cast<uint32_t>(std::min<uint64_t>(left, UINT32_MAX));
    const Result<ScanPage> page = session.store().scan(options);
    if (!page.ok()) {
      flush_out();
      return fail(page.status());
    }
    for (const ScanEntry& entry : page->entries) printed_all &= print_key(entry, verb, json);
    if (left != kNoLimit) left -= std::min<uint64_t>(left, page->entries.size());
    options.after = page->after;
  } while (!options.after.empty() && left > 0);
  if (json) line_out(cursor_json(options.after));
  if (!json && !options.after.empty())
    complain("there are more keys; continue with --after " + base64(options.after));
  return printed_all ? kDone : kWrongUse;
}

}  // namespace ringkv::tools
