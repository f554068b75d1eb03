#include "tools/kvctl/redis/scanner.h"

#include <algorithm>
#include <array>
#include <deque>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

using State = RedisKey::State;
using Replies = std::span<RedisReply>;
using Pipeline = std::vector<RedisCommand>;

constexpr size_t kPageKeys = 256;
constexpr uint64_t kFetchBytes = uint64_t{4} << 20;
// A hash or set within our limits takes less than half of this in Redis, with all overhead.
constexpr int64_t kSourceMemoryBytesMax = int64_t{64} << 20;
constexpr int kRereadsMax = 10;

struct ReadableType {
  std::string_view name;
  ValueType type;
  std::string_view length_command;
  std::string_view value_command;
  int64_t length_max;
  const char* unit;
};

constexpr std::array<ReadableType, 3> kReadableTypes = {{
    {"string", ValueType::kString, "STRLEN", "GET", kValueBytesMax, "bytes"},
    {"hash", ValueType::kHash, "HLEN", "HGETALL", kValueEntriesMax, "fields"},
    {"set", ValueType::kSet, "SCARD", "SMEMBERS", kValueEntriesMax, "members"},
}};

auto type_of(const RedisKey& key) {
  return std::find_if(kReadableTypes.begin(), kReadableTypes.end(),
                      [&](const ReadableType& type) { return type.name == key.type; });
}

// The scan goes on with the other keys, so the result is always ok.
Status set_aside(RedisKey& key, State state, std::string fault = "") {
  key.state = state;
  key.fault = std::move(fault);
  return {};
}

Status read_again(RedisKey& key) {
  return set_aside(key, State::kRetried, "it kept changing while it was read");
}

Status refuse_as_too_large(RedisKey& key) {
  return set_aside(key, State::kUnfit, "it is larger than " + human_bytes(kValueEntriesBytesMax));
}

// Returns false if the reply doesn't fit the entry's type.
bool move_value(RedisReply& reply, LoadEntry& entry) {
  const size_t step = entry.type == ValueType::kHash ? 2 : 1;
  const bool fits = entry.type == ValueType::kString
                        ? reply.kind == RedisReply::Kind::kText
                        : reply.is_array_of(RedisReply::Kind::kText) && reply.items.size() % step == 0;
  if (!fits) return false;
  entry.values.push_back(std::move(reply.text));
  for (size_t i = 0; i < reply.items.size(); i += step)
    entry.entries.push_back(
        {std::move(reply.items[i].text), step == 2 ? std::move(reply.items[i + 1].text) : ""});
  std::sort(entry.entries.begin(), entry.entries.end(),
            [](const ValueEntry& a, const ValueEntry& b) { return a.name < b.name; });
  return true;
}

}  // namespace

using Kind = RedisReply::Kind;

Status RedisScanner::run() {
  // This keeps our reads out of the order of eviction. Redis before 7.2 refuses it, and the scan goes on.
  if (Status status = connection_.pipeline({{"CLIENT", "NO-TOUCH", "ON"}}).status(); !status.ok())
    return status;
  std::string cursor = "0";
  do {
    Result<RedisReply> page =
        connection_.call({"SCAN", cursor, "COUNT", std::to_string(kPageKeys)}, Kind::kArray);
    if (!page.ok()) return page.status();
    std::vector<RedisReply>& parts = page->items;
    if (parts.size() != 2 || parts[0].kind != Kind::kText || !parts[1].is_array_of(Kind::kText))
      return connection_.unexpected("SCAN", *page);
    cursor = parts[0].text;
    std::vector<RedisKey> keys;
    for (RedisReply& name : parts[1].items) {
      keys.push_back({{std::move(name.text), {}}});
      if (keys.size() < 2 * kPageKeys && &name != &parts[1].items.back()) continue;  // COUNT is only a hint.
      if (Status status = read(keys, kRereadsMax); !status.ok()) return status;
      keys.clear();
    }
  } while (cursor != "0");
  return {};
}

Status RedisScanner::read(Keys keys, int tries_left) {
  Status status = read_types(keys);
  if (status.ok()) status = read_lengths(keys);
  if (status.ok()) status = read_sizes(keys);
  while (status.ok() && !keys.empty()) {
    size_t count = 0;
    for (uint64_t bytes = 0; count < keys.size() && bytes < kFetchBytes; ++count)
      bytes += std::min(keys[count].estimated_bytes, kFetchBytes);
    status = read_values(keys.first(count));
    if (status.ok() && knows_field_ttls_) status = read_field_ttls(keys.first(count));
    for (size_t i = 0; i < count && status.ok(); ++i) status = hand_over(std::move(keys[i]), tries_left);
    keys = keys.subspan(count);
  }
  return status;
}

Status RedisScanner::hand_over(RedisKey key, int tries_left) {
  if (key.state == State::kRetried) {
    RedisKey again{{key.entry.key, {}}};
    if (tries_left > 0) return read({&again, 1}, tries_left - 1);
    key.state = State::kUnread;
  }
  return take_(std::move(key));
}

template <class Commands, class Use>
Status RedisScanner::ask(Keys keys, Commands commands_of, Use use) {
  Pipeline commands;
  std::vector<std::pair<RedisKey*, size_t>> asked;  // with the place of the key's first command
  for (RedisKey& key : keys) {
    if (key.state != State::kGood) continue;
    const size_t first = commands.size();
    for (RedisCommand& command : commands_of(key)) commands.push_back(std::move(command));
    if (commands.size() > first) asked.emplace_back(&key, first);
  }
  Result<std::vector<RedisReply>> replies = connection_.pipeline(commands);
  if (!replies.ok()) return replies.status();
  for (const auto& [key, first] : asked) {
    if (Status status = use(*key, Replies(*replies).subspan(first)); !status.ok()) return status;
  }
  return {};
}

