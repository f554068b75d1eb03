#include "backup/restore/restore_writer.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "backup/backup_requests.h"
#include "backup/bucket_walk.h"
#include "backup/restore/run_sizes.h"
#include "base/requests/run_limits.h"
#include "base/requests/whole_key_codec.h"
#include "client/api/calls/reply_result.h"
#include "ringkv/bulk_import.h"

namespace ringkv::backup {
namespace {

// After a pause, the writer may catch up with this much of its rate.
constexpr std::chrono::milliseconds kRestoreBurst{50};
// For fewer keys, reading each is cheaper than exporting their range.
constexpr size_t kKeysForExportMin = 8;

// This stands for an unconfirmed receipt, so that the window repeats the write.
Status unconfirmed_write() { return unknown_outcome("too few owners have answered"); }

// Whether the cluster has refused this key, and would take others.
bool is_refusal(const Status& why) {
  if (why.reason() == StatusReason::kNoSuchBucket) return false;
  return why.code() == StatusCode::kInvalidArgument || why.code() == StatusCode::kTooLarge ||
         why.code() == StatusCode::kTooManySiblings || why.reason() == StatusReason::kRecordTooLarge;
}

}  // namespace

RestoreWriter::RestoreWriter(Store& store, const RestoreOptions& options, Target target,
                             RestoreJournal& journal, RestoreReport& report)
    : store_(store),
      options_(options),
      consistent_buckets_(std::move(target.consistent_buckets)),
      new_buckets_(std::move(target.new_buckets)),
      journal_(journal),
      report_(report),
      cluster_(store, options.timeout),
      window_(
          {.keys_max = kRunKeysWhenIdleMax}, RetryRule::for_timeout(options.timeout),
          [this](Job& job, Window::Reply reply) {
            std::visit([&](auto& kind) { send(kind, std::move(reply)); }, job);
          },
          [this](Job& job, const Result<Found>& answer, bool may_repeat) {
            return std::visit([&](auto& kind) { return on_answer(kind, answer, may_repeat); }, job);
          }),
      gatherer_(target.layout, std::bind_front(&RestoreWriter::add_run, this)) {}

void RestoreWriter::add(RestoreAction action, SelectedKey key) {
  wait_for_rate();
  const uint64_t bytes = payload_bytes(key.whole);
  KeyJob job{action, std::move(key), bytes};
  std::string encoded = may_join_run(job) ? encode_run_key(job.key.whole) : "";
  if (encoded.empty() || encoded.size() > kBulkImportKeyBytesMax) {
    singles_.push_back(std::move(job));
  } else {
    if (action == RestoreAction::kWrite) pay_for(job);
    gatherer_.add({std::move(job), std::move(encoded)});
  }
  // Waiting here, and not before the next key is sent, keeps the caller from reading a second large key.
  send_singles();
}

void RestoreWriter::drain() {
  gatherer_.flush();
  do {
    send_singles();
    window_.drain();
  } while (!singles_.empty());
}

bool RestoreWriter::has_given_up() const {
  return is_forbidden_ || report_.failed - report_.refused >= kRestoreFailuresMax;
}

// Other keys are exported. A get shows only the first expiry, and with a small r it can miss an acknowledged
// write.
bool RestoreWriter::is_read_by_get(const KeyJob& job) const {
  return job.action == RestoreAction::kWriteUnlessConfirmed ||
         (job.action == RestoreAction::kWriteIfAbsent && is_consistent(job));
}

// The journal must learn when a partial key is complete, and only single keys tell it.
bool RestoreWriter::may_join_run(const KeyJob& job) const {
  return !options_.dry_run && job.action != RestoreAction::kDelete && job.bytes <= kBulkImportKeyBytesMax &&
         !is_consistent(job) && !journal_.is_partial(job.key.bucket, job.key.whole.key);
}

// Returns the time that so many bytes take at the rate.
RestoreWriter::Clock::duration RestoreWriter::cost_of(uint64_t bytes) {
  const bool protects_only_clients =
      options_.bytes_per_second == kRestoreRateDefault && !options_.limit_idle_cluster;
  if (options_.bytes_per_second == 0 || (protects_only_clients && cluster_.is_idle())) return {};
  const std::chrono::duration<double> cost(static_cast<double>(bytes) /
                                           static_cast<double>(options_.bytes_per_second));
  return std::chrono::duration_cast<Clock::duration>(cost);
}

void RestoreWriter::pay_for(KeyJob& job) {
  if (std::exchange(job.is_paid, true)) return;
  paid_until_ = std::max(paid_until_, Clock::now() - kRestoreBurst) + cost_of(job.bytes);
}

// An answer may shorten the wait, because the keys that a run has skipped are refunded.
void RestoreWriter::wait_for_rate() {
  while (Clock::now() < paid_until_) window_.wait_until(std::min(paid_until_, Clock::now() + kRestoreBurst));
}

void RestoreWriter::add_run(RunJob run) {
  if (run.needs_export() && run.size() < kKeysForExportMin) return queue_singles(run.take_singles());
  wait_for_rate();
  if (has_given_up()) return;
  for (RunJob::Key& key : run.keys()) pay_for(key.job);
  const BulkWeight weight = weight_of_run({.keys = run.size(), .bytes = run.bytes()}, cluster_.is_idle());
  window_.add(std::move(run), weight);
  window_.wait_for_room();
}

void RestoreWriter::queue_singles(std::vector<KeyJob> jobs) {
  std::move(jobs.begin(), jobs.end(), std::back_inserter(singles_));
}

// Returns once no single key waits, and the window has room.
void RestoreWriter::send_singles() {
  window_.wait_for_room();
  while (!singles_.empty()) {
    wait_for_rate();
    if (has_given_up()) return abandon_singles();
    const BulkWeight weight{.keys = kRequestWeightMin, .bytes = singles_.front().bytes};
    window_.add(std::move(singles_.front()), weight);
    singles_.pop_front();
    window_.wait_for_room();
  }
}

// A failed run may have left them on too few owners, so the next restore must not skip them.
void RestoreWriter::abandon_singles() {
  for (const KeyJob& job : std::exchange(singles_, {})) {
    if (job.may_be_applied) journal_.note_partial(job.key.bucket, job.key.whole.key);
  }
}

void RestoreWriter::send(KeyJob& job, Window::Reply reply) {
  if (is_read_by_get(job)) {
    BackupRequests::send(store_,
                         ClientGet{.bucket = job.key.bucket, .key = job.key.whole.key, .is_of_restore = true},
                         options_.timeout, [reply = std::move(reply)](ClientReply answer) {
                           const Result<GetResult> got = result_from<GetResult>(std::move(answer));
                           reply(got.ok() ? Result(Found{.exists = got->found()}) : got.status());
                         });
  } else if (job.action != RestoreAction::kWrite && job.action != RestoreAction::kDelete) {
    ExportOptions request = export_of_key({job.key.token, job.key.bucket, job.key.whole.key});
    request.values = job.action != RestoreAction::kWriteIfAbsent;
    // If the owner of a client's value were missed here, the import could still reach it and replace the
    // value.
    const bool may_be_degraded =
        job.action == RestoreAction::kWriteIfDifferent || new_buckets_.contains(job.key.bucket);
    send_export(std::move(request), may_be_degraded, std::move(reply));
  } else if (options_.dry_run) {
    reply(Found());
  } else if (job.action == RestoreAction::kDelete) {
    send_write({.bucket = job.key.bucket,
                .key = job.key.whole.key,
                .change = Delete(),
                .durability = Durability::kSynced,
                .primary = true,
                .ignore_size_limit = true},
               std::move(reply));
  } else {
    send_import(job, std::move(reply));
  }
}

void RestoreWriter::send(RunJob& run, Window::Reply reply) {
  if (run.needs_export()) return send_export(run.next_export(), /*may_be_degraded=*/true, std::move(reply));
  send_write(run.request(), std::move(reply));
}

void RestoreWriter::send_write(ClientPut put, Window::Reply reply) {
  Store::Callback<PutReceipt> done = receiver(put.bucket, std::move(reply));
  BackupRequests::send(
      store_, std::move(put), options_.timeout,
      [done = std::move(done)](ClientReply answer) { done(result_from<PutReceipt>(std::move(answer))); });
}

Store::Callback<PutReceipt> RestoreWriter::receiver(const std::string& bucket, Window::Reply reply) const {
  return
      [is_new = new_buckets_.contains(bucket), reply = std::move(reply)](const Result<PutReceipt>& receipt) {
        if (!receipt.ok()) return reply(receipt.status());
        reply(receipt->unconfirmed && !is_new ? unconfirmed_write() : Result(Found()));
      };
}

void RestoreWriter::send_export(ExportOptions request, bool may_be_degraded, Window::Reply reply) {
  request.timeout = options_.timeout;
  WholeKeys(store_).export_page(request,
                                [may_be_degraded, reply = std::move(reply)](Result<ExportPage> page) {
                                  if (page.ok() && !page->degraded.empty() && !may_be_degraded)
                                    return reply(unavailable(page->degraded));
                                  reply(page.ok() ? Result(Found{.page = *std::move(page)}) : page.status());
                                });
}

void RestoreWriter::send_import(KeyJob& job, Window::Reply reply) {
  pay_for(job);
  // A crash can come between the requests.
  if (takes_several_imports(job.key.whole)) journal_.mark_partial(job.key.bucket, job.key.whole.key);
  ImportOptions import{.bucket = job.key.bucket, .timeout = options_.timeout, .ignore_size_limit = true};
  // These modes must not replace a client's key. The condition also protects one that has just been written.
  if (is_consistent(job) && (options_.mode == RestoreMode::kEmpty || options_.mode == RestoreMode::kMissing))
    import.if_revision = 0;
  WholeKeys(store_).import_key(job.key.whole, import, receiver(job.key.bucket, std::move(reply)));
}

// Repeating an import or a delete gives the same state, so a success settles an earlier unknown outcome.
BulkStep RestoreWriter::on_answer(KeyJob& job, const Result<Found>& answer, bool may_repeat) {
  const StatusCode code = answer.status().code();
  job.may_be_applied |= code == StatusCode::kUnknownOutcome;
  // Once one key has stayed unconfirmed, the restore can't succeed, so the other keys don't wait.
  if (answer.status() == unconfirmed_write() && (!may_repeat || unconfirmed_ > 0)) {
    ++unconfirmed_;
    return on_written(job);
  }
  if (may_repeat) return BulkStep::kRepeat;
  // The key is there. A client has written it, or an earlier try whose outcome was unknown.
  if (code == StatusCode::kConditionFailed) return skip();
  if (!answer.ok() && code != StatusCode::kNotFound) return fail(job, answer.status());
  if (answer.ok() && answer->page) return on_exported(job, *answer->page);
  if (!is_read_by_get(job)) return on_written(job);
  if (answer.ok() && answer->exists) return skip();
  job.action = is_consistent(job) ? RestoreAction::kWrite : RestoreAction::kWriteIfPartial;
  return BulkStep::kContinue;
}

BulkStep RestoreWriter::on_written(const KeyJob& job) {
  if (job.action == RestoreAction::kDelete) {
    ++report_.deleted;
  } else {
    ++report_.written;
    journal_.note_complete(job.key.bucket, job.key.whole.key);
  }
  return BulkStep::kDone;
}

// A single key reads its owners first, names its own error, and has all the retries.
BulkStep RestoreWriter::on_answer(RunJob& run, const Result<Found>& answer, bool may_repeat) {
  if (answer.ok() && answer->page) {
    RunJob::Removed removed = run.on_page(*answer->page);
    report_.skipped += removed.skipped;
    paid_until_ -= cost_of(removed.skipped_bytes);
    queue_singles(std::move(removed.singles));
    return run.size() == 0 ? BulkStep::kDone : BulkStep::kContinue;
  }
  if (answer.ok() || (answer.status() == unconfirmed_write() && unconfirmed_ > 0)) {
    report_.written += run.size();
    if (!answer.ok()) unconfirmed_ += run.size();
    return BulkStep::kDone;
  }
  const StatusCode code = answer.status().code();
  const bool deserves_another_try = code == StatusCode::kOverloaded || run.on_failure(answer.status());
  if (may_repeat && deserves_another_try && !has_given_up()) return BulkStep::kRepeat;
  queue_singles(run.take_singles());
  return BulkStep::kDone;
}

BulkStep RestoreWriter::on_exported(KeyJob& job, const ExportPage& page) {
  const WholeKey& whole = job.key.whole;
  const auto found = std::find_if(page.keys.begin(), page.keys.end(),
                                  [&whole](const ExportedKey& one) { return one.whole.key == whole.key; });
  if (found == page.keys.end()) return write_next(job);
  if (job.action == RestoreAction::kWriteIfAbsent) return skip();
  if (job.action == RestoreAction::kWriteIfDifferent) {
    if (found->whole != whole || !page.degraded.empty()) return write_next(job);
  } else if (may_be_left_by_import(found->whole, whole)) {
    return write_next(job);
  } else if (options_.mode == RestoreMode::kEmpty) {
    return fail(job, invalid_argument("it has a value that is not from this backup; use --mode missing to "
                                      "keep that, or --mode overwrite to replace it"));
  }
  return skip();
}

BulkStep RestoreWriter::write_next(KeyJob& job) {
  job.action = RestoreAction::kWrite;
  return BulkStep::kContinue;
}

BulkStep RestoreWriter::skip() {
  ++report_.skipped;
  return BulkStep::kDone;
}

BulkStep RestoreWriter::fail(const KeyJob& job, const Status& why) {
  is_forbidden_ |= why.code() == StatusCode::kForbidden;
  // The key may be on too few owners. A get could find it there, so the next run must not skip it. In a
  // consistent bucket, a get shows only what a majority holds.
  if (job.may_be_applied && job.action == RestoreAction::kWrite && !is_consistent(job))
    journal_.mark_partial(job.key.bucket, job.key.whole.key);
  ++report_.failed;
  if (is_refusal(why) && ++report_.refused > kRestoreRefusalsNamedMax) return BulkStep::kDone;
  report_.failures.push_back(
      {job.key.bucket, job.key.whole.key, job.may_be_applied ? unknown_outcome(why.message()) : why});
  return BulkStep::kDone;
}

}  // namespace ringkv::backup
