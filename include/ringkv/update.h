// The operations of Store::update, on strings, counters, hashes and sets (docs/data-types.md).
//
// Concurrent updates of one key merge by themselves, so these types never show siblings. A counter is a
// string that holds a decimal integer.
//
// Puts can leave siblings. kExpire keeps them all, and kSet and kDelete replace them. An update that needs
// the value fails with TOO_MANY_SIBLINGS.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#pragma GCC visibility push(default)
namespace ringkv {

// Of one hash or set. The bytes are those of its names and values. Past a limit it can only shrink.
inline constexpr size_t kValueEntriesMax = 100'000;
inline constexpr size_t kValueEntriesBytesMax = size_t{10} << 20;
// Of one update.
inline constexpr size_t kUpdateOperationsMax = 65'536;

enum class ValueType : uint8_t { kString = 0, kHash = 1, kSet = 2 };
// "string", "hash" or "set".
std::string_view name_of(ValueType type);

// A field of a hash, or a member of a set. A member has an empty value.
struct ValueEntry {
  std::string name;
  std::string value = {};

  friend bool operator==(const ValueEntry&, const ValueEntry&) = default;
};

// All that a key holds.
struct Value {
  ValueType type = ValueType::kString;
  std::string bytes = {};                // of a string
  std::vector<ValueEntry> entries = {};  // of a hash or set, in order of name
  uint64_t expires_at_ms = 0;            // since 1970; 0: never

  friend bool operator==(const Value&, const Value&) = default;
};

struct Expiry {
  enum class Kind : uint8_t {
    kDefault = 0,  // after the bucket's ttl, if it has one
    kKeep = 1,
    kNever = 2,
    kAfter = 3,  // `ms` from now
    kAt = 4,     // `ms` since 1970
  };

  Kind kind = Kind::kDefault;
  int64_t ms = 0;  // A time that has passed deletes the key.

  friend bool operator==(const Expiry&, const Expiry&) = default;
};

struct Operation {
  // Each comment says which fields the kind uses, and what OperationResult::number then is.
  enum class Kind : uint8_t {
    kRead = 0,           // 1 if the key exists
    kSet = 1,            // value, expiry, if_absent, if_present, get; 1 if it was set
    kDelete = 2,         // get; 1 if the key existed
    kIncrement = 3,      // amount; the new value
    kAppend = 4,         // value; the new length
    kExpire = 5,         // expiry, the four conditions, get; 1 if the expiry was changed
    kHashSet = 6,        // entries, if_absent; how many fields are new
    kHashDelete = 7,     // entries; how many fields were removed
    kHashIncrement = 8,  // one entry, amount; the field's new value
    kSetAdd = 9,         // entries; how many members are new
    kSetRemove = 10,     // entries; how many members were removed
    kAtLeast = 12,       // amount, and one entry for a field of a hash; the present number
    kAtMost = 13,        // as kAtLeast
  };

  static Operation read() { return {}; }
  static Operation set(std::string value, Expiry expiry = {}) {
    return {.kind = Kind::kSet, .value = std::move(value), .expiry = expiry};
  }
  static Operation remove() { return {.kind = Kind::kDelete}; }
  static Operation increment(int64_t amount = 1) { return {.kind = Kind::kIncrement, .amount = amount}; }
  static Operation append(std::string value) { return {.kind = Kind::kAppend, .value = std::move(value)}; }
  static Operation expire(std::chrono::milliseconds ttl) {
    return {.kind = Kind::kExpire, .expiry = {Expiry::Kind::kAfter, ttl.count()}};
  }
  static Operation persist() { return {.kind = Kind::kExpire, .expiry = {Expiry::Kind::kNever}}; }
  static Operation hash_set(std::string field, std::string value) {
    return {.kind = Kind::kHashSet, .entries = {{std::move(field), std::move(value)}}};
  }
  static Operation hash_delete(std::string field) {
    return {.kind = Kind::kHashDelete, .entries = {{std::move(field)}}};
  }
  static Operation hash_increment(std::string field, int64_t amount = 1) {
    return {.kind = Kind::kHashIncrement, .entries = {{std::move(field)}}, .amount = amount};
  }
  static Operation set_add(std::string member) {
    return {.kind = Kind::kSetAdd, .entries = {{std::move(member)}}};
  }
  static Operation set_remove(std::string member) {
    return {.kind = Kind::kSetRemove, .entries = {{std::move(member)}}};
  }
  // A bound needs a consistent bucket. If it is false, the update fails with CONDITION_FAILED and writes
  // nothing, even with `keep_going`. An absent key or field counts as 0.
  static Operation at_least(int64_t bound) { return {.kind = Kind::kAtLeast, .amount = bound}; }
  static Operation at_most(int64_t bound) { return {.kind = Kind::kAtMost, .amount = bound}; }
  static Operation at_least(int64_t bound, std::string field) {
    return {.kind = Kind::kAtLeast, .entries = {{std::move(field)}}, .amount = bound};
  }
  static Operation at_most(int64_t bound, std::string field) {
    return {.kind = Kind::kAtMost, .entries = {{std::move(field)}}, .amount = bound};
  }

  Kind kind = Kind::kRead;
  std::string value = {};
  std::vector<ValueEntry> entries = {};
  int64_t amount = 0;
  Expiry expiry = {};

  // A condition is exact in a consistent bucket. Elsewhere it is exact only while one node stamps the key's
  // updates, so it is no lock. For kSet the first two are about the key, for kHashSet about each field, and
  // for kExpire about the key's expiry.
  bool if_absent = false;
  bool if_present = false;
  bool if_later = false;  // than the present expiry; no expiry counts as the latest
  bool if_earlier = false;
  // Also returns the string that the key held before. The operation then fails on a hash or set.
  bool get = false;

  friend bool operator==(const Operation&, const Operation&) = default;
};

// Why an operation changed nothing.
enum class OperationFault : uint8_t {
  kNone = 0,
  kWrongType = 1,
  kNotAnInteger = 2,
  kOverflow = 3,  // The result would not fit into 64 bits.
  kTooLarge = 4,
  kInvalidExpiry = 5,   // The time would not fit into 64 bits.
  kLastWriterWins = 6,  // Such a bucket drops concurrent writes, so it has no counters, hashes or sets.
};
// One sentence for people.
std::string_view message_of(OperationFault fault);

struct OperationResult {
  OperationFault fault = OperationFault::kNone;
  int64_t number = 0;
  std::optional<Value> value = {};  // for kRead and `get`, if the key existed

  friend bool operator==(const OperationResult&, const OperationResult&) = default;
};

}  // namespace ringkv
#pragma GCC visibility pop
