// The signals that end kvctl. It handles them itself, because the kernel drops a signal without a handler
// for the first process of a container.
#pragma once

#include <array>
#include <csignal>

namespace ringkv::tools {

inline constexpr std::array kEndingSignals = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2};

// True if kvctl was started with this signal ignored, as under nohup.
bool is_signal_ignored(int signal);

// Ends the process by this signal. If the kernel drops it, the exit code is 128 plus its number.
[[noreturn]] void end_by_signal(int signal);

// Makes end_by_signal() the handler of each ending signal that is not ignored.
void handle_ending_signals();

}  // namespace ringkv::tools
