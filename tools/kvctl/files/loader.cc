#include "tools/kvctl/files/loader.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

// The entry itself is at fault: no other try and no other node will take it.
bool is_refusal(const Status& status) {
  if (status.reason() == StatusReason::kBucketFull) return false;
  return status.code() == StatusCode::kInvalidArgument || status.code() == StatusCode::kTooLarge ||
         status.code() == StatusCode::kTooManySiblings;
}

Status refusal_of(const LoadEntry& entry, size_t values_stored, const Status& why) {
  if (values_stored == 0) return why;
  return {why.code(), "only " + std::to_string(values_stored) + " of its " +
                          std::to_string(entry.values.size()) + " values are stored: " + why.message()};
}

Status failure_of(uint64_t line, const std::string& key, const Status& last, bool may_be_stored) {
  const std::string where = (line == 0 ? "key " + display_key(key) : "line " + std::to_string(line)) + ": ";
  if (!may_be_stored || last.code() == StatusCode::kUnknownOutcome)
    return {last.code(), where + last.message()};
  return unknown_outcome(where + "an earlier try may have been stored; the last one: " + last.message());
}

uint64_t bytes_of(const LoadEntry& entry) {
  uint64_t bytes = entry.key.size();
  for (const std::string& value : entry.values) bytes += value.size();
  for (const ValueEntry& one : entry.entries) bytes += sizeof one + one.name.size() + one.value.size();
  return bytes;
}

bool needs_import(const LoadEntry& entry) {
  constexpr size_t kPutSiblingsMax = 100;
  constexpr uint64_t kPutSiblingsBytesMax = uint64_t{64} << 20;
  return entry.type != ValueType::kString || !entry.expires_at_ms.empty() ||
         entry.values.size() > kPutSiblingsMax || bytes_of(entry) > kPutSiblingsBytesMax;
}

std::optional<std::chrono::milliseconds> ttl_of(const LoadEntry& entry, size_t value, uint64_t now_ms) {
  if (entry.expires_at_ms.empty() || entry.expires_at_ms[value] == 0) return entry.ttl;
  const std::chrono::milliseconds left(static_cast<int64_t>(entry.expires_at_ms[value] - now_ms));
  return std::clamp(left, std::chrono::milliseconds(1), kLoadTtlMax);
}

}  // namespace

bool may_pass(const Status& status) {
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kOverloaded ||
         status.code() == StatusCode::kUnknownOutcome || status.code() == StatusCode::kStaleEpoch;
}

Loader::Loader(Store& store, PutOptions options, LoaderLimits limits, Refused refused, SurveyedClock clock)
    : store_(store),
      whole_keys_(store),
      options_(std::move(options)),
      limits_(limits),
      refused_(std::move(refused)),
      clock_(clock) {}

// Callbacks hold `this`: none may be left.
Loader::~Loader() { (void)finish(); }

template <class Condition>
void Loader::wait_until(std::unique_lock<std::mutex>& lock, Condition condition) {
  run_errands(lock);
  while (!condition()) {
    changed_.wait(lock, [&] { return condition() || !retries_.empty() || !refusals_.empty(); });
    run_errands(lock);
  }
}

void Loader::run_errands(std::unique_lock<std::mutex>& lock) {
  while (!refusals_.empty()) {
    const auto [job, why] = std::move(refusals_.front());
    refusals_.pop_front();
    lock.unlock();
    refused_(job->position, job->text, why);
    lock.lock();
    settle(job->position);
  }
  if (retries_.empty()) return;
  lock.unlock();
  std::this_thread::sleep_for(limits_.retry_after);
  lock.lock();
  std::deque<JobPointer> due;
  due.swap(retries_);
  lock.unlock();
  for (const JobPointer& job : due) submit(job);
  lock.lock();
}

Status Loader::add(const Position& position, LoadEntry entry, std::string text) {
  auto job =
      std::make_shared<Job>(Job{.position = position, .entry = std::move(entry), .text = std::move(text)});
  job->bytes = bytes_of(job->entry) + job->text.size();
  std::unique_lock lock(mutex_);
  lines_.emplace(std::pair(position.line, position.row), std::nullopt);
  // The first import goes alone, because a node of release 0.1.0 closes the connection when it gets one.
  job->is_import =
      needs_import(job->entry) && (imports_ != Imports::kReplaced || job->entry.type != ValueType::kString);
  const bool goes_alone = job->is_import && imports_ == Imports::kUntried;
  job->tries_imports = goes_alone;
  wait_until(lock, [&] {
    if (!failure_.ok() || keys_.empty()) return true;
    return !goes_alone && keys_.size() < limits_.entries_max && !keys_.contains(job->entry.key) &&
           bytes_ + job->bytes <= limits_.bytes_max;
  });
  if (!failure_.ok()) return failure_;
  keys_.insert(job->entry.key);
  bytes_ += job->bytes;
  lock.unlock();
  submit(job);
  if (!goes_alone) return {};
  lock.lock();
  wait_until(lock, [&] { return keys_.empty(); });
  return failure_;
}

