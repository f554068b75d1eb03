#include "client/api/calls/awaited_store.h"

#include "client/api/calls/own_thread.h"

namespace ringkv {

Status write_cancelled() {
  return unknown_outcome("the write was cancelled after it had been sent, so it may have been applied")
      .with_reason(StatusReason::kWaitCancelled);
}

Steps<Result<GetResult>> AwaitedStore::get(std::string_view key, const GetOptions& options) const {
  if (waiter_->blocks()) co_return store_.get(key, options);
  const auto send = [&](auto done) { store_.get(key, options, std::move(done)); };
  co_return co_await answer_to<GetResult>(*waiter_, send);
}

Steps<Result<PutReceipt>> AwaitedStore::put(std::string_view key, std::string_view value,
                                            const PutOptions& options) const {
  if (waiter_->blocks()) co_return store_.put(key, value, options);
  const auto send = [&](auto done) { store_.put(key, value, options, std::move(done)); };
  co_return co_await answer_to<PutReceipt>(*waiter_, send, &write_cancelled);
}

Steps<Result<PutReceipt>> AwaitedStore::remove(std::string_view key, const PutOptions& options) const {
  if (waiter_->blocks()) co_return store_.remove(key, options);
  const auto send = [&](auto done) { store_.remove(key, options, std::move(done)); };
  co_return co_await answer_to<PutReceipt>(*waiter_, send, &write_cancelled);
}

Steps<Result<UpdateResult>> AwaitedStore::update(std::string_view key,
                                                 const std::vector<Operation>& operations,
                                                 const UpdateOptions& options) const {
  if (waiter_->blocks()) co_return store_.update(key, operations, options);
  const auto send = [&](auto done) { store_.update(key, operations, options, std::move(done)); };
  co_return co_await answer_to<UpdateResult>(*waiter_, send, &write_cancelled);
}

Steps<Result<AtomicResult>> AwaitedStore::atomic(const std::vector<AtomicEntry>& entries,
                                                 const AtomicOptions& options) const {
  if (waiter_->blocks()) co_return store_.atomic(entries, options);
  const auto send = [&](auto done) { store_.atomic(entries, options, std::move(done)); };
  co_return co_await answer_to<AtomicResult>(*waiter_, send, &write_cancelled);
}

Steps<Result<int64_t>> AwaitedStore::increment(std::string_view key, int64_t amount,
                                               UpdateOptions options) const {
  options.keep_going = false;  // A number can't name a fault.
  const std::vector<Operation> operations(1, Operation::increment(amount));
  const Result<UpdateResult> updated = co_await update(key, operations, options);
  if (!updated.ok()) co_return updated.status();
  co_return updated->results.front().number;
}

Steps<Result<ClientReply>> AwaitedStore::ask(const ClientRequest& request) const {
  if (Status refusal = waiter_->blocks() ? check_may_wait_for(store_) : Status(); !refusal.ok())
    co_return refusal;
  const auto send = [&](auto done) { store_.submit(request, std::move(done)); };
  co_return co_await answer_to<ClientReply>(*waiter_, send);
}

}  // namespace ringkv
