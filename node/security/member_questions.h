// Asks other members about their keys, over the links between nodes.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>

#include "base/requests/security_requests.h"
#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "ports/doors.h"

namespace ringkv {

class MemberQuestions {
 public:
  using Done = std::function<void(Result<SecurityReport>)>;

  MemberQuestions(const Clock& clock, Doors& doors, Life& life, ClusterMember& member)
      : clock_(clock), doors_(doors), life_(life), member_(member) {}

  // Calls `done` once, perhaps from within this call, unless this object is destroyed first.
  void ask(const Member& other, SecurityAction action, Duration patience, Done done);

 private:
  const Clock& clock_;
  Doors& doors_;
  Life& life_;
  ClusterMember& member_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
