// Lists the administrative requests and replies without defining them, so that the data path includes no
// report. They are defined in admin_requests.h, security_requests.h and ringkv/admin_reports.h.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/boxed.h"

#pragma GCC visibility push(default)
namespace ringkv {
struct LocalRecord;
struct Explanation;
struct ClusterStatus;
struct RingInfo;
struct BucketInfo;
struct HintInfo;
struct LagInfo;
struct RepairReport;
struct PurgeReport;
struct ScrubReport;
struct PartitionSize;
struct TransferReport;
struct ForceReport;
struct CompactReport;
struct Survey;
struct HotKeyReport;
struct SlowReport;
using Statistics = std::map<std::string, double>;
}  // namespace ringkv
#pragma GCC visibility pop

namespace ringkv {

struct ClientLocalGet;
struct ClientExplain;
struct ClientStatus;
struct ClientRing;
struct ClientStatistics;
struct ClientBuckets;
struct ClientCreateBucket;
struct ClientChangeBucket;
struct ClientRouting;
struct ClientFault;
struct ClientHints;
struct ClientLag;
struct ClientRepair;
struct ClientPurge;
struct ClientScrub;
struct ClientPartitionSizes;
struct ClientPlanShow;
struct ClientPlan;
struct ClientCommitPlan;
struct ClientCancelPlan;
struct ClientTransfers;
struct ClientThrottle;
struct ClientForceRing;
struct ClientDropBucket;
struct ClientCompact;
struct ClientHistory;
struct ClientSecurity;
struct ClientSurvey;
struct ClientHotKeys;
struct ClientSlowRequests;
struct ClientRenameSite;
struct ClientCut;
struct ClientPauseTasks;
struct ClientLeave;
struct CutReport;
struct RoutingTable;
struct PlanOutline;
struct HistoryReport;
struct SecurityReport;

// These are classes, because an alias would spell out all kinds in every symbol.
struct AdminRequest
    : Boxed<ClientLocalGet, ClientExplain, ClientStatus, ClientRing, ClientStatistics, ClientBuckets,
            ClientCreateBucket, ClientChangeBucket, ClientRouting, ClientFault, ClientHints, ClientLag,
            ClientRepair, ClientPurge, ClientScrub, ClientPartitionSizes, ClientPlanShow, ClientPlan,
            ClientCommitPlan, ClientCancelPlan, ClientTransfers, ClientThrottle, ClientForceRing,
            ClientDropBucket, ClientCompact, ClientHistory, ClientSecurity, ClientSurvey, ClientHotKeys,
            ClientRenameSite, ClientSlowRequests, ClientCut, ClientPauseTasks, ClientLeave> {
  using Boxed::Boxed;
};

struct AdminReply
    : Boxed<LocalRecord, Explanation, ClusterStatus, RingInfo, Statistics, std::vector<BucketInfo>,
            RoutingTable, std::vector<HintInfo>, std::vector<LagInfo>, RepairReport, PurgeReport, ScrubReport,
            std::vector<PartitionSize>, PlanOutline, TransferReport, ForceReport, CompactReport,
            HistoryReport, SecurityReport, Survey, HotKeyReport, SlowReport, CutReport> {
  using Boxed::Boxed;
};

}  // namespace ringkv
