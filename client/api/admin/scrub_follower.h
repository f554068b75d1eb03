// Makes the requests with which a client follows one member's scrub to its end
// (replication/tasks/scrubber.h). This class does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "base/time.h"
#include "util/work_patience.h"

namespace ringkv {

// All times count from the first request.
class ScrubFollower {
 public:
  // `timeout` is as in WorkPatience.
  ScrubFollower(std::string node, uint64_t id, std::optional<Duration> timeout);

  ClientRequest next_request(Duration now) const;
  // Returns nothing if the next request must follow.
  std::optional<ClientReply> on_reply(ClientReply reply, Duration now);
  // Returns the last report of progress.
  const ScrubReport& progress() const { return progress_; }

 private:
  ClientReply give_up() const;

  ClientScrub request_;
  WorkPatience patience_;
  ScrubReport progress_;
};

}  // namespace ringkv
