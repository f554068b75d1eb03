// The steps of Store::get_many and Store::put_many, built from the store's calls that take a callback.
//
// The caller sends the requests and collects the answers. A request that is refused with OVERLOADED
// was not applied, so it is sent again, unless the store has served no request of the batch for a whole
// timeout.
#pragma once

#include <string>
#include <vector>

#include "client/api/calls/awaited_store.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

Steps<std::vector<Result<GetResult>>> get_batch(const AwaitedStore& store,
                                                const std::vector<std::string>& keys,
                                                const GetOptions& options);
Steps<std::vector<Result<PutReceipt>>> put_batch(const AwaitedStore& store,
                                                 const std::vector<PutEntry>& entries,
                                                 const PutOptions& options);

}  // namespace ringkv
