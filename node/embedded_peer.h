// A peer in this process: a Node on the real loop, disk and network.
#pragma once

#include <memory>

#include "ringkv/db.h"

namespace ringkv {

// The options must have passed check_db_options() and with_implied_options(). With `shared`, the peer also
// listens on its directory's socket, and the caller must close it at exit.
Result<std::unique_ptr<Db>> open_peer(const Options& given);

}  // namespace ringkv
