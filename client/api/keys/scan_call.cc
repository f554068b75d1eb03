#include "client/api/keys/scan_call.h"

#include <algorithm>
#include <utility>

#include "client/api/calls/request_timeout.h"

namespace ringkv {
namespace {

constexpr size_t kFirstPageEntries = 100;
constexpr size_t kPageGrowth = 10;
// After a page with so many entries, only the node limits the next one.
constexpr size_t kLongPageEntries = 1'000;

}  // namespace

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

uint32_t next_page_limit(const ScanOptions& options, size_t entries_of_last_page) {
  if (options.limit != 0 || !options.index.name.empty()) return options.limit;
  if (entries_of_last_page >= kLongPageEntries) return 0;
  return static_cast<uint32_t>(std::max(kFirstPageEntries, kPageGrowth * entries_of_last_page));
}

}  // namespace ringkv
