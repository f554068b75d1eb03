// Store::transact is built from the store's blocking get and atomic.
//
// The entries of its write are first the keys that were read and then the others, each in the order of their
// first use. A key therefore has the same index in the write and in a check of the reads.
#include <algorithm>
#include <chrono>
#include <exception>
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
  TransactionState(Store& store, const TransactOptions& options,
                   std::chrono::steady_clock::time_point deadline)
      : store_(store), options_(options), deadline_(deadline) {}

  // The function's failure or exception is passed on only after its reads have been confirmed.
  Status run(const std::function<Status(Transaction&)>& function) {
    Transaction transaction(*this);
    Status status;
    try {
      status = function(transaction);
    } catch (const std::exception&) {
      if (Status checked = check_reads(); !checked.ok()) return checked;
      throw;
    }
    if (status.ok()) {
      status = commit();
      if (status.ok() || is_stale_ || says_nothing_was_written(status)) return status;
    }
    if (status.code() == StatusCode::kUnknownOutcome) return status;
    const Status checked = check_reads();
    return checked.ok() ? status : checked;
  }

  // Returns true if run() has failed because a key had changed since it was read.
  bool is_stale() const { return is_stale_; }

  Result<GetResult> get(std::string_view key, std::string_view bucket) {
    const Result<UsedKey*> found = use(key, bucket);
    if (!found.ok()) return found.status();
    UsedKey& used = **found;
    if (used.entry.kind == Kind::kPut) return GetResult{.values = {used.entry.value}};
    if (used.entry.kind == Kind::kDelete) return GetResult();
    if (used.entry.kind == Kind::kUpdate)
      return misuse_of_key(key, "a transaction can't get a key after updating it; get the key first");
    if (used.read) return *used.read;

    const std::chrono::milliseconds left = time_until(deadline_);
    Result<GetResult> read = left.count() > 0
                                 ? store_.get(key, {.bucket = used.entry.options.bucket, .timeout = left})
                                 : Result<GetResult>(timed_out());
    if (read.ok()) {
      used.read = *read;
    } else {
      keys_.pop_back();  // use() has just added the key.
    }
    return read;
  }

  void add(AtomicEntry change) {
    if (!mistake_.ok()) return;
    const Result<UsedKey*> used = use(change.key, change.options.bucket);
    mistake_ = used.ok() ? merge_change((*used)->entry, std::move(change)) : used.status();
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

  Status commit() {
    if (!mistake_.ok()) return mistake_;
    std::vector<AtomicEntry> entries;
    for (const UsedKey& used : keys_) {
      if (!used.read) continue;
      const uint64_t seen = used.read->revision;
      const uint64_t wanted = used.entry.options.if_revision.value_or(seen);
      if (wanted != seen)
        return of_entry(entries.size(), condition_failed(cat("key ", display_key(used.entry.key),
                                                             " has revision ", seen, ", not ", wanted),
                                                         seen));
      entries.emplace_back(used.entry).options.if_revision = seen;
    }
    const size_t reads = entries.size();
    for (const UsedKey& used : keys_) {
      if (!used.read) entries.push_back(used.entry);
    }
    return send(entries, reads);
  }

  Status check_reads() {
    std::vector<AtomicEntry> checks;
    for (const UsedKey& used : keys_) {
      if (!used.read) continue;
      checks.push_back(AtomicEntry::check(
          used.entry.key, {.bucket = used.entry.options.bucket, .if_revision = used.read->revision}));
    }
    return send(checks, checks.size());
  }

  // The conditions of the first `reads` entries are revisions that the function has seen.
  Status send(const std::vector<AtomicEntry>& entries, size_t reads) {
    if (entries.empty()) return {};
    const std::chrono::milliseconds left = time_until(deadline_);
    if (left.count() <= 0) return timed_out();
    const bool only_checks = std::all_of(entries.begin(), entries.end(),
                                         [](const AtomicEntry& entry) { return entry.kind == Kind::kCheck; });
    const auto write = [&](const std::string& operation_id, std::chrono::milliseconds timeout) {
      Status tried = store_.atomic(entries, {.operation_id = operation_id, .timeout = timeout}).status();
      if (!only_checks || tried.code() != StatusCode::kUnknownOutcome) return tried;
      return unavailable("the check of the transaction's reads got no answer; nothing was written");
    };
    Status status = write_until_settled("the transaction", left, write);
    is_stale_ = status.code() == StatusCode::kConditionFailed &&
                status.reason() != StatusReason::kOutOfBounds && status.index().value_or(reads) < reads;
    return status;
  }

  Status timed_out() const {
    return unavailable(cat("the transaction took its whole timeout of ", text_of(options_.timeout),
                           "; nothing was written"));
  }

  Store& store_;
  const TransactOptions& options_;
  const std::chrono::steady_clock::time_point deadline_;

  std::vector<UsedKey> keys_;
  Status mistake_;  // The first change that is refused sets this.
  bool is_stale_ = false;
};

Result<GetResult> Transaction::get(std::string_view key, std::string_view bucket) {
  return state_.get(key, bucket);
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

Status Store::transact(const std::function<Status(Transaction&)>& function, const TransactOptions& options) {
  if (!function) return invalid_argument("transact needs a function, and this one is empty");
  if (options.timeout.count() <= 0) return invalid_argument("the timeout must be longer than 0");
  const TransactOptions bounded{options.bucket,
                                std::min<std::chrono::milliseconds>(options.timeout, std::chrono::hours(24))};
  const auto deadline = std::chrono::steady_clock::now() + bounded.timeout;
  for (uint32_t attempts = 1;; ++attempts) {
    const Duration left_before = time_until(deadline);
    TransactionState state(*this, bounded, deadline);
    Status status = state.run(function);
    if (!state.is_stale()) return status;
    const Duration left = time_until(deadline);
    status = pause_after_conflict(
        status, {.number = attempts, .took = left_before - left, .left = left, .timeout = bounded.timeout});
    if (!status.ok()) return status;
  }
}

}  // namespace ringkv
