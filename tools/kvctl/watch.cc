#include <chrono>

#include "ringkv/json.h"
#include "tools/kvctl/group_lines.h"
#include "tools/kvctl/outage.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

int watch_prefix(Session& session, const WatchVerb& verb) {
  const Target& target = session.target();
  GroupWatchOptions options{.bucket = target.bucket, .prefix = *verb.prefix, .timeout = target.timeout};
  OutageRetry retry;
  GroupLines lines;
  while (true) {
    const Result<GroupChanges> answer = retry.call([&](std::chrono::milliseconds wait) {
      options.wait = wait;
      return session.store().watch_group(options);
    });
    if (!answer.ok()) return fail(answer.status());
    options.after = answer->after;
    write_out(lines.lines_of(*answer));
    flush_out();
    if (verb.once && !answer->more) return kDone;
  }
}

}  // namespace

int run(Session& session, const WatchVerb& verb) {
  end_with_reader();
  if (verb.prefix) return watch_prefix(session, verb);
  const Target& target = session.target();
  WatchOptions options{.bucket = target.bucket, .after = verb.after, .timeout = target.timeout};
  OutageRetry retry;
  while (true) {
    const Result<WatchResult> result = retry.call([&](std::chrono::milliseconds wait) {
      options.wait = wait;
      return session.store().watch(verb.key, options);
    });
    if (!result.ok()) return fail(result.status());
    options.after = result->after;
    if (!result->changed) continue;
    line_out(to_json({.key = verb.key, .bucket = target.bucket}, *result));
    flush_out();
    if (verb.once) return kDone;
  }
}

}  // namespace ringkv::tools
