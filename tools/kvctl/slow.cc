// kvctl slow: the requests that have failed or were slow.
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/kvctl/asked.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/text/table.h"
#include "tools/kvctl/text/terminal_text.h"

namespace ringkv::tools {
namespace {

struct SlowVerb {
  std::optional<uint64_t> limit;
  bool only_failed = false;
  std::optional<std::string> bucket;
};

constexpr size_t kSlowRowsDefault = 20;

std::string slow_name_text(const std::string& name) { return name.empty() ? "(default)" : escaped(name); }

Row slow_request_row(const SlowRequest& request) {
  const auto ms = [](uint64_t micros) {
    return micros == 0 ? "-" : decimal(static_cast<double>(micros) / 1e3, 1);
  };
  return {utc_text(request.time_ms).substr(0, 19) + 'Z',
          request.node,
          escaped(request.client),
          request.operation,
          request.code,
          ms(request.total_us),
          ms(request.queue_us),
          ms(request.forward_us),
          ms(request.read_us),
          ms(request.write_us),
          request.last_owner.empty() ? "-" : request.last_owner,
          slow_name_text(request.bucket),
          request.key_hidden ? "(hidden)" : for_standard_output(display_key(request.key))};
}

std::string slow_counts_text(const std::string& heading, const std::vector<SlowCount>& counts) {
  if (counts.empty()) return "";
  std::vector<Row> rows = {{heading + " (last 15 min)", "slow", "failed"}};
  for (const SlowCount& count : counts)
    rows.push_back({slow_name_text(count.name), std::to_string(count.slow), std::to_string(count.failed)});
  return '\n' + table(rows, {1, 2});
}

std::string slow_requests_text(const SlowRequestsOfAll& all, bool only_failed) {
  if (all.requests.empty())
    return only_failed ? "no failed request is recorded\n" : "no slow or failed request is recorded\n";
  std::vector<Row> rows = {{"time", "node", "client", "op", "code", "total", "queue", "forward", "read",
                            "write", "last", "bucket", "key"}};
  for (const SlowRequest& request : all.requests) rows.push_back(slow_request_row(request));
  std::string text =
      table(rows, {5, 6, 7, 8, 9}) + "Durations are in ms. `last` is the owner that was awaited last.";
  if (std::ranges::any_of(all.requests, &SlowRequest::failed)) text += " --json gives each failure's reason.";
  if (all.omitted > 0) text += " Raise --limit to see " + std::to_string(all.omitted) + " more.";
  return text + '\n';
}

// The first answer names the members, because a token for keys may lack the right to list them.
int run_slow(Session& session, const SlowVerb& verb) {
  const auto ask = [&session](const std::string& member) { return session.admin().slow_requests(member); };
  const Result<SlowReport> first = ask("");
  if (!first.ok()) return fail(first.status());
  std::vector<MemberInfo> members;
  for (const std::string& name : first->members) members.push_back({.name = name});
  const Asked<SlowReport> asked = ask_each(members, ask);
  const size_t limit_default = session.target().json ? SlowSelection().limit : kSlowRowsDefault;
  const SlowRequestsOfAll all = together(
      asked,
      {.limit = verb.limit.value_or(limit_default), .only_failed = verb.only_failed, .bucket = verb.bucket});
  if (session.target().json) return finish(asked, to_json(all) + '\n');
  return finish(asked, slow_requests_text(all, verb.only_failed) + slow_counts_text("client", all.clients) +
                           slow_counts_text("bucket", all.buckets));
}

}  // namespace

void add_slow(CommandLine& line) {
  auto& asked = line.keep<SlowVerb>();
  CLI::App& slow = line.verb(
      "slow",
      "List the latest requests that have failed or were slow\n"
      "It shows where each one spent its time, and the clients and buckets that have the most of them. "
      "With --bucket, it lists only that bucket's requests. "
      "Without the role monitor, you see only your token's requests. A key is shown only if you may read it.",
      "kvctl slow --failed");
  slow.add_option("--limit", asked.limit, "List the newest N requests (default: 20, or 1000 with --json)")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  slow.add_flag("--failed", asked.only_failed, "List only the requests that have failed");
  line.when_given(slow, [&]() -> Verb {
    (void)line.words(slow);
    asked.bucket = line.bucket();
    return {&run_slow, asked};
  });
}

}  // namespace ringkv::tools
