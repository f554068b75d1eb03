// Store::modify, built from the store's blocking get, put and remove.
#pragma once

#include <string_view>

#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

Result<PutReceipt> read_and_modify(Store& store, std::string_view key, const Store::Modifier& function,
                                   const ModifyOptions& options);

}  // namespace ringkv
