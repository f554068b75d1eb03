#include "client/backup/restore_writer.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>
#include <vector>

namespace ringkv::backup {
namespace {

constexpr size_t kRestoreJobsMax = 256;
constexpr uint64_t kRestoreBytesHeldMax = uint64_t{8} << 20;
constexpr std::chrono::seconds kAnswerWaitMax{1};
// After a pause, the writer may catch up with this much of its rate.
constexpr std::chrono::milliseconds kRestoreBurst{50};

}  // namespace

struct RestoreWriter::Answer {
  uint64_t id = 0;
  Status status;
  bool found = false;  // by a get
};

class RestoreWriter::Answers {
 public:
  void add(Answer answer) {
    const std::lock_guard lock(mutex_);
    answers_.push_back(std::move(answer));
    arrived_.notify_one();
  }

  std::vector<Answer> take(Clock::time_point wait_until) {
    std::unique_lock lock(mutex_);
    arrived_.wait_until(lock, wait_until, [this] { return !answers_.empty(); });
    return std::exchange(answers_, {});
  }

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::vector<Answer> answers_;
};

RestoreWriter::RestoreWriter(Store& store, const RestoreOptions& options, RestoreJournal& journal,
                             RestoreReport& report)
    : store_(store),
      options_(options),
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

void RestoreWriter::send_import(uint64_t id, const Job& job) {
  if (options_.bytes_per_second != 0) {
    const std::chrono::duration<double> cost(static_cast<double>(job.bytes) /
                                             static_cast<double>(options_.bytes_per_second));
    paid_until_ = std::max(paid_until_, Clock::now() - kRestoreBurst) +
                  std::chrono::duration_cast<Clock::duration>(cost);
  }
  // Such a key takes several requests, and a crash can come between them.
  if (job.bytes > kValueBytesMax && job.key.whole.siblings.size() > 1) journal_.mark_partial(job.key.token);
  WholeKeys(store_).import_key(job.key.whole, {.bucket = job.key.bucket, .timeout = options_.timeout},
                               [answers = answers_, id](const Result<PutReceipt>& done) {
                                 answers->add({id, done.status()});
                               });
}

void RestoreWriter::take_answers(Clock::time_point wait_until) {
  if (!retries_.empty()) wait_until = std::min(wait_until, retries_.begin()->first);
  for (const Answer& answer : answers_->take(wait_until)) on_answer(answer);
  while (!retries_.empty() && retries_.begin()->first <= Clock::now())
    send(retries_.extract(retries_.begin()).mapped());
}

void RestoreWriter::on_answer(const Answer& answer) {
  if (!answer.status.ok() && answer.status.code() != StatusCode::kNotFound)
    return on_failure(answer.id, answer.status);
  Job& job = jobs_.at(answer.id);
  if (job.action == Action::kWriteIfAbsent && !answer.found) {
    job.action = Action::kWrite;
    job.retry = {};
    return send(answer.id);
  }
  switch (job.action) {
    case Action::kWrite:
      ++report_.written;
      journal_.mark_complete(job.key.token);
      break;
    case Action::kWriteIfAbsent:
      ++report_.skipped;
      break;
    case Action::kDelete:
      ++report_.deleted;
      break;
  }
  forget(answer.id);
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
  // The key may be on too few owners. A get could find it there, so the next run must not skip it.
  if (job.may_be_applied && job.action == Action::kWrite) journal_.mark_partial(job.key.token);
  report_.failures.push_back(
      {job.key.bucket, job.key.whole.key, job.may_be_applied ? unknown_outcome(why.message()) : why});
  forget(id);
}

void RestoreWriter::forget(uint64_t id) { bytes_held_ -= jobs_.extract(id).mapped().bytes; }

}  // namespace ringkv::backup
