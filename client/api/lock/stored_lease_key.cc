#include "client/api/lock/stored_lease_key.h"

#include <optional>
#include <type_traits>

namespace ringkv {
namespace {

// A store answers within the timeout, unless one of its callbacks blocks its thread.
constexpr std::chrono::seconds kLateAnswerGrace{1};

}  // namespace

template <class T, class Start>
Result<T> StoredLeaseKey::await(std::chrono::milliseconds timeout, const Start& start,
                                bool is_interruptible) {
  if (is_interrupted()) return unavailable("the request was not sent");
  const auto answer = std::make_shared<std::optional<Result<T>>>();  // It is guarded by the state's mutex.
  start(Store::Callback<T>([state = state_, answer](Result<T> result) {
    state->change([&](LockFacts&) { answer->emplace(std::move(result)); });
  }));
  state_->wait_until(now() + timeout + kLateAnswerGrace, [&](const LockFacts& facts) {
    return answer->has_value() || (is_interruptible && facts.is_interrupted());
  });
  return state_->read([&](const LockFacts&) {
    const StatusCode code =
        std::is_same_v<T, PutReceipt> ? StatusCode::kUnknownOutcome : StatusCode::kUnavailable;
    return std::move(*answer).value_or(Status(code, "the cluster did not answer in time"));
  });
}

Result<GetResult> StoredLeaseKey::get(const GetOptions& options) {
  return await<GetResult>(options.timeout, [&](auto done) { store_.get(name_, options, std::move(done)); });
}

Result<WatchResult> StoredLeaseKey::watch(const WatchOptions& options) {
  WaitHandle request;
  Result<WatchResult> result = await<WatchResult>(options.wait + options.timeout, [&](auto done) {
    request = store_.watch(name_, options, std::move(done));
  });
  request.cancel();
  return result;
}

// If a release abandoned the write that creates the key, its read could come first and find nothing to
// delete.
Result<PutReceipt> StoredLeaseKey::put(const std::string& value, const PutOptions& options) {
  return await<PutReceipt>(
      options.timeout, [&](auto done) { store_.put(name_, value, options, std::move(done)); },
      /*is_interruptible=*/options.if_revision != uint64_t{0});
}

Result<PutReceipt> StoredLeaseKey::remove(const PutOptions& options) {
  return await<PutReceipt>(options.timeout,
                           [&](auto done) { store_.remove(name_, options, std::move(done)); });
}

void StoredLeaseKey::sleep_until(BootTime time) {
  state_->wait_until(time, [](const LockFacts& facts) { return facts.is_interrupted(); });
}

bool StoredLeaseKey::is_interrupted() const {
  return state_->read([](const LockFacts& facts) { return facts.is_interrupted(); });
}

}  // namespace ringkv
