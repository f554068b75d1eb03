#include "client/api/lock/stored_lease_key.h"

#include <optional>
#include <type_traits>

namespace ringkv {
namespace {

// A store answers within the timeout, unless one of its callbacks blocks its thread.
constexpr std::chrono::seconds kLateAnswerGrace{1};

}  // namespace

template <class T, class Start>
Steps<Result<T>> StoredLeaseKey::await(std::chrono::milliseconds timeout, Start start,
                                       bool is_interruptible) {
  if (is_interrupted()) co_return unavailable("the request was not sent");
  const auto answer = std::make_shared<std::optional<Result<T>>>();  // It is guarded by the state's mutex.
  start(Store::Callback<T>([state = state_, answer](Result<T> result) {
    state->change([&](LockFacts&) { answer->emplace(std::move(result)); });
  }));
  const auto has_ended = [&](const LockFacts& facts) {
    return answer->has_value() || (is_interruptible && facts.is_interrupted());
  };
  co_await state_->wait_until(waiter_, now() + timeout + kLateAnswerGrace, has_ended);
  co_return state_->read([&](const LockFacts&) {
    const StatusCode code =
        std::is_same_v<T, PutReceipt> ? StatusCode::kUnknownOutcome : StatusCode::kUnavailable;
    return std::move(*answer).value_or(Status(code, "the cluster did not answer in time"));
  });
}

Steps<Result<GetResult>> StoredLeaseKey::get(const GetOptions& options) {
  return await<GetResult>(options.timeout,
                          [this, &options](auto done) { store_.get(name_, options, std::move(done)); });
}

Steps<Result<WatchResult>> StoredLeaseKey::watch(const WatchOptions& options) {
  WaitHandle request;
  const auto start = [&](auto done) { request = store_.watch(name_, options, std::move(done)); };
  Result<WatchResult> result = co_await await<WatchResult>(options.wait + options.timeout, start);
  request.cancel();
  co_return result;
}

// If a release abandoned the write that creates the key, its read could come first and find nothing to
// delete.
Steps<Result<PutReceipt>> StoredLeaseKey::put(const std::string& value, const PutOptions& options) {
  return await<PutReceipt>(
      options.timeout,
      [this, &value, &options](auto done) { store_.put(name_, value, options, std::move(done)); },
      /*is_interruptible=*/options.if_revision != uint64_t{0});
}

Steps<Result<PutReceipt>> StoredLeaseKey::remove(const PutOptions& options) {
  return await<PutReceipt>(options.timeout,
                           [this, &options](auto done) { store_.remove(name_, options, std::move(done)); });
}

Steps<bool> StoredLeaseKey::sleep_until(BootTime time) {
  return state_->wait_until(waiter_, time, [](const LockFacts& facts) { return facts.is_interrupted(); });
}

bool StoredLeaseKey::is_interrupted() const {
  return state_->read([](const LockFacts& facts) { return facts.is_interrupted(); });
}

}  // namespace ringkv
