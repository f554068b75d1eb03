// Makes the databases 1 to 15 work before their buckets exist, as in Redis. The first write creates the
// bucket, and until then a read finds nothing.
//
// One object serves one connection. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/requests/client_message.h"
#include "ports/redis/resp_run.h"
#include "ports/redis/resp_session.h"

namespace ringkv {

// Returns true if a write of this session would create the bucket. The session must have logged in.
bool resp_may_create_database(const RespSession& session, const std::string& bucket);

class MissingDatabases {
 public:
  // No run has this number.
  static constexpr uint64_t kRequestOfCreation = UINT64_MAX - 1;

  MissingDatabases(const RespSession& session, std::deque<RespRequest>& outbox)
      : session_(session), outbox_(outbox) {}

  // Returns true if it has taken the request. It goes back into the outbox when the creation has ended.
  bool holds_back(RespRequest& request);
  void on_created(const ClientReply& reply);
  // Lets the writes go if the creation has got no answer.
  void check_time(Time now);
  // Returns the reply that stands for this one, if that has found no bucket.
  std::optional<ClientReply> replace(uint64_t request, const ClientReply& reply);

 private:
  // Returns the reply to a script that writes nothing in an empty database, and nothing for any other put.
  std::optional<ClientReply> reply_without_write(const ClientPut& put) const;
  ClientReply empty_reply_to(const ClientRequest& request) const;

  const RespSession& session_;
  std::deque<RespRequest>& outbox_;
  std::string creating_;  // the bucket, while `writes_` wait
  Time gives_up_at_;
  std::vector<RespRequest> writes_;
  // The node may know of the bucket by the time that it has asked the others, so reads are submitted.
  std::unordered_map<uint64_t, ClientReply> empty_replies_;
};

}  // namespace ringkv
