// A blocking TCP or TLS connection to a Redis server.
#pragma once

#include <memory>
#include <string_view>

#include "ringkv/status.h"
#include "tools/kvctl/redis/options.h"

namespace ringkv::tools {

class RedisStream {
 public:
  virtual ~RedisStream() = default;

  virtual Status send(std::string_view bytes) = 0;
  // Returns at least one byte. The bytes are valid until the next call.
  virtual Result<std::string_view> receive() = 0;
};

// The stream keeps to the timeout and the rate of `options`. The process must ignore SIGPIPE.
Result<std::unique_ptr<RedisStream>> dial_redis(const HostPort& address, const RedisOptions& options);

}  // namespace ringkv::tools
