// Decides how to handle each command that arrives on a connection to the Redis port. It checks the name, the
// number of arguments and the login, and keeps the open transaction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "ports/redis/command_order.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_session.h"
#include "ports/redis/resp_transaction.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {

struct RespTask {
  enum class Then : uint8_t { kGoOn, kClose, kLoggedOut, kIsBrowser };

  std::unique_ptr<RespJob> job = {};  // If this is nullptr, the task only sends `reply`.
  CommandOrder::Keys keys = {};
  size_t argument_bytes = 0;
  bool may_write = false;
  bool is_joinable = false;  // as in RespRun
  std::string reply = {};
  Then then = Then::kGoOn;
};

class RespDispatcher {
 public:
  explicit RespDispatcher(RespSession& session) : session_(session) {}

  // Every earlier command without a key must have ended, because such a command may change the session.
  // `is_first` says that all earlier commands have ended, so that this one may read its keys at once.
  RespTask dispatch(RespArguments arguments, bool is_first);

  // The memory that the open transaction and the watched keys take.
  size_t held_bytes() const;

 private:
  std::optional<RespTask> refuse_in_this_state(const RespCommand& command, const RespArguments& arguments);
  std::optional<RespTask> refuse_without_login(const RespCommand& command);
  std::optional<RespTask> refuse_watch(const RespCommand& command);
  bool is_in_other_than_consistent_bucket() const;
  bool would_create_database() const;
  RespTask control(RespControl control);
  RespTask exec();
  void end_transaction();
  RespTask queue(RespCall call);
  RespTask refuse(const RespCommand* command, std::string_view error);
  RespTask fail_exec(std::string_view error);
  RespTask error_task(std::string_view error, bool fails_select = false) const;

  RespSession& session_;
  std::optional<RespTransaction> transaction_;
};

}  // namespace ringkv
