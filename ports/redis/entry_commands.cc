// The commands of the Redis port on hashes and sets.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/scan_arguments.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

template <Operation::Kind kKind>
Result<Operation> on_names(const RespQuestion& question) {
  Operation operation{.kind = kKind};
  for (size_t i = 2; i < question.arguments.size(); ++i)
    operation.entries.push_back({std::move(question.arguments[i])});
  return operation;
}

// The reply needs the names too.
template <bool kWithValues>
Result<Operation> read_named(const RespQuestion& question) {
  std::vector<ValueEntry> names;
  for (size_t i = 2; i < question.arguments.size(); ++i) names.push_back({question.arguments[i]});
  return partial_read({.what = PartialRead::Of::kNamedEntries, .with_values = kWithValues}, std::move(names));
}

Result<Operation> read_all_names(const RespQuestion&) {
  return partial_read({.what = PartialRead::Of::kAllEntries});
}

Result<Operation> on_hset(const RespQuestion& question) {
  RespArguments& arguments = question.arguments;
  if (arguments.size() % 2 != 0) return resp_wrong_arity(lower_case(arguments[0]));
  Operation operation{.kind = Operation::Kind::kHashSet};
  for (size_t i = 2; i < arguments.size(); i += 2)
    operation.entries.push_back({std::move(arguments[i]), std::move(arguments[i + 1])});
  return operation;
}

Result<Operation> on_hsetnx(const RespQuestion& question) {
  Result<Operation> operation = on_hset(question);
  operation->if_absent = true;
  return operation;
}

Result<Operation> on_hincrby(const RespQuestion& question) {
  const Result<int64_t> amount = resp_integer_argument(question.arguments[3]);
  if (!amount.ok()) return amount.status();
  return Operation::hash_increment(std::move(question.arguments[2]), *amount);
}

std::span<const ValueEntry> answered_entries(const RespAnswer& answer) {
  if (answer.value() == nullptr) return {};
  return answer.value()->entries;
}

// Returns the entry that the argument at `place` names, or nullptr.
const ValueEntry* named_entry(const RespAnswer& answer, size_t place) {
  const std::span<const ValueEntry> entries = answered_entries(answer);
  const std::string& name = answer.arguments[place];
  const auto found = std::partition_point(entries.begin(), entries.end(),
                                          [&](const ValueEntry& entry) { return entry.name < name; });
  return found != entries.end() && found->name == name ? &*found : nullptr;
}

void write_field_value(const ValueEntry* entry, RespWriter& out) {
  if (entry == nullptr) return out.null();
  out.bulk(entry->value);
}

void write_presence(const ValueEntry* entry, RespWriter& out) { out.integer(entry == nullptr ? 0 : 1); }

void write_field_length(const ValueEntry* entry, RespWriter& out) {
  out.integer(entry == nullptr ? 0 : std::ssize(entry->value));
}

using WriteEntry = void (*)(const ValueEntry*, RespWriter&);

template <WriteEntry kWrite>
void reply_for_name(const RespAnswer& answer, RespWriter& out) {
  kWrite(named_entry(answer, 2), out);
}

template <WriteEntry kWrite>
void reply_for_names(const RespAnswer& answer, RespWriter& out) {
  out.array(answer.arguments.size() - 2);
  // An error will replace a reply that is too large.
  for (size_t i = 2; i < answer.arguments.size() && !out.is_full(); ++i) kWrite(named_entry(answer, i), out);
}

void reply_hgetall(const RespAnswer& answer, RespWriter& out) {
  out.map(answered_entries(answer).size());
  for (const ValueEntry& entry : answered_entries(answer)) {
    out.bulk(entry.name);
    out.bulk(entry.value);
  }
}

template <std::string ValueEntry::* kPart>
void reply_parts(const RespAnswer& answer, RespWriter& out) {
  out.array(answered_entries(answer).size());
  for (const ValueEntry& entry : answered_entries(answer)) out.bulk(entry.*kPart);
}

