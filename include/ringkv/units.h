// Durations and sizes as people type them: on command lines, in configuration files and in URLs.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "ringkv/status.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Reads "500ms", "1.5s", "7d", "10 min" and sums with falling units, such as "1h30m". Every number but 0
// needs a unit. The limit is 9e15 ms.
Result<std::chrono::milliseconds> parse_duration(std::string_view text);

// The shortest exact form of the above.
std::string duration_text(std::chrono::milliseconds duration);

// Reads bytes. As in Kubernetes, Ki, Mi, Gi and Ti are powers of 1024, and K, M, G and T are powers of 1000.
// Letter case and a final "B" make no difference. The limit is 9e15.
Result<uint64_t> parse_size(std::string_view text);

// The shortest exact form of the above.
std::string size_text(uint64_t bytes);

}  // namespace ringkv
#pragma GCC visibility pop
