// A row of the Redis port's table of commands. Each group of commands defines its rows in a file of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "base/requests/key_program.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_session.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// The input from which a command builds the operation for one of its keys. A command that writes may move
// from arguments other than keys, if its reply doesn't need them.
struct RespQuestion {
  RespArguments& arguments;
  size_t key_place = 1;
  int64_t arrived_at_ms = 0;
};

// The results of a command's operations. None of them has a fault.
struct RespAnswer {
  const RespArguments& arguments;
  std::span<const OperationResult* const> results;  // one for each key
  int64_t arrived_at_ms = 0;                        // the same as in RespQuestion
  uint64_t now_ms = 0;                              // the cluster's time

  // number() and value() return the result for the first key.
  int64_t number() const { return results[0]->number; }
  const Value* value() const { return results[0]->value ? &*results[0]->value : nullptr; }
};

// The command is one operation on each of its keys.
struct RespOnKeys {
  // What a read-only command needs from its key. With kString, kHash or kSet, a value of another type gives
  // WRONGTYPE.
  enum class Reads : uint8_t { kAnyValue, kExistence, kString, kHash, kSet };

  Result<Operation> (*operation)(const RespQuestion&) = nullptr;
  void (*reply)(const RespAnswer&, RespWriter&) = nullptr;
  Reads reads = Reads::kAnyValue;
};
// The command reads its key and then writes it, so the node that applies the update runs it as a program. The
// function writes one reply. If the reply is an error, the function must not have changed the key.
using RespAtOwner = void (*)(const RespArguments&, ProgramKey&, RespWriter&);
// The command's effect on one key depends on another key. The function gets a ProgramKey for each key
// argument, and is otherwise like RespAtOwner.
using RespAcrossKeys = void (*)(const RespArguments&, std::span<ProgramKey* const>, RespWriter&);
// The command runs a script, and names its own keys.
struct RespScript {
  static constexpr size_t kSourcePlace = 1;
  static constexpr size_t kKeyCountPlace = 2;
  static constexpr size_t kKeyPlace = 3;

  // Returns 0 if the count is not valid.
  static size_t key_count(const RespArguments& arguments) {
    const auto count = static_cast<size_t>(resp_integer_from(arguments[kKeyCountPlace]).value_or(0));
    return count <= arguments.size() - kKeyPlace ? count : 0;
  }

  bool is_by_digest = false;
  bool only_reads = false;
};
// The command is answered without a request to the node.
using RespLocal = void (*)(const RespArguments&, RespSession&, RespWriter&);
// The command makes requests of its own. An error in its arguments becomes its reply.
using RespMakeJob = Result<std::unique_ptr<RespJob>> (*)(RespArguments&&);
// RespDispatcher handles the command itself.
enum class RespControl : uint8_t { kMulti, kExec, kDiscard, kQuit };
struct RespRefusal {
  std::string_view reason;
};

// Which arguments are keys, as COMMAND reports it. A `last` of -1 is the last argument.
struct RespKeyPlaces {
  int first = 0;
  int last = 0;
  int step = 0;
};
inline constexpr RespKeyPlaces kRespNoKey{};
inline constexpr RespKeyPlaces kRespOneKey{1, 1, 1};
inline constexpr RespKeyPlaces kRespAllKeys{1, -1, 1};

enum RespFlag : uint16_t {
  kRespNoFlags = 0,
  kRespReads = 1,
  kRespWrites = 2,
  kRespBeforeLogin = 4,  // The command needs no login, and is never queued in a transaction.
  kRespHasSubcommands = 8,
  kRespSelects = 32,            // Any failure of the command leaves its connection without a bucket.
  kRespChangesWatch = 64,       // The command needs a consistent bucket, and delays all later commands.
  kRespNeedsConsistent = 128,   // This RespAtOwner command is refused outside consistent buckets.
  kRespRunsFirst = 256,         // This RespLocal command doesn't wait for its transaction's requests.
  kRespSubscribes = 512,        // The command has several replies, so it is refused in a transaction.
  kRespAtomicOrRefused = 1024,  // In a consistent bucket, only --resp-cross-key lets it run key by key.
};

struct RespCommand {
  std::string_view name;  // in lower case; "client|id" for a subcommand
  int arity = 0;          // The count includes the name. A negative arity is a minimum.
  RespKeyPlaces keys;
  unsigned flags = kRespNoFlags;
  std::variant<RespOnKeys, RespAtOwner, RespScript, RespLocal, RespMakeJob, RespControl, RespRefusal> action;
  std::string_view summary = {};
  RespAcrossKeys across_keys = nullptr;  // An atomic write runs this instead of `action`.
  std::string_view group = {};           // resp_command_table() fills this in.

  bool is_refused() const { return std::holds_alternative<RespRefusal>(action) && across_keys == nullptr; }
  bool takes(const RespArguments& arguments) const {
    const auto count = static_cast<size_t>(arity < 0 ? -arity : arity);
    return arity < 0 ? arguments.size() >= count : arguments.size() == count;
  }
};
using RespCommands = std::vector<RespCommand>;

// A command with the right number of arguments.
struct RespCall {
  const RespCommand* command = nullptr;
  RespArguments arguments;

  // Calls `visit` with the place of each key among the arguments.
  template <class Visit>
  void for_each_key(Visit visit) const {
    if (std::holds_alternative<RespScript>(command->action)) {
      const size_t count = RespScript::key_count(arguments);
      for (size_t i = 0; i < count; ++i) visit(RespScript::kKeyPlace + i);
      return;
    }
    const RespKeyPlaces& keys = command->keys;
    if (keys.first == 0) return;
    const size_t last = keys.last < 0 ? arguments.size() - 1 : static_cast<size_t>(keys.last);
    for (auto place = static_cast<size_t>(keys.first); place <= last; place += static_cast<size_t>(keys.step))
      visit(place);
  }
};

}  // namespace ringkv
