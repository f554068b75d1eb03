// Sends the pipelined writes of one connection on one key as one update, so that they share a stamp
// (docs/internals/typed-values.md#shared-stamps). Each command still gets its own reply.
//
// If the node refuses that update, one command may have caused it. The commands are then sent one after
// another.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_session.h"

namespace ringkv {

class JoinedWrites {
 public:
  // The commands of one update take at most this much memory together.
  static constexpr size_t kBytesMax = size_t{1} << 20;

  using Replies = std::vector<std::pair<uint64_t, ClientReply>>;  // by the number of the request

  JoinedWrites(RespSession& session, std::deque<RespRequest>& outbox) : session_(session), outbox_(outbox) {}

  // The outbox holds only the updates of commands that must take effect in this order. This function leaves
  // one request in their place.
  void join_outbox();
  // Returns nothing if the reply is only for its own request. Otherwise it returns the replies that take its
  // place, which may be none.
  std::optional<Replies> on_reply(uint64_t request, const ClientReply& reply);
  // The runs below this number have ended. A run that was given up may never get its reply.
  void forget_before(uint64_t run);

 private:
  struct Sequence {
    std::deque<RespRequest> unsent;
    std::vector<size_t> operations;  // of each request, while their joint update is under way
  };

  std::optional<RespRequest> joint_update_of(Sequence& sequence) const;
  void send_next(Sequence sequence);

  RespSession& session_;
  std::deque<RespRequest>& outbox_;
  std::map<uint64_t, Sequence> sequences_;  // by the request that is under way
};

}  // namespace ringkv
