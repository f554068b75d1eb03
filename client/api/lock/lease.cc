#include "client/api/lock/lease.h"

#include <algorithm>
#include <utility>

#include "base/requests/revision_context.h"
#include "base/text.h"
#include "ringkv/units.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kLeaseRequestTimeoutMin{500};
constexpr milliseconds kLeasePauseMax{250};

// Whether another try would fail in the same way.
bool is_permanent(const Status& failure) {
  return failure.code() == StatusCode::kInvalidArgument || failure.code() == StatusCode::kTooLarge ||
         failure.code() == StatusCode::kForbidden || failure.code() == StatusCode::kNotFound ||
         is_store_gone(failure);
}

}  // namespace

std::string lock_subject(const std::string& name) { return cat("lock ", display_key(name), ": "); }

Status lock_wait_cancelled(const std::string& name) {
  return unavailable(lock_subject(name) + "it was released before it was acquired")
      .with_reason(StatusReason::kWaitCancelled);
}

Lease::Lease(LeaseKey& key, std::string name, LockOptions options, std::string holder_id)
    : key_(key), name_(std::move(name)), options_(std::move(options)), holder_id_(std::move(holder_id)) {}

Steps<Status> Lease::take(std::optional<milliseconds> wait) {
  const BootTime wait_end = wait ? key_.now() + *wait : BootTime::max();
  while (true) {
    Status status = co_await try_to_take(wait_end);
    const bool is_interrupted = key_.is_interrupted();
    // A write without an answer may still be applied after the release has read the key.
    if (is_interrupted && !has_unknown_write_ && (revision_ || !may_own_key_))
      co_return lock_wait_cancelled(name_);
    if (status.ok() && !is_interrupted) co_return status;
    if (status.ok()) status = lock_wait_cancelled(name_);
    const auto overdue = key_.now() - wait_end;
    if (is_interrupted || is_permanent(status) ||
        overdue >= (may_own_key_ ? options_.timeout : milliseconds(0))) {
      if (!may_own_key_ && !has_unknown_write_) co_return status;
      co_return unknown_outcome(cat(lock_subject(name_), "it was not acquired, but it may be blocked for ",
                                    duration_text(options_.lease), " (", status.message(), ")"));
    }
    if (status.code() != StatusCode::kConditionFailed) co_await pause();
  }
}

Steps<Status> Lease::try_to_take(BootTime wait_end) {
  const Result<GetResult> state = co_await read_when_free(wait_end);
  if (!state.ok()) co_return state.status();
  const std::string value = cat(holder_id_, " ", options_.owner);
  const Status status = co_await write(value, state->revision);
  if (!status.ok()) {
    if (status.code() != StatusCode::kConditionFailed) co_return status;
    co_return status.with_message(lock_subject(name_) + "another holder has just taken it");
  }
  // A holder that was paused must not begin with a lease that is nearly over.
  if (key_.now() - written_at_ > options_.lease / 2)
    co_return unavailable(lock_subject(name_) + "the answer to its write came after half of the lease");
  token_ = revision_.value_or(0);
  co_return Status();
}

// Returns a state in which the key is absent or this holder's.
Steps<Result<GetResult>> Lease::read_when_free(BootTime wait_end) {
  Result<GetResult> state = co_await read();
  if (state.status().reason() == StatusReason::kNoSuchBucket) {
    co_return state.status().with_message(
        cat(lock_subject(name_), "there is no bucket ", display_key(options_.bucket),
            "; create it with `kvctl bucket create ", escaped(options_.bucket), " --conflict consistent`"));
  }
  if (!state.ok()) co_return state;
  if (!revision_in(state->context.bytes())) co_return not_consistent();

  WatchOptions watch{.bucket = options_.bucket, .timeout = request_timeout()};
  while (state->found() && !is_mine(*state)) {
    may_own_key_ = false;
    if (state->expires_at_ms == 0) {
      co_return invalid_argument(
          lock_subject(name_) +
          "its key never expires, so it is not a lock; delete the key, or give the lock "
          "another name or bucket");
    }
    const auto left = wait_end - key_.now();
    if (left.count() <= 0) {
      co_return condition_failed(cat(lock_subject(name_), "it is held by ",
                                     escaped(state->values[0].substr(0, 2 * kLockOwnerBytesMax))),
                                 state->revision);
    }
    watch.wait = std::chrono::ceil<milliseconds>(std::min<BootClock::duration>(left, kWaitDefault));
    Result<WatchResult> seen = co_await key_.watch(watch);
    if (!seen.ok()) co_return seen.status();
    watch.after = std::move(seen->after);
    state = std::move(seen->state);
  }
  co_return state;
}

