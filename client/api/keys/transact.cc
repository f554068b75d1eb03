// The entries of a transaction's write are first the keys that were read and then the others, each in the
// order of their first use. A key therefore has the same index in the write and in a check of the reads.
#include "client/api/keys/transact.h"

#include <algorithm>
#include <chrono>
#include <exception>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/atomic_codec.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/api/keys/write_attempts.h"
#include "ringkv/atomic.h"
#include "ringkv/store.h"

namespace ringkv {
namespace {

Status misuse_of_key(std::string_view key, std::string_view why) {
  return invalid_argument(cat("key ", display_key(key), ": ", why));
}

std::vector<Operation> as_operations(AtomicEntry change) {
  if (change.kind == AtomicEntry::Kind::kUpdate) return std::move(change.operations);
  if (change.kind == AtomicEntry::Kind::kDelete) return {Operation::remove()};
  const auto& ttl = change.options.ttl;
  return {
      Operation::set(std::move(change.value), ttl ? Expiry{Expiry::Kind::kAfter, ttl->count()} : Expiry())};
}

// Gives `entry` the effect of both changes, in order. An update is never dropped, because it may have a
// bound.
Status merge_change(AtomicEntry& entry, AtomicEntry later) {
  using Kind = AtomicEntry::Kind;
  EntryOptions& options = later.options;
  if (options.ttl && (later.kind != Kind::kPut || options.ttl->count() <= 0))
    return misuse_of_key(entry.key, "only a put takes a ttl, which must be longer than 0");
  if (options.keep_going && later.kind != Kind::kUpdate)
    return misuse_of_key(entry.key, "only an update takes keep_going");
  if (entry.kind == Kind::kUpdate && later.kind == Kind::kUpdate &&
      entry.options.keep_going != options.keep_going)
    return misuse_of_key(entry.key, "its updates in one transaction must agree on keep_going");
  if (!options.if_revision) options.if_revision = entry.options.if_revision;
  if (entry.options.if_revision && entry.options.if_revision != options.if_revision)
    return misuse_of_key(entry.key, "its changes in one transaction must agree on if_revision");
  options.bucket = entry.options.bucket;

  if (entry.kind == Kind::kCheck || (entry.kind != Kind::kUpdate && later.kind != Kind::kUpdate)) {
    entry = std::move(later);
    return {};
  }
  AtomicEntry both = AtomicEntry::update(entry.key, {},
                                         {.bucket = options.bucket,
                                          .if_revision = options.if_revision,
                                          .keep_going = options.keep_going || entry.options.keep_going});
  both.operations = as_operations(std::move(entry));
  for (Operation& operation : as_operations(std::move(later)))
    both.operations.push_back(std::move(operation));
  entry = std::move(both);
  return {};
}

}  // namespace

// This class holds the reads and changes of one run of the function.
class TransactionState {
 public:
  TransactionState(const AwaitedStore& store, const TransactOptions& options,
                   std::chrono::steady_clock::time_point deadline)
      : store_(store), options_(options), deadline_(deadline) {}

  // The function's failure or exception is passed on only after its reads have been confirmed.
  Steps<Status> run(const TransactionSteps& function) {
    Transaction transaction(*this);
    Status status;
    std::exception_ptr thrown;
    try {
      status = co_await function(transaction);
    } catch (const std::exception&) {
      thrown = std::current_exception();
    }
    if (status.ok() && !thrown) {
      status = co_await commit();
      if (status.ok() || is_stale_ || says_nothing_was_written(status)) co_return status;
    }
    if (status.code() == StatusCode::kUnknownOutcome) co_return status;
    const Status checked = co_await check_reads();
    if (checked.ok() && thrown) std::rethrow_exception(thrown);
    co_return checked.ok() ? status : checked;
  }

  const AwaitedStore& store() const { return store_; }

  // Returns true if run() has failed because a key had changed since it was read.
  bool is_stale() const { return is_stale_; }

  // Other gets and changes may happen while this one waits. The first answer for a key counts.
  Steps<Result<GetResult>> get(const AwaitedStore& store, std::string_view key, std::string_view bucket) {
    const Result<UsedKey*> found = use(key, bucket);
    if (!found.ok()) co_return found.status();
    UsedKey& used = **found;
    if (used.entry.kind == Kind::kPut) co_return GetResult{.values = std::vector(1, used.entry.value)};
    if (used.entry.kind == Kind::kDelete) co_return GetResult();
    if (used.entry.kind == Kind::kUpdate)
      co_return misuse_of_key(key, "a transaction can't get a key after updating it; get the key first");
    if (used.read) co_return *used.read;

    const GetOptions options{.bucket = used.entry.options.bucket, .timeout = time_until(deadline_)};
    if (options.timeout.count() <= 0) co_return timed_out();
    const Result<GetResult> read = co_await store.get(key, options);
    if (!read.ok()) co_return read.status();
    if (!used.read) used.read = *read;
    co_return *used.read;
  }

  void add(AtomicEntry change) {
    if (!mistake_.ok()) return;
    const Result<UsedKey*> used = use(change.key, change.options.bucket);
    mistake_ = used.status();
    if (used.ok()) mistake_ = merge_change((*used)->entry, std::move(change));
  }

 private:
  using Kind = AtomicEntry::Kind;

  struct UsedKey {
    AtomicEntry entry;  // It is a check until the key is changed. Its condition is the caller's own.
    std::optional<GetResult> read = {};
  };

