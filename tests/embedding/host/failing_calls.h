// Makes this process run out of file descriptors or threads, by replacing the functions of the C library.
#pragma once

#include <chrono>

enum class Resource { kDescriptor, kThread };

// The n-th creation fails, and so does each further one within `lasting`.
void fail_creation(Resource resource, long n, std::chrono::milliseconds lasting);
// Ends the failures. Returns whether there was any.
bool stop_failing();
