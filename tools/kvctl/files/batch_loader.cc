#include "tools/kvctl/files/batch_loader.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "tools/kvctl/files/preflight.h"

namespace ringkv::tools {
namespace {

constexpr uint64_t kBatchBytesMax = uint64_t{64} << 20;
// A smaller batch would save little, and the survey before it costs two round trips.
constexpr size_t kBulkRowsMin = 4096;
constexpr size_t kBulkRowsOfPartitionMin = 4;

// An import ignores the limits of an ordered bucket's groups. A bulk import waits for all sites, and it can't
// say which row has filled the bucket.
bool suits_bulk_imports(const BucketInfo& bucket) {
  return bucket.conflict != "consistent" && bucket.separator.empty() && bucket.scope != Scope::kLocal &&
         bucket.max_bytes == 0;
}

bool may_send_bulk_imports(Session& session, const BulkJob& job) {
  if (!suits_bulk_imports(job.bucket().settings) || session.target().scope == Scope::kLocal) return false;
  const Result<bool> is_admin = session.is_admin();
  return is_admin.ok() && *is_admin;
}

// A node would give the bucket's ttl to the put of such a row.
WholeKey with_bucket_ttl(const LoadEntry& entry, const BucketInfo& bucket, uint64_t now_ms) {
  WholeKey whole = whole_key_of(entry, now_ms);
  if (bucket.ttl_ms == 0 || entry.ttl || needs_import(entry)) return whole;
  for (Sibling& sibling : whole.siblings) sibling.expires_at_ms = now_ms + bucket.ttl_ms;
  return whole;
}

// The exit code of the failure would otherwise say that nothing was written.
Status after_doubtful_import(const Status& failure) {
  const bool is_certain = failure.ok() || failure.reason() == StatusReason::kNoSuchBucket;
  if (is_certain || failure.code() == StatusCode::kUnknownOutcome) return failure;
  return unknown_outcome(failure.message() + "; an earlier try may have stored this row or later ones");
}

}  // namespace

BatchLoader::BatchLoader(Session& session, const BulkJob& job, const SurveyedClock& clock,
                         Loader::Refused refused, BeforeRow before_row)
    : session_(session),
      job_(job),
      clock_(clock),
      before_row_(std::move(before_row)),
      gathers_(may_send_bulk_imports(session, job)),
      singles_(session.store(), session.put_options(), LoaderLimits::for_timeout(session.target().timeout),
               std::move(refused), clock) {}

Status BatchLoader::add(const Position& position, LoadEntry entry, std::string text) {
  if (!failure_.ok()) return failure_;
  const bool begins_batch = gathers_ && fits_bulk_import(entry);
  if (batch_.empty() && !begins_batch) return singles_.add(position, std::move(entry), std::move(text));

  if (batch_.empty()) batch_begun_ = std::chrono::steady_clock::now();
  batch_.add(position, std::move(entry), text);
  return send_batch_if_due();
}

Status BatchLoader::skip(const Position& position) {
  if (!failure_.ok()) return failure_;
  if (batch_.empty()) {
    singles_.skip(position);
    return {};
  }
  batch_.add_skipped(position);
  return send_batch_if_due();
}

Status BatchLoader::send_batch_if_due() {
  const bool is_old = batch_age_max_ && std::chrono::steady_clock::now() - batch_begun_ >= *batch_age_max_;
  return is_old || batch_.bytes() >= kBatchBytesMax ? finish() : Status();
}

// The order of one key's rows holds, because bulk imports and single writes are never under way together.
Status BatchLoader::finish() {
  if (failure_.ok()) failure_ = singles_.finish();
  if (!failure_.ok()) return failure_;

  const std::vector<BulkImportOutcome> outcomes = import_batch();
  stored_in_bulk_ += static_cast<uint64_t>(std::ranges::count(outcomes, BulkImportOutcome::kStored));
  const Status stopped = write_remaining_rows(outcomes);
  failure_ = singles_.finish();
  if (std::ranges::count(outcomes, BulkImportOutcome::kDoubtful) > 0)
    failure_ = after_doubtful_import(failure_);
  if (failure_.ok()) failure_ = stopped;

  batch_.clear();
  return failure_;
}

// Returns nothing if the batch must go singly. A member that is down needs hints, and only single writes
// leave them.
std::optional<Survey> BatchLoader::survey_for_bulk() const {
  if (batch_.size() < std::max(kBulkRowsMin, kBulkRowsOfPartitionMin * job_.survey().partitions)) return {};

  Result<Survey> survey = survey_of_bucket(session_);
  if (!survey.ok() || survey->ring_is_changing || survey->buckets.size() != 1) return {};
  const SurveyedBucket& bucket = survey->buckets.front();
  if (bucket.generation != job_.bucket().generation || !suits_bulk_imports(bucket.settings)) return {};
  if (!std::ranges::all_of(survey->members, &SurveyedMember::up)) return {};
  return *std::move(survey);
}

std::vector<BulkImportOutcome> BatchLoader::import_batch() {
  const std::optional<Survey> survey = survey_for_bulk();
  if (!survey) return std::vector(batch_.size(), BulkImportOutcome::kNotWritten);

  std::vector<std::string_view> keys;
  keys.reserve(batch_.size());
  for (size_t i = 0; i < batch_.size(); ++i) keys.push_back(batch_.key(i));
  const auto content_of = [&](size_t index) -> std::optional<WholeKey> {
    const std::optional<LoadEntry> entry = keys[index].empty() ? std::nullopt : batch_.entry_for_bulk(index);
    if (!entry) return std::nullopt;
    return with_bucket_ttl(*entry, survey->buckets.front().settings, clock_.now_ms());
  };
  return import_in_bulk(session_.store(), *survey, keys, content_of, session_.target().timeout);
}

Status BatchLoader::write_remaining_rows(const std::vector<BulkImportOutcome>& outcomes) {
  const auto is_done = [&](size_t index) {
    return outcomes[index] == BulkImportOutcome::kStored || batch_.key(index).empty();
  };
  for (size_t i = 0; i < batch_.size(); ++i) {
    const Position& position = batch_.position(i);
    if (is_done(i)) {
      const bool ends_done_rows = i + 1 == batch_.size() || !is_done(i + 1);
      if (ends_done_rows) singles_.skip(position);
      continue;
    }
    if (Status status = before_row_ ? before_row_() : Status(); !status.ok()) return status;
    const bool reads_first = outcomes[i] == BulkImportOutcome::kDoubtful;
    Status status = singles_.add(position, batch_.take_entry(i), std::string(batch_.text(i)), reads_first);
    if (!status.ok()) return status;
  }
  return {};
}

}  // namespace ringkv::tools
