#include "tools/kvctl/ending_signals.h"

#include <unistd.h>

namespace ringkv::tools {

bool is_signal_ignored(int signal) {
  struct sigaction action = {};
  return ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
}

void end_by_signal(int signal) {
  ::signal(signal, SIG_DFL);
  sigset_t only;
  ::sigemptyset(&only);
  ::sigaddset(&only, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &only, nullptr);
  ::raise(signal);
  ::_exit(128 + signal);
}

void handle_ending_signals() {
  for (const int signal : kEndingSignals) {
    if (!is_signal_ignored(signal)) ::signal(signal, end_by_signal);
  }
}

}  // namespace ringkv::tools
