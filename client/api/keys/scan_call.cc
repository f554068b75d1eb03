#include "client/api/keys/scan_call.h"

#include <cstdint>
#include <utility>

#include "client/api/calls/request_timeout.h"

namespace ringkv {

// A negative wait becomes too long a one, which check_wait() refuses.
ClientRequest scan_request(const ScanOptions& options) {
  ClientScan scan{.bucket = options.bucket,
                  .prefix = options.prefix,
                  .after = options.after,
                  .limit = options.limit,
                  .values = options.values,
                  .from = options.from,
                  .until = options.until,
                  .reverse = options.reverse,
                  .scope = {options.scope},
                  .index = options.index};
  const auto wait_ms = static_cast<uint64_t>(options.wait.count());
  if (wait_ms == 0) return {std::move(scan), timeout_from(options.timeout)};
  return {ClientWaitingScan{std::move(scan), wait_ms}, timeout_from(options.timeout)};
}

}  // namespace ringkv
