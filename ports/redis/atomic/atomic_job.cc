#include "ports/redis/atomic/atomic_job.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/atomic_turn.h"
#include "base/text.h"
#include "ports/redis/atomic/atomic_scope.h"
#include "ports/redis/atomic/copy_batch.h"
#include "ports/redis/key_batch.h"
#include "ports/redis/resp_counts.h"

namespace ringkv {
namespace {

// A write with less time would often have an unknown outcome.
constexpr Duration kRespAtomicTimeoutMin = std::chrono::milliseconds(250);

class AtomicJob final : public RespJob {
 public:
  explicit AtomicJob(AtomicCalls work) : work_(std::move(work)) {}

  Status start(RespRun& run) override { return or_key_by_key(run, begin(run)); }

  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) override {
    if (key_by_key_ != nullptr) return key_by_key_->on_reply(run, tag, reply);
    return or_key_by_key(run, tag == kFirst ? on_first_reply(run, reply) : on_second_reply(run, reply));
  }

  bool can_repeat(size_t tag) const override {
    if (key_by_key_ != nullptr) return key_by_key_->can_repeat(tag);
    const auto is_get = [](const AtomicEntry& entry) { return entry.kind == AtomicEntry::Kind::kGet; };
    return turn_ == nullptr && std::all_of(first_.begin(), first_.end(), is_get);
  }

  void repeat(RespRun& run, size_t tag) override {
    if (key_by_key_ != nullptr) return key_by_key_->repeat(run, tag);
    deadline_ = run.session().port.node.clock.now() + kRequestTimeoutDefault;
    const Status submitted = submit(run, kFirst, first_);
    CHECK(submitted.ok());  // The same entries were accepted before.
  }

 private:
  enum Step : uint8_t { kFirst, kSecond };

  Status begin(RespRun& run) {
    deadline_ = run.session().port.node.clock.now() + kRequestTimeoutDefault;
    const bool needs_copies = std::any_of(work_.calls.begin(), work_.calls.end(), resp_needs_copies);
    batch_ = needs_copies ? resp_copy_batch() : std::make_unique<KeyBatch>();
    if (needs_copies) turn_ = std::make_shared<AtomicTurn>();
    for (const RespCall& call : work_.calls) batch_->add(call);
    Result<AtomicBatch::Entries> entries = batch_->first_entries(run);
    if (!entries.ok()) return entries.status();
    first_ = *std::move(entries);
    return first_.empty() && work_.watched.empty() ? on_first_reply(run, {}) : submit(run, kFirst, first_);
  }

  Status submit(RespRun& run, Step step, AtomicBatch::Entries entries) const {
    RespSession& session = run.session();
    const Duration left = deadline_ - session.port.node.clock.now();
    if (left < kRespAtomicTimeoutMin)
      return unavailable("timed out, because the keys were busy or kept changing; nothing was written");
    for (AtomicEntry& entry : entries) entry.options.bucket = session.selection.bucket();
    for (const RespWatchedKey& watched : work_.watched) {
      auto entry = std::find_if(entries.begin(), entries.end(), [&](const AtomicEntry& one) {
        return watched.is(one.options.bucket, one.key);
      });
      if (entry == entries.end())
        entry = entries.insert(entry, AtomicEntry::check(watched.key, {watched.bucket}));
      entry->options.if_revision = watched.revision;
    }
    Result<ClientPut> put = atomic_put(entries, "");
    if (!put.ok()) return put.status();
    put->operation = session.port.operation_ids.next();
    std::get<EncodedAtomic>(put->change).turn = turn_;
    run.submit(step, {*std::move(put), left});
    return {};
  }

  Status on_first_reply(RespRun& run, const ClientReply& reply) {
    if (reply.status.code() == StatusCode::kConditionFailed) {
      run.out().null_array();  // A watched key has changed.
      return {};
    }
    if (!reply.status.ok()) return reply.status;
    const Result<std::vector<EntryOutcome>> encoded = decode_entry_outcomes(reply.outcome);
    if (!encoded.ok() || encoded->size() < first_.size()) return corruption("the node sent too few results");
    std::vector<AtomicBatch::Outcome> outcomes;
    for (size_t i = 0; i < first_.size(); ++i) {
      Result<UpdateOutcome> update = decode_outcome((*encoded)[i].outcome);
      if (!update.ok() || update->results.size() != std::max<size_t>(first_[i].operations.size(), 1))
        return corruption("the node sent a wrong number of results");
      outcomes.push_back({(*encoded)[i].revision, *std::move(update)});
    }
    Result<AtomicBatch::Entries> second = batch_->second_entries(run, std::move(outcomes));
    if (!second.ok()) return second.status();
    return second->empty() ? finish(run) : submit(run, kSecond, *std::move(second));
  }

  Status on_second_reply(RespRun& run, const ClientReply& reply) {
    if (reply.status.ok()) return finish(run);
    if (reply.status.code() != StatusCode::kConditionFailed) return reply.status;
    turn_->stage = AtomicTurn::Stage::kLost;
    return submit(run, kFirst, first_);
  }

  Status finish(RespRun& run) {
    has_run_ = true;
    if (work_.is_transaction) run.out().array(work_.calls.size());
    return batch_->write_replies(run);
  }

  // One key that doesn't fit, such as a key of a full group, fails all commands.
  Status or_key_by_key(RespRun& run, const Status& status) {
    const bool is_too_large = status.reason() == StatusReason::kAtomicTooLarge ||
                              (status.code() == StatusCode::kTooLarge && !status.index());
    if (has_run_ || run.may_have_written() || !is_too_large) return status;
    const std::string_view command = work_.is_transaction ? "exec" : work_.calls.front().command->name;
    if (!work_.refusal.ok()) {
      resp_count_refused(run.session(), command, {}, status.message());
      // The refusal names the limits of an atomic write, so it would mislead about any other limit.
      if (status.reason() != StatusReason::kAtomicTooLarge) return status;
      return invalid_argument(cat(work_.refusal.message(), " (", status.message(), ")"));
    }
    resp_count_not_atomic(run.session(), command);
    batch_.reset();
    first_.clear();
    key_by_key_ = work_.key_by_key(std::move(work_.calls));
    return key_by_key_->start(run);
  }

  AtomicCalls work_;
  Time deadline_;
  std::unique_ptr<AtomicBatch> batch_;
  AtomicBatch::Entries first_;
  std::shared_ptr<AtomicTurn> turn_;  // null if the batch needs no second write
  bool has_run_ = false;
  std::unique_ptr<RespJob> key_by_key_;
};

}  // namespace

std::unique_ptr<RespJob> resp_atomic_job(AtomicCalls calls) {
  return std::make_unique<AtomicJob>(std::move(calls));
}

}  // namespace ringkv
