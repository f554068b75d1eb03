// Where the source of `kvctl load redis://…` is, and how to log in there.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "util/address.h"

namespace ringkv::tools {

struct RedisUrl {
  HostPort address;
  bool tls = false;
  std::string user;  // No message may show it, because redis-cli expects a password in its place.
  uint64_t database = 0;
};

struct RedisOptions {
  RedisUrl url;
  std::string password;
  std::string ca_file;  // empty: the machine's CAs
  std::string certificate_file;
  std::string key_file;
  uint64_t bytes_per_second = 0;  // 0: no limit
  std::chrono::milliseconds timeout{0};
};

// It is also true for a malformed URL, which must not be shown as the name of a missing file.
bool looks_like_redis_url(std::string_view text);

// An error never quotes the text, which may contain a password.
Result<RedisUrl> parse_redis_url(std::string_view text);

Result<std::string> read_redis_password(const std::string& file);

}  // namespace ringkv::tools
