// The steps of Store::modify.
#pragma once

#include <string_view>

#include "client/api/calls/awaited_store.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

Steps<Result<PutReceipt>> read_and_modify(const AwaitedStore& store, std::string_view key,
                                          const Store::Modifier& function, const ModifyOptions& options);

}  // namespace ringkv