void Loader::skip(const Position& position) {
  const std::lock_guard lock(mutex_);
  settle(position);
}

// The first value of a key is a blind put, which replaces what is there; further ones are put beside it.
// In a consistent bucket each value replaces the one before, and an empty context would demand an absent key.
void Loader::submit(const JobPointer& job) {
  if (job->is_import) {
    return whole_keys_.import_key(
        whole_key_of(job->entry, clock_.now_ms()),
        {.bucket = options_.bucket, .w = options_.w, .timeout = options_.timeout},
        [this, job](const Result<PutReceipt>& receipt) { on_answer(job, receipt.status()); });
  }
  PutOptions options = options_;
  if (job->next_value > 0 && !job->is_consistent) options.context = Context();
  options.operation_id = job->operation_id;
  options.ttl = ttl_of(job->entry, job->next_value, clock_.now_ms());
  store_.put(job->entry.key, job->entry.values[job->next_value], options,
             [this, job](const Result<PutReceipt>& receipt) {
               if (receipt.ok()) job->is_consistent = receipt->revision != 0;
               on_answer(job, receipt.status());
             });
}

// The first import of a cluster is FORBIDDEN if a member runs release 0.1.0, and UNAVAILABLE if one is
// down.
bool Loader::falls_back_to_puts(Job& job, const Status& status) {
  if (!job.tries_imports) return false;
  const std::lock_guard lock(mutex_);
  if (status.ok()) imports_ = Imports::kWork;
  const bool is_impossible =
      status.code() == StatusCode::kForbidden ||
      (status.code() == StatusCode::kUnavailable && job.tries + 1 >= limits_.tries_max);
  if (!is_impossible || job.entry.type != ValueType::kString) return false;
  imports_ = Imports::kReplaced;
  job.is_import = job.tries_imports = false;
  job.tries = 0;
  return true;
}

// What is unknown is asked for by its name, so as not to be stored twice. Where that doesn't tell (its node
// is gone and the value isn't in the record, say) it is put anew in the end: the line must be stored.
void Loader::note_outcome(Job& job, const Status& status) const {
  job.may_be_stored = !status.ok() && (job.may_be_stored || status.code() == StatusCode::kUnknownOutcome);
  job.repetitions = job.operation_id.empty() ? 0 : job.repetitions + 1;
  job.operation_id = !job.is_import && job.repetitions < limits_.repetitions_max ? status.operation_id() : "";
}

// An overloaded cluster that still stores other entries only slows the load down, so its refusal costs no
// try.
bool Loader::may_try_again(Job& job, const Status& status) const {
  if (!may_pass(status) || !failure_.ok()) return false;
  const bool has_progressed = std::exchange(job.stored_before, stored_) != stored_;
  if (has_progressed && status.code() == StatusCode::kOverloaded) return true;
  return !job.operation_id.empty() || ++job.tries < limits_.tries_max;
}

void Loader::on_answer(const JobPointer& job, const Status& status) {
  note_outcome(*job, status);
  if (falls_back_to_puts(*job, status) ||
      (status.ok() && !job->is_import && ++job->next_value < job->entry.values.size())) {
    submit(job);
    return;
  }
  const std::lock_guard lock(mutex_);
  if (may_try_again(*job, status)) {
    retries_.push_back(job);
  } else {
    keys_.erase(job->entry.key);
    bytes_ -= job->bytes;
    if (status.ok()) {
      ++stored_;
      settle(job->position);
    } else if (is_refusal(status)) {
      refusals_.emplace_back(job, refusal_of(job->entry, job->next_value, status));
    } else if (failure_.ok() || (job->may_be_stored && failure_.code() != StatusCode::kUnknownOutcome)) {
      // An unknown outcome replaces an earlier failure, whose exit code would say that nothing was written.
      failure_ = failure_of(job->position.line, job->entry.key, status, job->may_be_stored);
    }
  }
  changed_.notify_all();
}

void Loader::settle(const Position& position) {
  lines_[{position.line, position.row}] = position;
  for (auto line = lines_.begin(); line != lines_.end() && line->second; line = lines_.erase(line))
    acknowledged_ = *line->second;
}

Status Loader::finish() {
  std::unique_lock lock(mutex_);
  wait_until(lock, [&] { return keys_.empty(); });
  run_errands(lock);
  return failure_;
}

Position Loader::acknowledged() const {
  const std::lock_guard lock(mutex_);
  return acknowledged_;
}

bool Loader::has_replaced_imports() const {
  const std::lock_guard lock(mutex_);
  return imports_ == Imports::kReplaced;
}

uint64_t Loader::stored() const {
  const std::lock_guard lock(mutex_);
  return stored_;
}

}  // namespace ringkv::tools
