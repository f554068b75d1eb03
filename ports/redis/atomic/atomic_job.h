// Runs a command or a transaction of the Redis port as an atomic write. The watched keys become conditions.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "ports/redis/resp_command.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_watch.h"
#include "ringkv/status.h"

namespace ringkv {

struct AtomicCalls {
  std::vector<RespCall> calls = {};
  std::vector<RespWatchedKey> watched = {};
  bool is_transaction = false;
  // These two fields apply if the write proves too large, or if the cluster can't enable atomic writes. If
  // `refusal` is an error, the calls then fail with it. Otherwise they run key by key, in the job that
  // `key_by_key` returns.
  Status refusal = {};
  std::function<std::unique_ptr<RespJob>(std::vector<RespCall>)> key_by_key = {};
};

std::unique_ptr<RespJob> resp_atomic_job(AtomicCalls calls);

}  // namespace ringkv
