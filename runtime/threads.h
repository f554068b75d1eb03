// How the library starts its threads.
#pragma once

#include <functional>
#include <string>
#include <thread>

namespace ringkv {

// Starts a thread that no signal of the process is delivered to.
std::thread start_thread(const std::string& name, std::function<void()> body);

}  // namespace ringkv
