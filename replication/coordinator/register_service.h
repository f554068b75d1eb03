// The coordinator's interface to the code that serves consistent buckets
// (replication/consistent/registers.h).
#pragma once

#include <cstddef>

#include "replication/coordinator/reads/get_request.h"
#include "replication/protocol/arrival.h"

namespace ringkv {

class RegisterService {
 public:
  virtual ~RegisterService() = default;

  // Returns UNAVAILABLE with StatusReason::kCannotPropose if this owner can't run a round for the key now.
  virtual Status check_may_propose(const Place& place, std::string_view key) const = 0;

  // The coordinator has checked the request's limits and its operation id. Each request is answered by its
  // deadline.
  virtual void write(const Arrival& arrival, ClientPut&& put, const BucketDescription& bucket, Place&& place,
                     MessageOutbox& outbox) = 0;
  virtual void read(const Arrival& arrival, GetRequest::Question&& question, MessageOutbox& outbox) = 0;

  // Lets a retry wait for the write with this number. Returns false if there is no such write.
  virtual bool add_requester(const Place& place, RequestNumber write, const Requester& requester) = 0;
  virtual size_t under_way() const = 0;
};

}  // namespace ringkv
