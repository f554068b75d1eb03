// Reads all keys of one Redis server while its clients go on writing.
//
// A page of SCAN is read in steps: the types, the lengths, the sizes, and the values with their ttls. So a
// key that is far too large is never fetched, and the server buffers only a few MiB for us. One command reads
// a whole value, which is therefore a state that the key really had.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/whole_keys.h"
#include "tools/formats/row.h"
#include "tools/kvctl/redis/connection.h"

namespace ringkv::tools {

struct RedisKey {
  enum class State : uint8_t {
    kGood,
    kGone,     // It has expired or was deleted since SCAN named it.
    kUnfit,    // ringkv can't hold it.
    kUnread,   // The source did not give it out.
    kRetried,  // The scanner reads it again, and hands out no key in this state.
  };

  LoadEntry entry;
  State state = State::kGood;
  std::string type = "unknown";  // as TYPE names it
  std::string fault = {};
  uint64_t estimated_bytes = 0;
};

class RedisScanner {
 public:
  // It may get a key more than once. An error ends the scan.
  using Take = std::function<Status(RedisKey)>;

  // Expiry times are the ttls added to `clock`, so the source's clock may be wrong.
  RedisScanner(RedisConnection& connection, const SurveyedClock& clock, Take take)
      : connection_(connection), clock_(clock), take_(std::move(take)) {}

  Status run();

 private:
  using Keys = std::span<RedisKey>;

  Status read(Keys keys, int tries_left);
  Status read_types(Keys keys);
  Status read_lengths(Keys keys);
  Status read_sizes(Keys keys);
  Status read_values(Keys keys);
  Status read_field_ttls(Keys keys);
  Status hand_over(RedisKey key, int tries_left);
  Status note_failure(RedisKey& key, std::string_view command, const RedisReply& reply) const;
  // Sends the commands of all good keys in one pipeline, and calls `use` with each key and its replies.
  template <class Commands, class Use>
  Status ask(Keys keys, Commands commands_of, Use use);

  RedisConnection& connection_;
  const SurveyedClock clock_;
  const Take take_;
  bool knows_field_ttls_ = true;  // Redis 7.4 and Valkey 9 do.
};

}  // namespace ringkv::tools
