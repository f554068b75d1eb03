#include "runtime/threads.h"

#include <pthread.h>
#include <signal.h>

#include <utility>

namespace ringkv {

std::thread start_thread(const std::string& name, std::function<void()> body) {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread thread;
  try {
    thread = std::thread(std::move(body));
  } catch (...) {
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    throw;
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  constexpr size_t kNameBytesMax = 15;  // Linux
  ::pthread_setname_np(thread.native_handle(), name.substr(0, kNameBytesMax).c_str());
  return thread;
}

}  // namespace ringkv
