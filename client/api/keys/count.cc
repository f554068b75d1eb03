// Store::count asks for the pages of a count, one after another.
#include <atomic>
#include <functional>
#include <memory>
#include <utility>

#include "base/requests/key_count.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"
#include "ringkv/store.h"

namespace ringkv {
namespace {

KeyCount key_count_of(const CountOptions& options) {
  return KeyCount({.bucket = options.bucket, .prefix = options.prefix, .scope = {options.scope}});
}

// The callback of each page owns the count.
struct CountWithCallback {
  void ask() const {
    submit({count.next_page(), timeout},
           [self = *this](const ClientReply& reply) mutable { self.on_page(reply); });
  }

  void on_page(const ClientReply& reply) {
    if (Status status = count.add(reply); !status.ok()) return (*done)(std::move(status));
    if (count.is_complete()) return (*done)(count.keys());
    if (!*is_cancelled) return ask();
    (*done)(unavailable("the count was cancelled").with_reason(StatusReason::kWaitCancelled));
  }

  KeyCount count;
  Duration timeout;
  std::function<void(ClientRequest, std::function<void(ClientReply)>)> submit;
  std::shared_ptr<Store::Callback<uint64_t>> done;
  std::shared_ptr<std::atomic<bool>> is_cancelled = std::make_shared<std::atomic<bool>>(false);
};

}  // namespace

Result<uint64_t> Store::count(const CountOptions& options) {
  KeyCount count = key_count_of(options);
  do {
    const ClientReply reply = await_reply(*this, [&](auto done) {
      submit({count.next_page(), timeout_from(options.timeout)}, std::move(done));
    });
    if (Status status = count.add(reply); !status.ok()) return status;
  } while (!count.is_complete());
  return count.keys();
}

WaitHandle Store::count(const CountOptions& options, Callback<uint64_t> done) {
  const CountWithCallback count{key_count_of(options), timeout_from(options.timeout),
                                std::bind_front(&Store::submit, this),
                                std::make_shared<Callback<uint64_t>>(std::move(done))};
  count.ask();
  return WaitHandle([is_cancelled = count.is_cancelled] { *is_cancelled = true; });
}

}  // namespace ringkv
