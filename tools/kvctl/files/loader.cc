#include "tools/kvctl/files/loader.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

constexpr uint64_t kLoadBytesHeldMax = uint64_t{64} << 20;
constexpr int kRepetitionsMax = 3;  // of a put with an unknown outcome, under its operation id

// The entry itself is at fault: no other try and no other node will take it. Nor can a sibling be put
// beside a value that a client has updated meanwhile.
bool is_refusal(const Status& status) {
  if (status.reason() == StatusReason::kBucketFull || status.reason() == StatusReason::kNoSuchBucket)
    return false;
  return status.code() == StatusCode::kInvalidArgument || status.code() == StatusCode::kTooLarge ||
         status.code() == StatusCode::kTooManySiblings || status.code() == StatusCode::kConditionFailed;
}

Status refusal_of(const LoadEntry& entry, size_t values_stored, const Status& why) {
  if (values_stored == 0) return why;
  return {why.code(), "only " + std::to_string(values_stored) + " of its " +
                          std::to_string(entry.values.size()) + " values are stored: " + why.message()};
}

Status failure_of(uint64_t line, const std::string& key, const Status& last, bool may_be_stored) {
  const std::string where = (line == 0 ? "key " + display_key(key) : "line " + std::to_string(line)) + ": ";
  if (!may_be_stored || last.code() == StatusCode::kUnknownOutcome)
    return Status(last.code(), where + last.message()).with_reason(last.reason());
  return unknown_outcome(where + "an earlier try may have been stored; the last one: " + last.message());
}

}  // namespace

uint64_t entry_bytes_of(const LoadEntry& entry) {
  uint64_t bytes = entry.key.size();
  for (const std::string& value : entry.values) bytes += value.size();
  for (const ValueEntry& one : entry.entries) bytes += sizeof one + one.name.size() + one.value.size();
  return bytes;
}

bool needs_import(const LoadEntry& entry) {
  constexpr size_t kPutSiblingsMax = 100;
  constexpr uint64_t kPutSiblingsBytesMax = uint64_t{64} << 20;
  return entry.type != ValueType::kString || !entry.expires_at_ms.empty() ||
         entry.values.size() > kPutSiblingsMax || entry_bytes_of(entry) > kPutSiblingsBytesMax;
}

LoaderLimits LoaderLimits::for_timeout(std::chrono::milliseconds timeout) {
  LoaderLimits limits{{.bytes_max = kLoadBytesHeldMax}, RetryRule::for_timeout(timeout)};
  limits.retries.tries_min = kRepetitionsMax + 2;  // The put, its repetitions, and one new put.
  return limits;
}

Loader::Loader(Store& store, PutOptions options, const LoaderLimits& limits, Refused refused,
               SurveyedClock clock)
    : store_(store),
      options_(std::move(options)),
      rows_ahead_max_(limits.rows_ahead_max),
      refused_(std::move(refused)),
      clock_(clock),
      window_(limits.window, limits.retries, std::bind_front(&Loader::send, this),
              std::bind_front(&Loader::on_answer, this)) {}

Status Loader::add(const Position& position, LoadEntry entry, std::string text, bool reads_first) {
  lines_.emplace(std::pair(position.line, position.row), std::nullopt);
  const bool is_import = needs_import(entry);
  if (lines_.size() > rows_ahead_max_) window_.drain();
  if (!failure_.ok()) return failure_;

  const BulkWeight weight{.bytes = entry_bytes_of(entry) + text.size()};
  std::string key = entry.key;
  window_.add({position, std::move(entry), std::move(text), is_import, reads_first}, weight, std::move(key));
  window_.wait_for_followers();  // The next row of a pipe may be long in coming.
  window_.wait_for_room();
  return failure_;
}

void Loader::skip(const Position& position) {
  window_.wait_for_room();  // This handles the answers that have arrived.
  if (lines_.size() >= rows_ahead_max_) window_.drain();
  if (failure_.ok()) settle(position);
}

Status Loader::finish() {
  window_.drain();
  return failure_;
}

// The first value of a key is a blind put, which replaces what is there; further ones are put beside it.
// In a consistent bucket each value replaces the one before, and an empty context would demand an absent key.
void Loader::send(Job& job, Store::Callback<PutReceipt> reply) {
  if (!job.is_begun && !failure_.ok()) return reply(unavailable("not sent, because the load has failed"));
  job.is_begun = true;
  if (job.is_import) {
    return WholeKeys(store_).import_key(
        whole_key_of(job.entry, clock_.now_ms()),
        {.bucket = options_.bucket, .w = options_.w, .timeout = options_.timeout}, std::move(reply));
  }
  PutOptions options = options_;
  if (job.entry.values.empty()) return store_.remove(job.entry.key, options, std::move(reply));
  if (job.next_value > 0 && !job.is_consistent) options.context = Context();
  options.read_first = job.reads_first && job.next_value == 0;
  options.operation_id = job.operation_id;
  options.ttl = job.entry.ttl;
  store_.put(job.entry.key, job.entry.values[job.next_value], options, std::move(reply));
}

BulkStep Loader::on_answer(Job& job, const Result<PutReceipt>& answer, bool may_repeat) {
  const Status& status = answer.status();
  note_outcome(job, status);
  if (may_repeat && failure_.ok()) return BulkStep::kRepeat;
  if (answer.ok() && !job.is_import && ++job.next_value < job.entry.values.size()) {
    job.is_consistent = answer->revision != 0;
    return BulkStep::kContinue;
  }
  conclude(job, status);
  return BulkStep::kDone;
}

// What is unknown is asked for by its name, so as not to be stored twice. Where that doesn't tell (its node
// is gone and the value isn't in the record, say) it is put anew in the end: the line must be stored.
void Loader::note_outcome(Job& job, const Status& status) {
  job.may_be_stored = !status.ok() && (job.may_be_stored || status.code() == StatusCode::kUnknownOutcome);
  // The bucket's r may need more owners than its w, and the row must not fail for that.
  constexpr int kFailedReadsMax = 3;
  if (status.code() == StatusCode::kUnavailable && ++job.unavailable_answers == kFailedReadsMax)
    job.reads_first = false;
  job.repetitions = job.operation_id.empty() ? 0 : job.repetitions + 1;
  job.operation_id = !job.is_import && job.repetitions < kRepetitionsMax ? status.operation_id() : "";
}

void Loader::conclude(const Job& job, const Status& status) {
  const bool is_removal = job.entry.values.empty();
  if (status.ok() || (is_removal && status.code() == StatusCode::kNotFound)) {
    if (!is_removal) ++stored_;
    settle(job.position);
  } else if (is_refusal(status)) {
    refused_(job.position, job.text, refusal_of(job.entry, job.next_value, status));
    settle(job.position);
  } else if (failure_.ok() || (job.may_be_stored && failure_.code() != StatusCode::kUnknownOutcome)) {
    // An unknown outcome replaces an earlier failure, whose exit code would say that nothing was written.
    failure_ = failure_of(job.position.line, job.entry.key, status, job.may_be_stored);
  }
}

void Loader::settle(const Position& position) {
  lines_[{position.line, position.row}] = position;
  for (auto line = lines_.begin(); line != lines_.end() && line->second; line = lines_.erase(line))
    acknowledged_ = *line->second;
}

}  // namespace ringkv::tools
