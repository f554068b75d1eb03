// Runs one command of the Redis port, or several commands of a transaction, with one request for each key.
//
// The operations on a key form one update, so they are atomic. If they only read, one get serves them all.
// Reads of the whole value with no write between them share one result.
//
// After WATCH, the update has the watched revision as its condition. A batch that only reads fetches the
// key's revision after the read. Revisions never repeat, so if the key still has the watched revision, the
// read has seen that revision too.
//
// When it is used as an AtomicBatch, this class turns each update and get into an entry, and sends nothing
// itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "base/requests/update_codec.h"
#include "ports/redis/atomic/atomic_batch.h"
#include "ports/redis/key_operations.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_watch.h"
#include "ringkv/status.h"
#include "ringkv/update.h"

namespace ringkv {

class KeyBatch final : public RespJob, public AtomicBatch {
 public:
  KeyBatch() = default;
  // Creates a batch for an entire transaction whose commands name only the watched key. The batch writes the
  // reply of EXEC, which is null if the key has changed.
  explicit KeyBatch(RespWatchedKey watched) : watched_(std::move(watched)) {}

  // The command's action must be RespOnKeys, RespAtOwner, RespScript or RespLocal. A local command runs after
  // all requests have ended, and so does a script that can't write.
  void add(RespCall call) override { commands_.push_back({.call = std::move(call)}); }

  Status start(RespRun& run) override;
  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) override;
  bool can_repeat(size_t tag) const override { return tag < keys_.size() && !keys_[tag].writes; }
  void repeat(RespRun& run, size_t tag) override { submit(run, tag); }

  Result<Entries> first_entries(RespRun& run) override;
  Result<Entries> second_entries(RespRun& run, std::vector<Outcome> outcomes) override;
  Status write_replies(RespRun& run) const override;

 private:
  struct Key {
    std::string_view name;  // points into the arguments of a command
    std::vector<Operation> operations = {};
    bool writes = false;
    bool needs_value = false;
    std::optional<size_t> whole_read = {};  // the operation that has read the value since the last write
    std::shared_ptr<const UpdateOutcome> outcome = {};
  };
  struct Place {
    size_t key = 0;
    size_t operation = 0;
  };
  struct Command {
    RespCall call;
    std::string early_reply = {};  // A command with an early reply has no operation.
    bool is_program = false;
    std::vector<Place> places = {};
  };

  Status plan_all(RespRun& run);
  Status plan(Command& command, RespSession& session);
  Status plan_operations(Command& command);
  Status plan_script(Command& command, RespSession& session);
  Status plan_program(Command& command, size_t key_place, RespVersion version);
  void add_operation(Command& command, KeyOperation&& planned, bool needs_value);
  size_t find_or_add_key(std::string_view name);
  Status advance(RespRun& run);
  Status take_outcome(Key& key, const ClientReply& reply) const;
  bool has_changed(const ExistsAnswer& got) const;
  void submit(RespRun& run, size_t tag);
  void reply(const Command& command, RespRun& run) const;

  std::vector<Command> commands_;
  std::vector<Key> keys_;
  std::map<std::string_view, size_t> key_numbers_;  // the index in keys_ of every key but the first
  size_t submitted_ = 0;
  size_t script_bytes_ = 0;  // the size of the scripts that came from the cache
  int64_t arrived_at_ms_ = 0;
  std::optional<RespWatchedKey> watched_;
  bool must_get_revision_ = false;
};

}  // namespace ringkv
