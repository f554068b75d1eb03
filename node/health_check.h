// Asks every member for its condition, and judges the cluster's health from the answers. Gossip is not enough
// for this, because it takes seconds to notice a member that has frozen or filled its disk.
//
// The question is a ClientTransfers request, which members answer from memory. The answer also names the
// members that its sender is cut off from.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "node/membership/first_members.h"
#include "node/security/tls_survey.h"
#include "ports/doors.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

class HealthCheck {
 public:
  // A member that takes longer to answer does not count towards a quorum.
  static constexpr Duration kPatience = std::chrono::seconds(1);

  HealthCheck(const Clock& clock, Doors& doors, Life& life, const ClusterMember& member, TlsSurvey& survey,
              FirstMembers first_members)
      : clock_(clock),
        doors_(doors),
        life_(life),
        member_(member),
        survey_(survey),
        first_members_(first_members) {}

  // Calls `done` once, before the deadline, with a status that includes the health.
  void run(Time deadline, std::function<void(ClusterStatus)> done);

  // True until the nodes of --bootstrap-expect have joined the new cluster.
  bool is_forming() const { return first_members_.lacks_expected(life_.ring().description()); }

 private:
  using Reports = std::map<NodeId, TransferReport>;

  ClusterStatus judge(const Reports& reports, const std::vector<std::string>& tls_warnings) const;

  const Clock& clock_;
  Doors& doors_;
  Life& life_;
  const ClusterMember& member_;
  TlsSurvey& survey_;
  const FirstMembers first_members_;
};

}  // namespace ringkv
