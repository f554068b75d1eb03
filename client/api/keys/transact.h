// The steps of Store::transact.
#pragma once

#include <functional>
#include <string_view>

#include "client/api/calls/awaited_store.h"
#include "ringkv/atomic.h"
#include "ringkv/status.h"

namespace ringkv {

using TransactionSteps = std::function<Steps<Status>(Transaction&)>;

Steps<Status> run_transaction(const AwaitedStore& store, const TransactionSteps& function,
                              const TransactOptions& options);

// The steps of Transaction::get. `store` may have another Waiter than the transaction.
Steps<Result<GetResult>> get_in_transaction(const AwaitedStore& store, TransactionState& state,
                                            std::string_view key, std::string_view bucket);

}  // namespace ringkv
