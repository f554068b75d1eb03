// Runs the commands that a script calls on the script's keys. It uses the command table of the Redis port.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/requests/key_program.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_refusals.h"
#include "ports/redis/scripts/lua_script.h"
#include "ringkv/status.h"
#include "ringkv/update.h"

namespace ringkv {

// Returns the error text with which a write command is refused. An empty function allows write commands.
using RefuseWrite = std::function<std::string()>;

struct NamedKeys {
  std::map<std::string_view, ProgramKey*> by_name = {};
  uint64_t now_ms = 0;  // as in ProgramKey
};

// The command's action must be RespAtOwner.
void resp_run_at_owner(const RespCommand& command, const RespArguments& arguments, ProgramKey& key,
                       RespWriter& out);

class KeyCalls final : public ScriptCommands {
 public:
  KeyCalls(const NamedKeys& keys, const RefuseWrite& refuse_write, size_t reply_bytes_max);

  Reply call(RespArguments arguments, RespVersion version) override;
  // The first error reply that was a refusal. The script may have caught it.
  const std::optional<RespRefusalFound>& refusal() const { return refusal_; }

 private:
  // The commands see a key through this class, which counts the steps.
  class CountedKey final : public ProgramKey {
   public:
    CountedKey(ProgramKey& key, uint64_t& steps) : key_(key), steps_(steps) {}

    const OperationResult& read();
    OperationResult apply(const Operation& operation) override;
    uint64_t now_ms() const override { return key_.now_ms(); }
    bool is_in_consistent_bucket() const override { return key_.is_in_consistent_bucket(); }

   private:
    ProgramKey& key_;
    uint64_t& steps_;
    bool has_read_ = false;
    std::optional<OperationResult> read_;  // A read copies the whole value, so it is kept until a write.
  };

  Status run(RespArguments arguments, RespWriter& out);
  Status run_without_key(const RespCall& call, RespWriter& out) const;
  Status run_operations(RespCall& call, RespWriter& out);

  const uint64_t now_ms_;
  const RefuseWrite& refuse_write_;
  const size_t reply_bytes_max_;  // the limit for one command
  std::map<std::string_view, CountedKey> keys_;
  uint64_t steps_ = 0;  // the steps of the current call
  std::optional<RespRefusalFound> refusal_;
};

}  // namespace ringkv