Status RedisScanner::note_failure(RedisKey& key, std::string_view command, const RedisReply& reply) const {
  if (reply.is_error("WRONGTYPE") || reply.kind == Kind::kDropped) return read_again(key);
  if (reply.is_error("NOPERM")) return set_aside(key, State::kUnread, escaped(reply.text));
  return connection_.unexpected(command, reply);
}

Status RedisScanner::read_types(Keys keys) {
  const auto commands = [](const RedisKey& key) { return Pipeline{{"TYPE", key.entry.key}}; };
  return ask(keys, commands, [this](RedisKey& key, Replies replies) {
    if (replies[0].kind != Kind::kText) return note_failure(key, "TYPE", replies[0]);
    key.type = escaped(replies[0].text.substr(0, 32));
    if (key.type == "none") return set_aside(key, State::kGone);
    if (type_of(key) == kReadableTypes.end())
      return set_aside(key, State::kUnfit, "ringkv has no type " + key.type);
    key.entry.type = type_of(key)->type;
    return Status();
  });
}

Status RedisScanner::read_lengths(Keys keys) {
  const auto commands = [](const RedisKey& key) {
    return Pipeline{{type_of(key)->length_command, key.entry.key}};
  };
  return ask(keys, commands, [this](RedisKey& key, Replies replies) {
    const ReadableType& type = *type_of(key);
    if (replies[0].kind != Kind::kNumber) return note_failure(key, type.length_command, replies[0]);
    if (replies[0].number > type.length_max) {
      return set_aside(key, State::kUnfit,
                       "it has " + std::to_string(replies[0].number) + ' ' + type.unit +
                           ", and the limit is " + std::to_string(type.length_max));
    }
    key.estimated_bytes = static_cast<uint64_t>(replies[0].number);
    if (type.type != ValueType::kString) key.estimated_bytes *= 2 * sizeof(RedisReply);
    return Status();
  });
}

// SAMPLES 0 visits every entry, so the length must have been checked. Some hosted services refuse MEMORY
// USAGE. The length then has to do as an estimate.
Status RedisScanner::read_sizes(Keys keys) {
  const auto commands = [](const RedisKey& key) {
    if (key.entry.type == ValueType::kString) return Pipeline();
    return Pipeline{{"MEMORY", "USAGE", key.entry.key, "SAMPLES", "0"}};
  };
  return ask(keys, commands, [](RedisKey& key, Replies replies) {
    if (replies[0].number > kSourceMemoryBytesMax) return refuse_as_too_large(key);
    key.estimated_bytes += static_cast<uint64_t>(replies[0].number);
    return Status();
  });
}

Status RedisScanner::read_values(Keys keys) {
  const uint64_t now_ms = clock_.now_ms();
  const auto commands = [](const RedisKey& key) {
    return Pipeline{{type_of(key)->value_command, key.entry.key}, {"PTTL", key.entry.key}};
  };
  return ask(keys, commands, [&](RedisKey& key, Replies replies) {
    RedisReply& value = replies[0];
    const RedisReply& ttl = replies[1];  // -1: it has no expiry; -2: it doesn't exist
    if (ttl.kind != Kind::kNumber) return note_failure(key, "PTTL", ttl);
    if (ttl.number < -1 || value.kind == Kind::kNull || (value.kind == Kind::kArray && value.items.empty()))
      return set_aside(key, State::kGone);
    if (value.kind == Kind::kDropped && keys.size() == 1) return refuse_as_too_large(key);
    if (!move_value(value, key.entry)) return note_failure(key, type_of(key)->value_command, value);
    if (entries_bytes(key.entry) > kValueEntriesBytesMax) return refuse_as_too_large(key);
    if (ttl.number > kLoadTtlMax.count())
      return set_aside(key, State::kUnfit, "its ttl is longer than 100 years");
    key.entry.expires_at_ms = {ttl.number < 0 ? 0 : now_ms + static_cast<uint64_t>(ttl.number)};
    return Status();
  });
}

Status RedisScanner::read_field_ttls(Keys keys) {
  std::deque<std::string> counts;  // The commands refer to them.
  const auto commands = [&counts](const RedisKey& key) {
    if (key.entry.type != ValueType::kHash) return Pipeline();
    Pipeline one{
        {"HPTTL", key.entry.key, "FIELDS", counts.emplace_back(std::to_string(key.entry.entries.size()))}};
    for (const ValueEntry& field : key.entry.entries) one[0].emplace_back(field.name);
    return one;
  };
  return ask(keys, commands, [this](RedisKey& key, Replies replies) {
    if (replies[0].is_error("ERR unknown command")) {
      knows_field_ttls_ = false;
      return Status();
    }
    if (!replies[0].is_array_of(Kind::kNumber)) return note_failure(key, "HPTTL", replies[0]);
    const std::vector<RedisReply>& ttls = replies[0].items;
    if (std::any_of(ttls.begin(), ttls.end(), [](const RedisReply& ttl) { return ttl.number >= 0; }))
      return set_aside(key, State::kUnfit, "some of its fields expire, and ringkv expires only whole keys");
    // A field that is gone may have expired since HGETALL, and must not be stored forever.
    if (std::any_of(ttls.begin(), ttls.end(), [](const RedisReply& ttl) { return ttl.number < -1; }))
      return read_again(key);
    return Status();
  });
}

}  // namespace ringkv::tools
