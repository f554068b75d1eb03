// The waits, which a C caller can cancel from another thread.
#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/c.h"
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
