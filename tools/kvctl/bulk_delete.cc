#include <chrono>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/bulk_remove.h"
#include "ringkv/text.h"
#include "tools/common/standard_descriptors.h"
#include "tools/common/units.h"
#include "tools/kvctl/bulk_delete.h"
#include "tools/kvctl/files/key_reader.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/standard_output.h"
#include "util/request_retry.h"

namespace ringkv::tools {
namespace {

constexpr std::chrono::seconds kCountingPatience{3};
constexpr size_t kKeysPerBatch = 1024;

Result<RemoveOptions> remove_options(Session& session, const WriteFlags& flags) {
  const Result<PutOptions> options = session.write_options(flags);
  if (!options.ok()) return options.status();
  return RemoveOptions{options->bucket,  options->w,       options->durability,
                       options->primary, options->timeout, options->scope};
}

int count_matches(Session& session, const DeletePrefixVerb& verb) {
  ScanOptions options = session.scan_options();
  options.prefix = verb.prefix;
  options.after = verb.after;
  const auto give_up_at = std::chrono::steady_clock::now() + kCountingPatience;
  uint64_t keys = 0;
  do {
    const Result<ScanPage> page =
        with_retries(RetryRule::for_timeout(options.timeout), [&] { return session.store().scan(options); });
    if (!page.ok()) return fail(page.status());
    keys += page->entries.size();
    options.after = page->after;
  } while (!options.after.empty() && std::chrono::steady_clock::now() < give_up_at);
  complain("nothing was changed; repeat the command with --yes to delete " +
           std::string(options.after.empty() ? "" : "at least ") + counted(keys, "key") +
           " with the prefix " + display_key(verb.prefix));
  return kConditionNotMet;
}

void report_deleted(const Session& session, uint64_t keys) {
  if (session.target().json) line_out(R"({"deleted":)" + std::to_string(keys) + '}');
  complain("deleted " + counted(keys, "key"));
}

// It doesn't use fail(), whose advice about --op-id is for a single key.
int report_stopped(uint64_t keys, const Status& why, const std::string& advice) {
  complain(why.to_string());
  if (why.reason() != StatusReason::kNoSuchBucket)
    complain("stopped after deleting at least " + counted(keys, "key") + "; " + advice);
  return exit_code_of(why);
}

// Returns no keys at the end of the input.
Result<std::vector<std::string>> next_batch(KeyReader& reader) {
  std::vector<std::string> keys;
  while (keys.size() < kKeysPerBatch) {
    Result<std::optional<std::string>> key = reader.next();
    if (!key.ok()) return key.status();
    std::optional<std::string>& read = *key;
    if (!read) break;
    keys.push_back(std::move(*read));
  }
  return keys;
}

}  // namespace

int run_delete_prefix(Session& session, const DeletePrefixVerb& verb) {
  if (!verb.yes) return count_matches(session, verb);
  const Result<RemoveOptions> options = remove_options(session, verb.write);
  if (!options.ok()) return fail(options.status());
  Progress progress("deleted");
  RemoveProgress last{.after = verb.after};
  const auto on_progress = [&](const RemoveProgress& now) {
    last = now;
    // A cursor must not lead a later run past keys that this one may have missed.
    if (!now.gaps.shortfall.empty()) last.after = verb.after;
    progress.update(counted(now.removed, "key"),
                    now.share_done > 0 ? std::optional(now.share_done) : std::nullopt);
    return true;
  };
  const Result<RemoveProgress> done =
      remove_prefix(session.store(), verb.prefix,
                    {*options, verb.after, on_progress, announced_hint_wait(), /*strict=*/false});
  progress.clear();
  if (!done.ok()) {
    const std::string resume = last.after.empty() ? "" : " with --after " + base64(last.after);
    return report_stopped(last.removed, done.status(), "the same command" + resume + " deletes the rest");
  }
  report_deleted(session, done->removed);
  return end_with_gaps(done->gaps, "keys may be left, so repeat the command later", verb.strict);
}

int run_delete_list(Session& session, const DeleteListVerb& verb) {
  if (Status status = check_standard_input(); !status.ok()) return fail(status);
  const Result<RemoveOptions> options = remove_options(session, verb.write);
  if (!options.ok()) return fail(options.status());
  const Result<BulkJob> job = begin_job(session);
  if (!job.ok()) return fail(job.status());
  KeyReader reader(std::cin, verb.raw);
  Progress progress("deleted");
  uint64_t deleted = 0;
  while (true) {
    const Result<std::vector<std::string>> keys = next_batch(reader);
    Status status = keys.ok() ? job->check_bucket() : keys.status();
    if (status.ok()) status = remove_keys(session.store(), *keys, *options);
    if (!status.ok()) {
      progress.clear();
      return report_stopped(deleted, status, "it is safe to delete the same keys again");
    }
    if (keys->empty()) break;
    deleted += keys->size();
    progress.update(counted(deleted, "key"), std::nullopt);
  }
  progress.clear();
  report_deleted(session, deleted);
  return kDone;
}

}  // namespace ringkv::tools
