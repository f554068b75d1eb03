#include <chrono>

#include "ringkv/json.h"
#include "tools/kvctl/outage.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {

int run(Session& session, const WatchVerb& verb) {
  end_with_reader();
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