Steps<Status> Lease::renew() {
  co_await key_.sleep_until(written_at_ + options_.lease / 4);
  const BootTime deadline = held_until();
  std::string cause = "this process was paused or too slow";
  while (key_.now() < deadline && !key_.is_interrupted()) {
    Status status = co_await try_to_renew();
    if (status.ok() && key_.now() < deadline) co_return status;
    if (status.ok()) break;
    if (!may_own_key_) co_return status;
    if (is_permanent(status))
      co_return condition_failed(cat(lock_subject(name_), "the lease can't be renewed: ", status.to_string()),
                                 0);
    // A write's message would advise the user to repeat it.
    cause =
        status.code() == StatusCode::kUnknownOutcome ? "no majority confirmed the write" : status.message();
    if (status.code() != StatusCode::kConditionFailed) co_await pause();
  }
  co_return condition_failed(cat(lock_subject(name_), "the lease of ", duration_text(options_.lease),
                                 " was not renewed in time (", cause, ")"),
                             0);
}

Steps<Status> Lease::try_to_renew() {
  const std::string renewed = cat(holder_id_, " token=", token_, " ", options_.owner);
  if (revision_) co_return co_await write(renewed, *revision_);

  const Result<GetResult> state = co_await read();
  if (!state.ok()) co_return state.status();
  // The id alone is no proof. A delayed try of the acquisition may have been applied after another holder's
  // turn.
  if (state->found() && (state->revision == token_ || state->values[0] == renewed))
    co_return co_await write(renewed, state->revision);
  may_own_key_ = false;
  co_return condition_failed(lock_subject(name_) + (state->found() ? "another holder has it now"
                                                                   : "its key has expired or was deleted"),
                             state->revision);
}

Steps<Status> Lease::give_back(milliseconds patience) {
  const BootTime deadline = key_.now() + patience;
  while (may_own_key_) {
    const Status status = co_await try_to_give_back();
    // A false condition is an answer, and usually means that an interrupted renewal was applied.
    if (status.ok() ||
        (status.code() == StatusCode::kConditionFailed && key_.now() < deadline + options_.timeout))
      continue;
    if (is_permanent(status) || key_.now() >= deadline) {
      co_return unknown_outcome(cat(lock_subject(name_), "its release was not confirmed (",
                                    name_of(status.code()), "), so it may be blocked for ",
                                    duration_text(options_.lease)));
    }
    co_await pause();
  }
  co_return Status();
}

Steps<Status> Lease::try_to_give_back() {
  std::optional<uint64_t> revision = std::exchange(revision_, std::nullopt);
  if (!revision) {
    const Result<GetResult> state = co_await read();
    if (!state.ok()) co_return state.status();
    may_own_key_ = is_mine(*state);
    if (!may_own_key_) co_return Status();
    revision = state->revision;
  }
  const PutOptions options{.bucket = options_.bucket, .timeout = request_timeout(), .if_revision = revision};
  const Result<PutReceipt> receipt = co_await key_.remove(options);
  if (receipt.ok()) may_own_key_ = false;
  co_return receipt.status();
}

Steps<Result<GetResult>> Lease::read() {
  const GetOptions options{.bucket = options_.bucket, .timeout = request_timeout()};
  co_return co_await key_.get(options);
}

Steps<Status> Lease::write(const std::string& value, uint64_t if_revision) {
  const BootTime sent_at = key_.now();
  const PutOptions options{.bucket = options_.bucket,
                           .ttl = options_.lease,
                           .timeout = request_timeout(),
                           .if_revision = if_revision};
  const Result<PutReceipt> receipt = co_await key_.put(value, options);
  revision_.reset();
  if (receipt.ok() || receipt.status().code() == StatusCode::kUnknownOutcome) may_own_key_ = true;
  if (receipt.status().code() == StatusCode::kUnknownOutcome) has_unknown_write_ = true;
  if (!receipt.ok()) co_return receipt.status();
  if (receipt->revision == 0)
    co_return unknown_outcome(lock_subject(name_) + "the write's receipt has no revision");
  revision_ = receipt->revision;
  written_at_ = sent_at;
  co_return Status();
}

bool Lease::is_mine(const GetResult& state) const {
  return state.found() && state.values[0].starts_with(holder_id_);
}

Status Lease::not_consistent() const {
  return invalid_argument(cat(
      lock_subject(name_),
      options_.bucket.empty() ? "the default bucket" : "bucket " + display_key(options_.bucket),
      " is not consistent, so it can't hold locks; create a bucket with `kvctl bucket create NAME --conflict "
      "consistent`, and give its name as the lock's bucket"));
}

// A renewal has half of the lease. Its tries are short, so that one soon follows when a node that hangs is
// found to be down.
milliseconds Lease::request_timeout() const {
  const milliseconds share = options_.lease / (token_ == 0 ? 4 : 10);
  return std::min(options_.timeout, std::max(share, kLeaseRequestTimeoutMin));
}

Steps<bool> Lease::pause() {
  return key_.sleep_until(key_.now() + std::min(options_.lease / 40, kLeasePauseMax));
}

}  // namespace ringkv
