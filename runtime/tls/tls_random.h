// Random bytes for secrets.
#pragma once

#include <cstddef>
#include <string>

namespace ringkv {

// The bytes come from OpenSSL's generator for private values. Any thread may call this.
std::string secret_random_bytes(size_t count);

}  // namespace ringkv
