// The thread on which a store calls back. While a callback runs nothing of that store goes on, so a call that
// waited for it there would wait for ever.
#pragma once

#include <functional>

#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

// On its loop, first of all.
void become_thread_of(const Store& store);
bool is_thread_of(const Store& store);

// INVALID_ARGUMENT on its own thread.
Status check_may_wait_for(const Store& store);

// For a store without a loop: this thread is its own meanwhile. The callback may make the next call, whose
// callback runs when this one has returned, or a long chain would overflow the stack.
void call_back_in_turn(const Store& store, std::function<void()> callback);

}  // namespace ringkv