void reply_smembers(const RespAnswer& answer, RespWriter& out) {
  out.set(answered_entries(answer).size());
  for (const ValueEntry& entry : answered_entries(answer)) out.bulk(entry.name);
}

}  // namespace

RespCommands resp_hash_commands() {
  using On = RespOnKeys;
  constexpr RespKeyPlaces kOne = kRespOneKey;
  const auto reads = [](auto read, auto reply) { return On{read, reply, On::Reads::kHash}; };
  return {
      {"hset", -4, kOne, kRespWrites, On{on_hset, resp_reply_number}, "Set fields of a hash"},
      {"hmset", -4, kOne, kRespWrites, On{on_hset, resp_reply_ok}, "Set fields of a hash"},
      {"hsetnx", 4, kOne, kRespWrites, On{on_hsetnx, resp_reply_number},
       "Set a new field; exact only in a consistent bucket"},
      {"hincrby", 4, kOne, kRespWrites, On{on_hincrby, resp_reply_number}, "Add to a counter in a hash"},
      {"hdel", -3, kOne, kRespWrites, On{on_names<Operation::Kind::kHashDelete>, resp_reply_number},
       "Delete fields of a hash"},
      {"hget", 3, kOne, kRespReads, reads(&read_named<true>, &reply_for_name<write_field_value>),
       "Get a field of a hash"},
      {"hmget", -3, kOne, kRespReads, reads(&read_named<true>, &reply_for_names<write_field_value>),
       "Get fields of a hash"},
      {"hexists", 3, kOne, kRespReads, reads(&read_named<false>, &reply_for_name<write_presence>),
       "Tell whether a field exists"},
      {"hstrlen", 3, kOne, kRespReads, reads(&read_named<true>, &reply_for_name<write_field_length>),
       "Get a field's length"},
      {"hlen", 2, kOne, kRespReads, reads(&resp_read_size, &resp_reply_number), "Count the fields of a hash"},
      {"hgetall", 2, kOne, kRespReads, reads(&resp_read_key, &reply_hgetall),
       "Get all fields and values of a hash"},
      {"hkeys", 2, kOne, kRespReads, reads(&read_all_names, &reply_parts<&ValueEntry::name>),
       "Get all fields of a hash"},
      {"hvals", 2, kOne, kRespReads, reads(&resp_read_key, &reply_parts<&ValueEntry::value>),
       "Get all values of a hash"},
      {"hscan", -3, kOne, kRespReads, On{resp_scan_entries, resp_reply_scanned_entries, On::Reads::kHash},
       "Get a page of the fields of a hash"},
  };
}

RespCommands resp_set_commands() {
  using On = RespOnKeys;
  constexpr RespKeyPlaces kOne = kRespOneKey;
  const auto reads = [](auto read, auto reply) { return On{read, reply, On::Reads::kSet}; };
  return {
      {"sadd", -3, kOne, kRespWrites, On{on_names<Operation::Kind::kSetAdd>, resp_reply_number},
       "Add members to a set"},
      {"srem", -3, kOne, kRespWrites, On{on_names<Operation::Kind::kSetRemove>, resp_reply_number},
       "Remove members from a set"},
      {"smembers", 2, kOne, kRespReads, reads(&resp_read_key, &reply_smembers), "Get all members of a set"},
      {"sismember", 3, kOne, kRespReads, reads(&read_named<false>, &reply_for_name<write_presence>),
       "Look for a member"},
      {"smismember", -3, kOne, kRespReads, reads(&read_named<false>, &reply_for_names<write_presence>),
       "Look for members"},
      {"scard", 2, kOne, kRespReads, reads(&resp_read_size, &resp_reply_number),
       "Count the members of a set"},
      {"sscan", -3, kOne, kRespReads, On{resp_scan_entries, resp_reply_scanned_entries, On::Reads::kSet},
       "Get a page of the members of a set"},
  };
}

}  // namespace ringkv
