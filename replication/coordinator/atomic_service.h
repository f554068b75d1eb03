// The coordinator's view of the code that serves atomic writes (replication/atomic/atomic_writes.h).
#pragma once

#include <cstddef>

#include "replication/protocol/arrival.h"
#include "replication/protocol/messages.h"

namespace ringkv {

class AtomicService {
 public:
  virtual ~AtomicService() = default;

  // The coordinator has checked the entries and the operation id. Each request is answered by its deadline.
  virtual void write(const Arrival& arrival, ClientPut&& put, MessageOutbox& outbox) = 0;
  // Answers a retry that must not run again. The answer is OK if one of the keys carries the retry's
  // operation id.
  virtual void look_for(const Arrival& arrival, const ClientPut& put, MessageOutbox& outbox) = 0;

  // Lets a retry wait for the write with this number. Returns false if there is no such write.
  virtual bool add_requester(RequestNumber write, const Requester& requester) = 0;
  virtual size_t under_way() const = 0;
};

}  // namespace ringkv
