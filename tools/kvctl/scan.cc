#include <algorithm>
#include <limits>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/dump_omissions.h"
#include "tools/kvctl/preflight.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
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
    line_out(json ? listed_json(entry) : escaped(key));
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

int run(Session& session, const DumpVerb&) {
  if (Status status = warn_of_hints(session, "this dump may lack puts and deletes"); !status.ok())
    return fail(status);
  const Result<std::vector<BucketInfo>> buckets = visible_buckets(session);
  if (!buckets.ok()) return fail(buckets.status());
  DumpOmissions omissions(*buckets, session.target().bucket);
  ScanOptions options = session.scan_options();
  options.values = true;
  Progress progress("dumped");
  Amount done;
  do {
    const Result<ScanPage> page = session.store().scan(options);
    if (!page.ok()) {
      flush_out();
      return fail(page.status());
    }
    for (const ScanEntry& entry : page->entries) {
      if (entry.values.empty()) continue;  // deleted since its key was found
      const std::string line = entry_json(entry);
      line_out(line);
      omissions.note(entry);
      ++done.lines;
      done.bytes += line.size() + 1;
    }
    progress.update(done);
    options.after = page->after;
  } while (!options.after.empty());
  flush_out();
  progress.clear();
  complain("dumped " + progress.summary(done));
  for (const std::string& omission : omissions.warnings()) complain("warning: " + omission);
  return kDone;
}

}  // namespace ringkv::tools
