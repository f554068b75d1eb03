// The request for one page of a scan.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/requests/client_message.h"
#include "ringkv/store.h"

namespace ringkv {

ClientRequest scan_request(const ScanOptions& options);

// Returns the `limit` for the next page of an iterator. Many callers leave after a few entries, so the first
// page is small. Each later one may be ten times as long as the one that the caller has just finished.
// The caller's own limit stays, and so does the default of an index.
uint32_t next_page_limit(const ScanOptions& options, size_t entries_of_last_page);

}  // namespace ringkv
