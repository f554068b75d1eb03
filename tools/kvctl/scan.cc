#include <algorithm>
#include <chrono>
#include <limits>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/outage.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/terminal_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

constexpr uint64_t kNoLimit = std::numeric_limits<uint64_t>::max();

// With -0 a key that holds a zero byte would be read as two other keys, so it is left out and named.
bool print_key(const ScanEntry& entry, const ScanVerb& verb, bool json) {
  const std::string& key = entry.key;
  if (!verb.raw) {
    line_out(json ? typed_key_json(entry.key, entry.type) : for_standard_output(escaped(key)));
    return true;
  }
  if (key.find('\0') != std::string::npos) {
    complain("key " + display_key(key) + " contains a zero byte, so -0 can't print it; scan without -0 can");
    return false;
  }
  write_out(key + '\0');
  return true;
}

void print_cursor(const std::string& after, bool json) {
  if (json) {
    line_out(cursor_json(after));
  } else if (!after.empty()) {
    complain("there are more keys; continue with --after " + base64(after));
  }
}

// Reads the pages of a scan. With --follow there is no last page.
class ScanPager {
 public:
  ScanPager(Session& session, const ScanVerb& verb)
      : session_(session), follow_(verb.follow), options_(session.scan_options()) {
    options_.prefix = verb.prefix;
    options_.after = verb.after;
    options_.from = verb.from;
    options_.until = verb.until;
    options_.reverse = verb.reverse;
    options_.index = verb.index;
  }

  // A limit of 0 asks for as many keys as fit.
  Result<ScanPage> next(uint32_t limit) {
    options_.limit = limit;
    Result<ScanPage> page = follow_ ? waiting_scan() : session_.store().scan(options_);
    if (!page.ok()) return page;
    if (!page->entries.empty()) above_last_key_ = page->entries.back().key + '\0';
    options_.after = page->after;
    // A cursor holds only within its range, so the range moves only at its end.
    if (page->after.empty() && !above_last_key_.empty()) options_.from = above_last_key_;
    return page;
  }

 private:
  Result<ScanPage> waiting_scan() {
    return retry_.call([this](std::chrono::milliseconds wait) {
      options_.wait = options_.after.empty() ? wait : std::chrono::milliseconds(0);
      return session_.store().scan(options_);
    });
  }

  Session& session_;
  const bool follow_;
  ScanOptions options_;
  std::string above_last_key_;  // the lowest key that can follow the last one read
  OutageRetry retry_;
};

}  // namespace

int run(Session& session, const ScanVerb& verb) {
  const bool json = session.target().json;
  if (verb.follow) end_with_reader();
  ScanPager pager(session, verb);
  uint64_t left = verb.limit == 0 ? kNoLimit : verb.limit;
  bool printed_all = true;
  std::string after;
  do {
    const Result<ScanPage> page =
        pager.next(left == kNoLimit ? 0 : static_cast<uint32_t>(std::min<uint64_t>(left, UINT32_MAX)));
    if (!page.ok()) {
      flush_out();
      return fail(page.status());
    }
    for (const ScanEntry& entry : page->entries) printed_all &= print_key(entry, verb, json);
    if (verb.follow) flush_out();
    if (left != kNoLimit) left -= std::min<uint64_t>(left, page->entries.size());
    after = page->after;
  } while ((verb.follow || !after.empty()) && left > 0);
  if (!verb.follow) print_cursor(after, json);
  return printed_all ? kDone : kWrongUse;
}

}  // namespace ringkv::tools
