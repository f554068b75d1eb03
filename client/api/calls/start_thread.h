// Starts a thread that never receives the program's signals.
#pragma once

#include <pthread.h>
#include <signal.h>

#include <functional>
#include <string>
#include <system_error>
#include <thread>

#include "ringkv/status.h"

namespace ringkv {

// The message of an error begins with `subject`.
inline Status start_thread(std::thread& thread, const std::string& subject,
                           const std::function<void()>& run) {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);  // The new thread inherits this mask.
  Status status;
  try {
    thread = std::thread(run);
  } catch (const std::system_error& error) {
    status = overloaded(subject + "can't start its thread: " + error.what());
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return status;
}

}  // namespace ringkv
