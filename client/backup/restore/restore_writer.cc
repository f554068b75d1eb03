#include "client/backup/restore/restore_writer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "client/backup/bucket_walk.h"

namespace ringkv::backup {
namespace {

constexpr size_t kRestoreJobsMax = 256;
constexpr uint64_t kRestoreBytesHeldMax = uint64_t{8} << 20;
constexpr std::chrono::seconds kAnswerWaitMax{1};
// After a pause, the writer may catch up with this much of its rate.
constexpr std::chrono::milliseconds kRestoreBurst{50};

// Whether an interrupted import of `whole` can have left `found`.
bool is_part_of(const WholeKey& found, const WholeKey& whole) {
  return found.type == whole.type && found.entries == whole.entries &&
         std::all_of(found.siblings.begin(), found.siblings.end(), [&whole](const Sibling& sibling) {
           return std::find(whole.siblings.begin(), whole.siblings.end(), sibling) != whole.siblings.end();
         });
}

}  // namespace

struct RestoreWriter::Answer {
  uint64_t id = 0;
  Status status;
  bool found = false;  // by a get
  std::optional<ExportPage> page = {};
};

RestoreWriter::RestoreWriter(Store& store, const RestoreOptions& options,
                             std::set<std::string> consistent_buckets, RestoreJournal& journal,
                             RestoreReport& report)
    : store_(store),
      options_(options),
      consistent_buckets_(std::move(consistent_buckets)),
      journal_(journal),
      report_(report),
      answers_(std::make_shared<Answers>()) {}

void RestoreWriter::add(Action action, SelectedKey key) {
  const uint64_t bytes = payload_bytes(key.whole);
  while (Clock::now() < paid_until_) take_answers(paid_until_);
  const uint64_t id = next_id_++;
  jobs_.emplace(id, Job{action, std::move(key), bytes});
  bytes_held_ += bytes;
  send(id);
  // Waiting here, and not before the next key is sent, keeps the caller from reading a second large key.
  while (jobs_.size() >= kRestoreJobsMax || bytes_held_ >= kRestoreBytesHeldMax)
    take_answers(Clock::now() + kAnswerWaitMax);
}

void RestoreWriter::drain() {
  while (!jobs_.empty()) take_answers(Clock::now() + kAnswerWaitMax);
}

bool RestoreWriter::has_given_up() const {
  return is_forbidden_ || report_.failures.size() >= kRestoreFailuresMax;
}

void RestoreWriter::send(uint64_t id) {
  const Job& job = jobs_.at(id);
  if (job.action == Action::kWriteIfAbsent) {
    store_.get(job.key.whole.key, {.bucket = job.key.bucket, .timeout = options_.timeout},
               [answers = answers_, id](const Result<GetResult>& got) {
                 answers->add({id, got.status(), got.ok() && got->found()});
               });
  } else if (job.action == Action::kWriteIfDifferent || job.action == Action::kWriteIfPartial) {
    send_export(id, job);
  } else if (options_.dry_run) {
    answers_->add({id, Status()});
  } else if (job.action == Action::kDelete) {
    store_.remove(job.key.whole.key,
                  {.bucket = job.key.bucket,
                   .durability = Durability::kSynced,
                   .primary = true,
                   .timeout = options_.timeout},
                  [answers = answers_, id](const Result<PutReceipt>& done) {
                    answers->add({id, done.status()});
                  });
  } else {
    send_import(id, job);
  }
}

// A get would not do. It shows only the first expiry, and with a small r it can miss an acknowledged write.
void RestoreWriter::send_export(uint64_t id, const Job& job) {
  ExportOptions request = export_of_key({job.key.token, job.key.bucket, job.key.whole.key});
  request.timeout = options_.timeout;
  WholeKeys(store_).export_page(request, [answers = answers_, id](Result<ExportPage> page) {
    Answer answer{id, page.status()};
    if (page.ok()) answer.page = *std::move(page);
    answers->add(std::move(answer));
  });
}

void RestoreWriter::send_import(uint64_t id, const Job& job) {
  if (options_.bytes_per_second != 0) {
    const std::chrono::duration<double> cost(static_cast<double>(job.bytes) /
                                             static_cast<double>(options_.bytes_per_second));
    paid_until_ = std::max(paid_until_, Clock::now() - kRestoreBurst) +
                  std::chrono::duration_cast<Clock::duration>(cost);
  }
  // Such a key takes several requests, and a crash can come between them.
  if (job.bytes > kValueBytesMax && job.key.whole.siblings.size() > 1)
    journal_.mark_partial(job.key.bucket, job.key.whole.key);
  ImportOptions import{.bucket = job.key.bucket, .timeout = options_.timeout, .ignore_size_limit = true};
  // These modes must not replace a client's key. The condition also protects one that has just been written.
  if (is_consistent(job) && (options_.mode == RestoreMode::kEmpty || options_.mode == RestoreMode::kMissing))
    import.if_revision = 0;
  WholeKeys(store_).import_key(job.key.whole, import,
                               [answers = answers_, id](const Result<PutReceipt>& done) {
                                 answers->add({id, done.status()});
                               });
}

void RestoreWriter::take_answers(Clock::time_point wait_until) {
  if (!retries_.empty()) wait_until = std::min(wait_until, retries_.begin()->first);
  for (const Answer& answer : answers_->take(jobs_.size() - retries_.size(), wait_until)) on_answer(answer);
  while (!retries_.empty() && retries_.begin()->first <= Clock::now())
    send(retries_.extract(retries_.begin()).mapped());
}

void RestoreWriter::on_answer(const Answer& answer) {
  // The key is there. A client has written it, or an earlier try whose outcome was unknown.
  if (answer.status.code() == StatusCode::kConditionFailed) {
    ++report_.skipped;
    return forget(answer.id);
  }
  if (!answer.status.ok() && answer.status.code() != StatusCode::kNotFound)
    return on_failure(answer.id, answer.status);
  if (answer.page) return on_exported(answer.id, *answer.page);
  const Job& job = jobs_.at(answer.id);
  if (job.action == Action::kWrite) {
    ++report_.written;
    journal_.mark_complete(job.key.bucket, job.key.whole.key);
  } else if (job.action == Action::kDelete) {
    ++report_.deleted;
  } else if (answer.found) {
    ++report_.skipped;
  } else {
    return write_now(answer.id);
  }
  forget(answer.id);
}

void RestoreWriter::on_exported(uint64_t id, const ExportPage& page) {
  const Job& job = jobs_.at(id);
  const WholeKey& whole = job.key.whole;
  const auto found = std::find_if(page.keys.begin(), page.keys.end(),
                                  [&whole](const ExportedKey& one) { return one.whole.key == whole.key; });
  if (found == page.keys.end()) return write_now(id);
  if (job.action == Action::kWriteIfDifferent) {
    if (found->whole != whole || !page.degraded.empty()) return write_now(id);
  } else if (is_part_of(found->whole, whole)) {
    return write_now(id);
  } else if (options_.mode == RestoreMode::kEmpty) {
    return on_failure(id,
                      invalid_argument("it has a value that is not from this backup; use --mode missing to "
                                       "keep that, or --mode overwrite to replace it"));
  }
  ++report_.skipped;
  forget(id);
}

void RestoreWriter::write_now(uint64_t id) {
  Job& job = jobs_.at(id);
  job.action = Action::kWrite;
  job.retry = {};
  send(id);
}

// Repeating an import or a delete gives the same state, so a success settles an earlier unknown outcome.
void RestoreWriter::on_failure(uint64_t id, const Status& why) {
  Job& job = jobs_.at(id);
  job.may_be_applied |= why.code() == StatusCode::kUnknownOutcome;
  if (const auto next_try = job.retry.after(why, options_.timeout)) {
    retries_.emplace(*next_try, id);
    return;
  }
  is_forbidden_ |= why.code() == StatusCode::kForbidden;
  // The key may be on too few owners. A get could find it there, so the next run must not skip it. In a
  // consistent bucket, a get shows only what a majority holds.
  if (job.may_be_applied && job.action == Action::kWrite && !is_consistent(job))
    journal_.mark_partial(job.key.bucket, job.key.whole.key);
  report_.failures.push_back(
      {job.key.bucket, job.key.whole.key, job.may_be_applied ? unknown_outcome(why.message()) : why});
  forget(id);
}

void RestoreWriter::forget(uint64_t id) { bytes_held_ -= jobs_.extract(id).mapped().bytes; }

}  // namespace ringkv::backup
