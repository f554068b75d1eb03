// Sends the replies that the node produces itself, outside the coordinator and the convergence code.
//
// All calls happen on the loop thread.
#pragma once

#include <utility>

#include "base/requests/client_message.h"
#include "node/data_plane/life.h"
#include "ports/doors.h"

namespace ringkv {

class Replies {
 public:
  Replies(Doors& doors, Life& life) : doors_(doors), life_(life) {}

  void answer(const Requester& requester, Status status, ClientReply::Body body = {}) const {
    ClientReply reply{.status = std::move(status),
                      .body = std::move(body),
                      .epoch = life_.ring().epoch(),
                      .boot = life_.boot()};
    if (requester.forwarded_by) return life_.answer(requester, std::move(reply));
    doors_.answer(requester, reply);
  }

  // The refusal names no boot, because the node has not checked whether an earlier attempt of this put was
  // written.
  void refuse_put(const Requester& requester, Status why) const {
    doors_.answer(requester, {.status = std::move(why), .epoch = life_.ring().epoch()});
  }

 private:
  Doors& doors_;
  Life& life_;
};

}  // namespace ringkv
