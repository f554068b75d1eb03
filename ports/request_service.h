// The single entry point for the requests of all protocols. Node implements it.
//
// All calls happen on the loop thread. The answer may come from within the call.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/requests/client_message.h"
#include "base/requests/key_reads.h"
#include "base/requests/requester.h"
#include "base/requests/update_codec.h"
#include "base/security/principal.h"

namespace ringkv {

// An HTTP client names this boot in an operation id if it can't tell which node it will reach. No node ever
// has this boot.
inline constexpr Boot kAnyBoot{~uint64_t{0}};

class RequestService {
 public:
  using Done = std::function<void(ClientReply)>;

  virtual ~RequestService() = default;

  // Calls `done` exactly once, at the latest shortly after the request's wait and timeout.
  virtual void submit(const Caller& caller, ClientRequest request, Done done) = 0;

  // Like submit(), but needs no closure for each request. The answer goes to RequestDoor::answer() of the
  // port that `requester` names. If no answer comes, the node closes that port's connections.
  virtual void submit_numbered(const Caller& caller, ClientRequest request, const Requester& requester) = 0;

  // Reads keys within the call, if this node has their only copy in memory. Roles and statistics apply as to
  // one get for each key. If it returns nothing, it has counted nothing, and the port must submit the reads.
  // It never succeeds while may_read_at_once() is false, which is much cheaper to ask.
  virtual bool may_read_at_once() const { return false; }
  virtual std::optional<UpdateOutcome> read_at_once(const Caller& /*caller*/, const KeyReads& /*reads*/) {
    return std::nullopt;
  }

  // Answers the watches and waiting scans that name this connection in their `wait_name` with the error
  // `why`. A port calls it when a connection or its login ends.
  virtual void end_waits_of(uint64_t /*connection*/, const Status& /*why*/) {}
  // Fails the gets and scans of a closed connection that still wait for admission. A HangUpWatch decides
  // about its writes.
  virtual void drop_reads_of(const Caller& /*caller*/, uint64_t /*connection*/) {}

  // The requests of the Redis port wait for admission without a limit, and their timeouts begin afterwards.
  // holds_back() returns true if a request of this connection is waiting. is_crowded() returns true if so
  // many requests are waiting that the port should submit no more.
  virtual bool holds_back(uint64_t /*connection*/) const { return false; }
  virtual bool is_crowded() const { return false; }
  // Whether the node is about to leave its cluster, and refuses new requests for keys.
  virtual bool is_leaving() const { return false; }

  // A request that is submitted now is either refused or served by this boot.
  virtual Boot latest_boot() const { return {}; }
};

}  // namespace ringkv
