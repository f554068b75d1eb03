#include "client/api/admin/leave.h"

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/calls/request_timeout.h"
#include "util/request_retry.h"

namespace ringkv {

// The node answers each request with what it still waits for. Once it has left, it refuses all requests.
Steps<Status> leave_cluster(const AwaitedStore& store, std::chrono::milliseconds timeout) {
  constexpr std::chrono::milliseconds kPause{100};
  const auto deadline = std::chrono::steady_clock::now() + timeout_from(timeout);
  const ClientRequest request{ClientLeave(), kRequestTimeoutDefault};
  while (true) {
    const Result<ClientReply> reply = co_await store.ask(request);
    if (!reply.ok()) co_return reply.status();
    const Status& status = reply->status;
    if (status.reason() == StatusReason::kNodeLeft) co_return Status();
    if (!status.ok() && !is_temporary(status)) co_return status;
    if (std::chrono::steady_clock::now() >= deadline)
      co_return unavailable(cat("the peer has not left yet: ", status.message(), "; call leave again"));
    const bool goes_on = co_await store.waiter().pause(kPause);
    if (!goes_on) co_return wait_cancelled();
  }
}

}  // namespace ringkv
