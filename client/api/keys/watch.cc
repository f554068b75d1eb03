#include <atomic>
#include <memory>
#include <mutex>
#include <utility>

#include "base/requests/client_message.h"
#include "client/api/calls/reply_result.h"
#include "client/api/calls/request_timeout.h"
#include "client/api/keys/group_reply.h"
#include "ringkv/store.h"

namespace ringkv {
namespace {

// A negative wait becomes too long a one, which check_wait() refuses.
ClientRequest watch_request(std::string_view key, const WatchOptions& options) {
  return {ClientWatch{options.bucket, std::string(key), options.after,
                      static_cast<uint64_t>(options.wait.count())},
          timeout_from(options.timeout)};
}

ClientRequest group_watch_request(const GroupWatchOptions& options) {
  return {ClientWaitingScan{{options.bucket, options.prefix, options.after},
                            static_cast<uint64_t>(options.wait.count()),
                            /*watches_group=*/true},
          timeout_from(options.timeout)};
}

// A store is not destroyed before it has called back, and the callback takes the mutex. So the store is there
// for whoever holds the mutex and finds the wait open.
struct OpenWait {
  std::recursive_mutex mutex;  // A store may call back from within the cancellation.
  bool is_open = true;
};

}  // namespace

WaitHandle Store::submit_wait(ClientRequest request, std::function<void(ClientReply)> done) {
  static std::atomic<uint64_t> last_number = 0;
  const uint64_t number = ++last_number;
  const auto wait = std::make_shared<OpenWait>();
  request.wait_name.number = number;
  submit(std::move(request), [wait, done = std::move(done)](ClientReply reply) {
    {
      const std::lock_guard lock(wait->mutex);
      wait->is_open = false;
    }
    done(std::move(reply));
  });
  return WaitHandle([this, wait, number] {
    const std::lock_guard lock(wait->mutex);
    if (std::exchange(wait->is_open, false))
      submit({ClientCancelWait{number}, kRequestTimeoutDefault}, [](const ClientReply&) {});
  });
}

WaitHandle Store::watch(std::string_view key, const WatchOptions& options, Callback<WatchResult> done) {
  return submit_wait(watch_request(key, options), [done = std::move(done)](ClientReply reply) {
    done(result_from<WatchResult>(std::move(reply)));
  });
}

Result<WatchResult> Store::watch(std::string_view key, const WatchOptions& options) {
  return result_from<WatchResult>(
      await_reply(*this, [&](auto done) { submit(watch_request(key, options), std::move(done)); }));
}

WaitHandle Store::watch_group(const GroupWatchOptions& options, Callback<GroupChanges> done) {
  return submit_wait(group_watch_request(options), [done = std::move(done)](ClientReply reply) {
    done(group_changes_from(std::move(reply)));
  });
}

Result<GroupChanges> Store::watch_group(const GroupWatchOptions& options) {
  return group_changes_from(
      await_reply(*this, [&](auto done) { submit(group_watch_request(options), std::move(done)); }));
}

}  // namespace ringkv
