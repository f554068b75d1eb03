// Sends commands to a Redis server, and reads its RESP2 replies in bounded memory.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/kvctl/redis/stream.h"

namespace ringkv::tools {

struct RedisReply {
  // A dropped reply was read to its end, but did not fit into the memory of its pipeline.
  enum class Kind : uint8_t { kNull, kText, kNumber, kArray, kError, kDropped };

  Kind kind = Kind::kNull;
  int64_t number = 0;
  std::string text = {};
  std::vector<RedisReply> items = {};

  bool is_error(std::string_view start) const { return kind == Kind::kError && text.starts_with(start); }
  bool is_array_of(Kind item_kind) const;
};

using RedisCommand = std::vector<std::string_view>;

// Puts the source's address in front of the message.
Status at_source(const HostPort& address, const Status& status);

class RedisConnection {
 public:
  static constexpr size_t kPipelineBytesMax = size_t{32} << 20;

  RedisConnection(HostPort address, std::unique_ptr<RedisStream> stream)
      : address_(std::move(address)), stream_(std::move(stream)) {}

  // Returns a reply for each command. After a failure, the connection must not be used again.
  Result<std::vector<RedisReply>> pipeline(const std::vector<RedisCommand>& commands);
  // It also fails if the reply is of another kind.
  Result<RedisReply> call(const RedisCommand& command, RedisReply::Kind expected);

  // The error for a reply that the caller can't use.
  Status unexpected(std::string_view command, const RedisReply& reply) const;

 private:
  Status fill();
  Result<std::string> read_line();
  Result<RedisReply> read_reply(int depth);
  Result<RedisReply> read_bulk(uint64_t size);
  Result<RedisReply> read_array(uint64_t count, int depth);
  bool reserve(uint64_t bytes);

  HostPort address_;
  std::unique_ptr<RedisStream> stream_;
  std::string_view unread_;
  uint64_t room_bytes_ = 0;  // what the replies of this pipeline may still take
};

}  // namespace ringkv::tools