  Result<UsedKey*> use(std::string_view key, std::string_view bucket) {
    if (!mistake_.ok()) return mistake_;
    if (bucket.empty()) bucket = options_.bucket;
    for (UsedKey& used : keys_) {
      if (used.entry.key == key && used.entry.options.bucket == bucket) return &used;
    }
    if (keys_.size() == kAtomicEntriesMax)
      return too_large(
          cat("key ", display_key(key), ": a transaction uses at most ", kAtomicEntriesMax, " keys"));
    keys_.push_back({AtomicEntry::check(std::string(key), {.bucket = std::string(bucket)})});
    return &keys_.back();
  }

  Steps<Status> commit() {
    if (!mistake_.ok()) co_return mistake_;
    std::vector<AtomicEntry> entries;
    for (const UsedKey& used : keys_) {
      if (!used.read) continue;
      const uint64_t seen = used.read->revision;
      const uint64_t wanted = used.entry.options.if_revision.value_or(seen);
      if (wanted != seen)
        co_return of_entry(entries.size(), condition_failed(cat("key ", display_key(used.entry.key),
                                                                " has revision ", seen, ", not ", wanted),
                                                            seen));
      entries.emplace_back(used.entry).options.if_revision = seen;
    }
    const size_t reads = entries.size();
    for (const UsedKey& used : keys_) {
      // A key that is neither read nor changed is one whose get has failed.
      if (!used.read && used.entry.kind != Kind::kCheck) entries.push_back(used.entry);
    }
    co_return co_await send(entries, reads);
  }

  Steps<Status> check_reads() {
    std::vector<AtomicEntry> checks;
    for (const UsedKey& used : keys_) {
      if (!used.read) continue;
      checks.push_back(AtomicEntry::check(
          used.entry.key, {.bucket = used.entry.options.bucket, .if_revision = used.read->revision}));
    }
    co_return co_await send(checks, checks.size());
  }

  // The conditions of the first `reads` entries are revisions that the function has seen.
  Steps<Status> send(const std::vector<AtomicEntry>& entries, size_t reads) {
    if (entries.empty()) co_return Status();
    const std::chrono::milliseconds left = time_until(deadline_);
    if (left.count() <= 0) co_return timed_out();
    const bool only_checks = std::all_of(entries.begin(), entries.end(),
                                         [](const AtomicEntry& entry) { return entry.kind == Kind::kCheck; });
    const WriteTry write = [&](const std::string& operation_id,
                               std::chrono::milliseconds timeout) -> Steps<Status> {
      const AtomicOptions options{.operation_id = operation_id, .timeout = timeout};
      const Result<AtomicResult> tried = co_await store_.atomic(entries, options);
      if (!only_checks || tried.status().code() != StatusCode::kUnknownOutcome) co_return tried.status();
      co_return unavailable("the check of the transaction's reads got no answer; nothing was written")
          .with_reason(tried.status().reason());
    };
    const Status status = co_await write_until_settled(store_.waiter(), "the transaction", left, write);
    is_stale_ = status.code() == StatusCode::kConditionFailed &&
                status.reason() != StatusReason::kOutOfBounds && status.index().value_or(reads) < reads;
    co_return status;
  }

  Status timed_out() const {
    return unavailable(cat("the transaction took its whole timeout of ", text_of(options_.timeout),
                           "; nothing was written"));
  }

  const AwaitedStore& store_;
  const TransactOptions& options_;
  const std::chrono::steady_clock::time_point deadline_;

  std::list<UsedKey> keys_;  // A get that waits refers to its element.
  Status mistake_;           // The first change that is refused sets this.
  bool is_stale_ = false;
};

Result<GetResult> Transaction::get(std::string_view key, std::string_view bucket) {
  return state_.get(AwaitedStore(state_.store().store()), key, bucket).run();
}

Steps<Result<GetResult>> get_in_transaction(const AwaitedStore& store, TransactionState& state,
                                            std::string_view key, std::string_view bucket) {
  return state.get(store, key, bucket);
}

void Transaction::put(std::string_view key, std::string_view value, const EntryOptions& options) {
  state_.add(AtomicEntry::put(std::string(key), std::string(value), options));
}

void Transaction::remove(std::string_view key, const EntryOptions& options) {
  state_.add(AtomicEntry::remove(std::string(key), options));
}

void Transaction::update(std::string_view key, const std::vector<Operation>& operations,
                         const EntryOptions& options) {
  state_.add(AtomicEntry::update(std::string(key), operations, options));
}

Steps<Status> run_transaction(const AwaitedStore& store, const TransactionSteps& function,
                              const TransactOptions& options) {
  if (options.timeout.count() <= 0) co_return invalid_argument("the timeout must be longer than 0");
  const TransactOptions bounded{options.bucket,
                                std::min<std::chrono::milliseconds>(options.timeout, std::chrono::hours(24))};
  const auto deadline = std::chrono::steady_clock::now() + bounded.timeout;
  for (uint32_t attempts = 1;; ++attempts) {
    const Duration left_before = time_until(deadline);
    TransactionState state(store, bounded, deadline);
    const Status status = co_await state.run(function);
    if (!state.is_stale()) co_return status;
    const Duration left = time_until(deadline);
    const LostAttempt lost{
        .number = attempts, .took = left_before - left, .left = left, .timeout = bounded.timeout};
    const Status ended = co_await pause_after_conflict(store.waiter(), status, lost);
    if (!ended.ok()) co_return ended;
  }
}

Status Store::transact(const std::function<Status(Transaction&)>& function, const TransactOptions& options) {
  if (!function) return invalid_argument("transact needs a function, and this one is empty");
  const auto steps = [&function](Transaction& transaction) -> Steps<Status> {
    co_return function(transaction);
  };
  return run_transaction(AwaitedStore(*this), steps, options).run();
}

}  // namespace ringkv
