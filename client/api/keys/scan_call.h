// The request for one page of a scan.
#pragma once

#include "base/requests/client_message.h"
#include "ringkv/store.h"

namespace ringkv {

ClientRequest scan_request(const ScanOptions& options);

}  // namespace ringkv
