// The part of EVAL and its variants that runs at the Redis port. In all functions, the command's action must
// be RespScript.
//
// A script that has one key and may write it is sent to that key's owner as a program. All other scripts run
// on the node that received them.
#pragma once

#include "ports/redis/resp_command.h"
#include "ports/redis/resp_session.h"
#include "ports/redis/scripts/key_calls.h"
#include "ports/redis/scripts/resp_programs.h"
#include "ringkv/status.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// Puts the source of an EVAL into the cache. It ignores errors, because resp_prepare_script() reports them
// later.
void resp_cache_script_of(const RespCall& call, RespSession& session);

// Checks the arguments and the caller's role, and turns the arguments into those of an EVAL. Fails if the
// node is too busy to compile the script. The functions below need a call that was prepared.
Result<ScriptMistake> resp_prepare_script(RespCall& call, RespSession& session);
bool resp_script_has_key(const RespCall& call);
bool resp_script_may_write(const RespCall& call, const RespSession& session);
// Runs the script on `keys`. It refuses the writes that the command or the caller's role forbids. Fails if
// the node is too busy for the script.
Result<ProgramEnd> resp_run_script_on(const NamedKeys& keys, const RespCommand& command,
                                      const RespArguments& arguments, RespSession& session);
// Runs a script that can't write. `answer` holds the result of reading the script's key, or no result if the
// script has no key.
void resp_run_script_at_port(const RespCommand& command, const RespAnswer& answer, RespSession& session,
                             RespWriter& out);

}  // namespace ringkv
