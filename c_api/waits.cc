// The waits, which a C caller can cancel from another thread.
#include <chrono>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/c.h"
#include "ringkv/db.h"
#include "ringkv/status.h"
#include "ringkv/store.h"
#include "ringkv/wait.h"

namespace ringkv::c_api {
namespace {

ringkv_code_t wait_with(Status (*wait)(Store&, const WaitOptions&), const ringkv_store_t* store,
                        const ringkv_wait_options_t* options, ringkv_error_t** error) {
  return guarded(error, [&] {
    const ClosableStore& closable = *required(store, "store").closable;
    const auto end_if_unwanted = [&](const auto&...) {
      closable.require_open();
      if (options != nullptr && options->cancelled) refuse_cancelled_wait();
    };
    end_if_unwanted();
    // The wait reports its progress on this thread, so an exception from there ends it.
    WaitOptions watched = or_defaults(options);
    watched.on_missing = end_if_unwanted;
    watched.on_comparing = end_if_unwanted;
    const Status status = wait(*closable.borrow(), watched);
    if (!status.ok()) end_if_unwanted();
    require_ok(status);
  });
}

// Db::leave can be repeated, so short calls of it give the caller a chance to cancel.
Status leave_in_steps(Store& store, const WaitOptions& options) {
  auto* const peer = dynamic_cast<Db*>(&store);
  if (peer == nullptr) return invalid_argument("a client is not a member of the cluster, so it can't leave");
  const auto began_at = std::chrono::steady_clock::now();
  while (true) {
    Status status = peer->leave(std::chrono::milliseconds(100));
    const auto waited =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began_at);
    if (status.code() != StatusCode::kUnavailable || waited >= options.timeout) return status;
    options.on_missing(status.message());
  }
}

}  // namespace
}  // namespace ringkv::c_api

ringkv_code_t ringkv_wait_until_joined(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                       ringkv_error_t** error) {
  return ringkv::c_api::wait_with(ringkv::wait_until_joined, store, options, error);
}

ringkv_code_t ringkv_wait_until_converged(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                          ringkv_error_t** error) {
  return ringkv::c_api::wait_with(ringkv::wait_until_converged, store, options, error);
}

ringkv_code_t ringkv_wait_until_hints_drained(ringkv_store_t* store, const ringkv_wait_options_t* options,
                                              ringkv_error_t** error) {
  return ringkv::c_api::wait_with(ringkv::wait_until_hints_drained, store, options, error);
}

ringkv_code_t ringkv_leave(ringkv_store_t* store, const ringkv_wait_options_t* options,
                           ringkv_error_t** error) {
  const auto with_long_default = [](ringkv::Store& peer, const ringkv::WaitOptions& given) {
    ringkv::WaitOptions longer = given;
    longer.timeout = ringkv::kLeaveTimeoutDefault;
    return ringkv::c_api::leave_in_steps(peer, longer);
  };
  return ringkv::c_api::wait_with(options == nullptr ? +with_long_default : ringkv::c_api::leave_in_steps,
                                  store, options, error);
}
