// Runs all scripts and other programs of one node, within one budget. A node without a Redis port also has
// this object, because other members forward their clients' commands to it.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/environment/random.h"
#include "base/requests/key_program.h"
#include "base/time.h"
#include "ports/redis/scripts/script_budget.h"
#include "ringkv/status.h"
#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

class ClientWarnings;
struct NamedKeys;

// The text of an error reply, if a script or its command is wrong. It fails only that command.
using ScriptMistake = std::optional<std::string>;

Status scripts_are_over_budget();
// Returns TOO_LARGE if the source is longer than kScriptBytesMax.
Status check_script_size(std::string_view source);

class RespPrograms final : public ProgramRunner {
 public:
  RespPrograms(const Clock& clock, Random& random, ClientWarnings* warnings = nullptr)
      : clock_(clock), random_(random), warnings_(warnings) {}

  ProgramEnd run(std::string_view program, ProgramKey& key) override;
  void on_nearly_full(std::string_view bucket, std::string_view key, uint32_t percent) override;

  // `arguments` are those of a valid EVAL. For `keys` and `refuse_write`, see key_calls.h.
  ProgramEnd run_script(const RespArguments& arguments, RespVersion version, const NamedKeys& keys,
                        const std::function<std::string()>& refuse_write);
  // Fails if the node is too busy to compile the script. A build without Lua accepts every script, because
  // the key's owner may be able to run it.
  Result<ScriptMistake> compile_error(std::string_view source);

  void on_turn_end() { budget_.on_turn_end(); }

 private:
  bool may_compile(std::string_view source);

  const Clock& clock_;
  Random& random_;
  ClientWarnings* const warnings_;
  ScriptBudget budget_;
};

}  // namespace ringkv
