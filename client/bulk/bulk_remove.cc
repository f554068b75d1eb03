#include "ringkv/bulk_remove.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "client/bulk/removals.h"
#include "ringkv/bulk_job.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

// A cursor is a storage key in base64: the token, the bucket's stored name, a zero byte and the key. Between
// the keys of the bucket, it may be only a token, which kBehindBuckets may follow.
constexpr std::string_view kBehindBuckets = "\xff";
// Behind a stored name, this byte sorts after all keys of that bucket and before any other bucket.
constexpr char kBehindKeys = '\x01';

// Returns an empty name if the cursor has none.
std::string stored_name_in(const std::string& cursor) {
  const std::string position = from_base64(cursor).value_or("");
  const std::string named = position.substr(std::min(position.size(), sizeof(uint64_t)));
  return named == kBehindBuckets ? "" : named.substr(0, named.find('\0'));
}

// Returns an equal cursor that names the bucket, so that a later call can tell it from a new one.
std::string cursor_with_bucket(const std::string& cursor, const SurveyedBucket& bucket) {
  if (cursor.empty() || !stored_name_in(cursor).empty()) return cursor;
  const BucketInfo& settings = bucket.settings;
  if (settings.name.empty()) return cursor;
  const std::string position = from_base64(cursor).value_or("");
  std::string named = position.substr(0, sizeof(uint64_t)) +
                      stored_bucket(settings.name, bucket.generation, separator_from(settings.separator));
  if (position.size() > sizeof(uint64_t)) named += kBehindKeys;
  return base64(named);
}

Status check_cursor_fits(const std::string& cursor, const SurveyedBucket& bucket) {
  const std::string stored = stored_name_in(cursor);
  if (stored.empty() || bucket_generation(stored) >= bucket.generation) return {};
  return invalid_argument(cat("the bucket ", display_key(bucket.settings.name),
                              " was dropped and created again since this cursor was made; without the "
                              "cursor, the delete covers the new bucket"))
      .with_reason(StatusReason::kNoSuchBucket);
}

// All keys of a group have the same token, so a cursor says nothing about the progress there.
double share_before(const std::string& cursor, std::string_view prefix, const BucketInfo& bucket) {
  if (cursor.empty()) return 1;
  if (names_group(prefix, separator_from(bucket.separator))) return 0;
  const std::string position = from_base64(cursor).value_or("");
  double share = 0;
  for (size_t i = 0; i < std::min<size_t>(position.size(), 4); ++i)
    share += std::ldexp(static_cast<uint8_t>(position[i]), -8 * static_cast<int>(i + 1));
  return share;
}

// An export that sees every acknowledged write reads all sites, so a local delete scans instead.
Result<ExportPage> list_doomed_keys(Store& store, const ExportOptions& options, bool is_local) {
  if (!is_local) return WholeKeys(store).export_page(options);
  Result<ScanPage> scanned = store.scan({.bucket = options.bucket,
                                         .prefix = options.prefix,
                                         .after = options.after,
                                         .timeout = options.timeout,
                                         .scope = Scope::kLocal});
  if (!scanned.ok()) return scanned.status();
  ExportPage page;
  page.after = std::move(scanned->after);
  for (ScanEntry& entry : scanned->entries) page.keys.push_back({0, "", {std::move(entry.key)}});
  return page;
}

Status remove_page(Store& store, const BulkJob& job, const ExportPage& page, const RemoveOptions& options) {
  std::vector<std::string> keys;
  for (const ExportedKey& exported : page.keys) keys.push_back(exported.whole.key);
  const bool has_read_all_writes = options.scope != Scope::kLocal && page.degraded.empty();
  if (has_read_all_writes) return job.remove_exported(keys, options);
  if (Status status = job.check_bucket(); !status.ok()) return status;
  return remove_keys(store, keys, options);
}

Result<RemoveProgress> remove_pages(Store& store, const BulkJob& job, std::string_view prefix,
                                    const RemovePrefixOptions& options, ReadGaps gaps) {
  ExportOptions listing = job.export_options();
  listing.prefix = prefix;
  listing.after = options.after;
  listing.values = false;
  const bool is_local = options.remove.scope == Scope::kLocal;
  RemoveProgress progress{.after = options.after, .gaps = std::move(gaps)};
  do {
    const Result<ExportPage> page = with_retries(RetryRule::for_timeout(listing.timeout),
                                                 [&] { return list_doomed_keys(store, listing, is_local); });
    if (!page.ok()) return page.status();
    job.note_page(*page, progress.gaps);
    if (Status status = remove_page(store, job, *page, options.remove); !status.ok()) return status;
    listing.after = page->after;
    progress.removed += page->keys.size();
    progress.share_done = share_before(page->after, prefix, job.bucket().settings);
    progress.after = cursor_with_bucket(page->after, job.bucket());
    if (options.on_progress && !options.on_progress(progress)) break;
  } while (!listing.after.empty());
  return progress;
}

}  // namespace

Status remove_keys(Store& store, const std::vector<std::string>& keys, const RemoveOptions& options) {
  return run_removals(store, keys, options, /*owners_read=*/0);
}

Result<RemoveProgress> remove_prefix(Store& store, std::string_view prefix,
                                     const RemovePrefixOptions& options) {
  if (prefix.empty())
    return invalid_argument("the prefix is empty, which would delete every key of the bucket");
  const Result<BulkJob> job = BulkJob::begin(store, options.remove.bucket, options.remove.timeout);
  if (!job.ok()) return job.status();
  if (Status status = check_cursor_fits(options.after, job->bucket()); !status.ok()) return status;
  const Result<ReadGaps> gaps = job->await_hints(options.hints, options.remove.scope);
  if (!gaps.ok()) return gaps.status();

  Result<RemoveProgress> done = remove_pages(store, *job, prefix, options, *gaps);
  if (!done.ok()) return done;
  if (Status status = job->check_bucket(); !status.ok()) return status;
  if (done->gaps.shortfall.empty() || !options.strict) return done;
  return unavailable(
      cat("the keys that were found are deleted, but others may be left: ", done->gaps.shortfall,
          "; repeat the call later without a cursor, or set RemovePrefixOptions::strict to false"));
}

}  // namespace ringkv
