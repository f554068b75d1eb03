// The call that counts keys. Another thread can end it, because a count that scans may take long.
#include <cstddef>
#include <cstdint>
#include <utility>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "c_api/waiting_call.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

ringkv_code_t ringkv_count(ringkv_store_t* store, const ringkv_request_options_t* options, const char* prefix,
                           size_t prefix_size, uint64_t* count, ringkv_error_t** error) {
  using namespace ringkv::c_api;
  clear_output(count);
  return guarded(error, [&] {
    uint64_t& output = required(count, "count");
    const ringkv::CountOptions asked =
        or_defaults(options).for_count(bytes_from(prefix, prefix_size, "prefix"));
    output = run_waiting_call<uint64_t>(
        *required(store, "store").closable, *cancellation_of(options),
        [&](ringkv::Store& borrowed, auto done) { return borrowed.count(asked, std::move(done)); });
  });
}
