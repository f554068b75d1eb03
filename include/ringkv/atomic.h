// The entries and results of Store::atomic, and the argument of Store::transact (docs/atomic.md).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ringkv/store.h"

namespace ringkv {
// This type is internal. It is declared here so that the shared library doesn't export it.
class TransactionState;
}  // namespace ringkv

#pragma GCC visibility push(default)
namespace ringkv {

// The entries together may have 16 MiB, and so may their results.
inline constexpr size_t kAtomicEntriesMax = 100;

struct EntryOptions {
  std::string bucket = {};                            // empty: the bucket of the call
  std::optional<uint64_t> if_revision = {};           // as in PutOptions
  std::optional<std::chrono::milliseconds> ttl = {};  // only for a put
  bool keep_going = false;                            // only for an update, as in UpdateOptions
};

// A key may appear in only one entry of an atomic write.
struct AtomicEntry {
  enum class Kind : uint8_t { kPut = 0, kDelete = 1, kUpdate = 2, kGet = 3, kCheck = 4 };

  static AtomicEntry put(std::string key, std::string value, EntryOptions options = {}) {
    return {Kind::kPut, std::move(key), std::move(options), std::move(value)};
  }
  static AtomicEntry remove(std::string key, EntryOptions options = {}) {
    return {Kind::kDelete, std::move(key), std::move(options)};
  }
  static AtomicEntry update(std::string key, std::vector<Operation> operations, EntryOptions options = {}) {
    return {Kind::kUpdate, std::move(key), std::move(options), {}, std::move(operations)};
  }
  static AtomicEntry get(std::string key, EntryOptions options = {}) {
    return {Kind::kGet, std::move(key), std::move(options)};
  }
  // A check only tests `if_revision`, which it must have.
  static AtomicEntry check(std::string key, EntryOptions options) {
    return {Kind::kCheck, std::move(key), std::move(options)};
  }

  Kind kind = Kind::kGet;
  std::string key;
  EntryOptions options = {};
  std::string value = {};
  std::vector<Operation> operations = {};
};

struct EntryResult {
  AtomicEntry::Kind kind = AtomicEntry::Kind::kGet;
  uint64_t revision = 0;  // The key has it after the write. It is 0 for an absent key.
  Context context = {};   // It stands for that revision.
  bool written = false;
  GetResult state = {};                       // for a get
  std::vector<OperationResult> results = {};  // for an update
};

struct AtomicResult {
  // There is one for each entry. There are none if a repetition by operation id has shown that the write was
  // made, but the node no longer has its results.
  std::vector<EntryResult> results;
  std::string operation_id;
};

// It is valid only during one call of the function. The changes are kept until the function returns, and a
// mistake in one of them then fails Store::transact.
class Transaction {
 public:
  explicit Transaction(TransactionState& state) : state_(state) {}
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;

  // A get sees this transaction's puts and deletes. It is refused after an update of its key.
  Result<GetResult> get(std::string_view key, std::string_view bucket = {});
  void put(std::string_view key, std::string_view value, const EntryOptions& options = {});
  void remove(std::string_view key, const EntryOptions& options = {});
  void update(std::string_view key, const std::vector<Operation>& operations,
              const EntryOptions& options = {});

 private:
  friend class AsyncCall;

  TransactionState& state_;
};

}  // namespace ringkv
#pragma GCC visibility pop
