#include "client/backup/restore/restore_writer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "client/backup/bucket_walk.h"

namespace ringkv::backup {
namespace {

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

RestoreWriter::RestoreWriter(Store& store, const RestoreOptions& options,
                             std::set<std::string> consistent_buckets, RestoreJournal& journal,
                             RestoreReport& report)
    : store_(store),
      options_(options),
      consistent_buckets_(std::move(consistent_buckets)),
      journal_(journal),
      report_(report),
      window_(BulkLimits(), RetryRule::for_timeout(options.timeout),
              std::bind_front(&RestoreWriter::send, this), std::bind_front(&RestoreWriter::on_answer, this)) {
}

void RestoreWriter::add(Action action, SelectedKey key) {
  const uint64_t bytes = payload_bytes(key.whole);
  if (Clock::now() < paid_until_) window_.wait_until(paid_until_);
  window_.add({action, std::move(key), bytes}, {.bytes = bytes});
  // Waiting here, and not before the next key is sent, keeps the caller from reading a second large key.
  window_.wait_for_room();
}

bool RestoreWriter::has_given_up() const {
  return is_forbidden_ || report_.failures.size() >= kRestoreFailuresMax;
}

void RestoreWriter::send(const Job& job, Window::Reply reply) {
  if (job.action == Action::kWriteIfAbsent) {
    store_.get(job.key.whole.key, {.bucket = job.key.bucket, .timeout = options_.timeout},
               [reply = std::move(reply)](const Result<GetResult>& got) {
                 reply(got.ok() ? Result(Found{.exists = got->found()}) : got.status());
               });
  } else if (job.action == Action::kWriteIfDifferent || job.action == Action::kWriteIfPartial) {
    send_export(job, std::move(reply));
  } else if (options_.dry_run) {
    reply(Found());
  } else if (job.action == Action::kDelete) {
    store_.remove(job.key.whole.key,
                  {.bucket = job.key.bucket,
                   .durability = Durability::kSynced,
                   .primary = true,
                   .timeout = options_.timeout},
                  after_write(std::move(reply)));
  } else {
    send_import(job, std::move(reply));
  }
}

// A get would not do. It shows only the first expiry, and with a small r it can miss an acknowledged write.
void RestoreWriter::send_export(const Job& job, Window::Reply reply) {
  ExportOptions request = export_of_key({job.key.token, job.key.bucket, job.key.whole.key});
  request.timeout = options_.timeout;
  WholeKeys(store_).export_page(request, [reply = std::move(reply)](Result<ExportPage> page) {
    reply(page.ok() ? Result(Found{.page = *std::move(page)}) : page.status());
  });
}

void RestoreWriter::send_import(const Job& job, Window::Reply reply) {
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
  WholeKeys(store_).import_key(job.key.whole, import, after_write(std::move(reply)));
}

Store::Callback<PutReceipt> RestoreWriter::after_write(Window::Reply reply) {
  return [reply = std::move(reply)](const Result<PutReceipt>& done) {
    reply(done.ok() ? Result(Found()) : done.status());
  };
}

// Repeating an import or a delete gives the same state, so a success settles an earlier unknown outcome.
BulkStep RestoreWriter::on_answer(Job& job, const Result<Found>& answer, bool may_repeat) {
  const StatusCode code = answer.status().code();
  job.may_be_applied |= code == StatusCode::kUnknownOutcome;
  if (may_repeat) return BulkStep::kRepeat;
  // The key is there. A client has written it, or an earlier try whose outcome was unknown.
  if (code == StatusCode::kConditionFailed) return skip();
  if (!answer.ok() && code != StatusCode::kNotFound) return fail(job, answer.status());
  if (answer.ok() && answer->page) return on_exported(job, *answer->page);
  if (job.action == Action::kWrite) {
    ++report_.written;
    journal_.mark_complete(job.key.bucket, job.key.whole.key);
    return BulkStep::kDone;
  }
  if (job.action == Action::kDelete) {
    ++report_.deleted;
    return BulkStep::kDone;
  }
  return answer.ok() && answer->exists ? skip() : write_next(job);
}

BulkStep RestoreWriter::on_exported(Job& job, const ExportPage& page) {
  const WholeKey& whole = job.key.whole;
  const auto found = std::find_if(page.keys.begin(), page.keys.end(),
                                  [&whole](const ExportedKey& one) { return one.whole.key == whole.key; });
  if (found == page.keys.end()) return write_next(job);
  if (job.action == Action::kWriteIfDifferent) {
    if (found->whole != whole || !page.degraded.empty()) return write_next(job);
  } else if (is_part_of(found->whole, whole)) {
    return write_next(job);
  } else if (options_.mode == RestoreMode::kEmpty) {
    return fail(job, invalid_argument("it has a value that is not from this backup; use --mode missing to "
                                      "keep that, or --mode overwrite to replace it"));
  }
  return skip();
}

BulkStep RestoreWriter::write_next(Job& job) {
  job.action = Action::kWrite;
  return BulkStep::kContinue;
}

BulkStep RestoreWriter::skip() {
  ++report_.skipped;
  return BulkStep::kDone;
}

BulkStep RestoreWriter::fail(const Job& job, const Status& why) {
  is_forbidden_ |= why.code() == StatusCode::kForbidden;
  // The key may be on too few owners. A get could find it there, so the next run must not skip it. In a
  // consistent bucket, a get shows only what a majority holds.
  if (job.may_be_applied && job.action == Action::kWrite && !is_consistent(job))
    journal_.mark_partial(job.key.bucket, job.key.whole.key);
  report_.failures.push_back(
      {job.key.bucket, job.key.whole.key, job.may_be_applied ? unknown_outcome(why.message()) : why});
  return BulkStep::kDone;
}

}  // namespace ringkv::backup
