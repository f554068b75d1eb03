// Serves the requests that show or change the node and its ring: those whose row
// (base/requests/request_traits.h) says ServedBy::kAdmin. It lives as long as one boot's data plane and
// membership.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <string>

#include "base/requests/admin_requests.h"
#include "base/security/keyring.h"
#include "base/statistics/metrics.h"
#include "node/compactions.h"
#include "node/data_plane/life.h"
#include "node/disk_space_watch.h"
#include "node/health_check.h"
#include "node/membership/cluster_member.h"
#include "node/peer/peer_faults.h"
#include "node/replies.h"
#include "node/security/tls_survey.h"
#include "node/skewed_clock.h"
#include "ports/slow/slow_log.h"

namespace ringkv {

class AdminService {
 public:
  // The parts of the node that outlive a boot.
  struct Parts {
    std::string name;
    bool enable_faults = false;
    PeerFaults& faults;
    SkewedClock& clock;
    DiskSpaceWatch& disk_space;
    const SlowLog& slow_log;
    std::function<Metrics()> metrics;
    std::function<HistoryReport()> history;
    PeerLinks& links;
    Keyring* keyring = nullptr;
    TlsSurvey::FillOpenUse fill_open_use;
  };

  AdminService(Environment& environment, Life& life, ClusterMember& member, Doors& doors, Parts parts,
               FirstMembers first_members);

  // Each overload answers its request once, by the deadline.
  void serve(const Requester& requester, const ClientStatus& request, Time deadline);
  void serve(const Requester& requester, const ClientRing& request, Time deadline);
  void serve(const Requester& requester, const ClientRouting& request, Time deadline);
  void serve(const Requester& requester, const ClientStatistics& request, Time deadline);
  void serve(const Requester& requester, const ClientHistory& request, Time deadline);
  void serve(const Requester& requester, const ClientSurvey& request, Time deadline);
  void serve(const Requester& requester, const ClientCut& request, Time deadline);
  void serve(const Requester& requester, const ClientHotKeys& request, Time deadline);
  void serve(const Requester& requester, const ClientSlowRequests& request, Time deadline);
  void serve(const Requester& requester, const ClientBuckets& request, Time deadline);
  void serve(const Requester& requester, const ClientCreateBucket& request, Time deadline);
  void serve(const Requester& requester, const ClientChangeBucket& request, Time deadline);
  void serve(const Requester& requester, const ClientDropBucket& request, Time deadline);
  void serve(const Requester& requester, const ClientCompact& request, Time deadline);
  void serve(const Requester& requester, const ClientFault& request, Time deadline);
  void serve(const Requester& requester, const ClientPartitionSizes& request, Time deadline);
  void serve(const Requester& requester, const ClientPlanShow& request, Time deadline);
  void serve(const Requester& requester, const ClientPlan& request, Time deadline);
  void serve(const Requester& requester, const ClientCommitPlan& request, Time deadline);
  void serve(const Requester& requester, const ClientCancelPlan& request, Time deadline);
  void serve(const Requester& requester, const ClientLeave& request, Time deadline);
  void serve(const Requester& requester, const ClientThrottle& request, Time deadline);
  void serve(const Requester& requester, const ClientPauseTasks& request, Time deadline);
  void serve(const Requester& requester, const ClientForceRing& request, Time deadline);
  void serve(const Requester& requester, const ClientRenameSite& request, Time deadline);
  void serve(const Requester& requester, const ClientSecurity& request, Time deadline);

  void on_tick(Time now);
  bool is_idle() const { return compactions_.is_idle() && survey_.is_idle(); }

 private:
  bool refused_for_lack_of_voters(const Requester& requester);
  void change_ring(const Requester& requester, RingEdit edit, Time deadline);
  // Answers only when the other members know of the change too.
  void change_buckets(const Requester& requester, RingEdit edit, Time deadline);
  // If a member may not know that the name was dropped, this asks the members until `asks_until`.
  void create_bucket(const Requester& requester, const ClientCreateBucket& request, Time asks_until,
                     Time deadline);
  RingEdit creation_of(const ClientCreateBucket& request) const;
  EpochOfMember known_epochs() const;
  void apply(const ClientFault& fault, const Member* peer);

  Environment& environment_;
  Life& life_;
  ClusterMember& member_;
  const Replies replies_;
  const Parts parts_;
  Compactions compactions_;
  TlsSurvey survey_;
  HealthCheck health_check_;
};

}  // namespace ringkv
