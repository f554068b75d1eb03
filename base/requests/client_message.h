// What clients ask and what nodes answer: plain values, the same whether they came over the wire or from a
// call in this process. wire/client/wire_codec turns them into bytes and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/one_of.h"
#include "base/requests/admin_requests.h"
#include "base/requests/data_requests.h"
#include "base/requests/requester.h"
#include "base/requests/security_requests.h"
#include "base/requests/wait_requests.h"
#include "base/time.h"
#include "ringkv/admin_reports.h"
#include "ringkv/status.h"

namespace ringkv {

struct ClientRequestKinds {
  using Variant =
      std::variant<ClientPut, ClientGet, ClientScan, ClientLocalGet, ClientExplain, ClientStatus, ClientRing,
                   ClientStatistics, ClientBuckets, ClientCreateBucket, ClientChangeBucket, ClientRouting,
                   ClientFault, ClientHints, ClientLag, ClientRepair, ClientPurge, ClientScrub,
                   ClientPartitionSizes, ClientPlanShow, ClientPlan, ClientCommitPlan, ClientCancelPlan,
                   ClientTransfers, ClientThrottle, ClientForceRing, ClientDropBucket, ClientCompact,
                   ClientHistory, ClientSecurity, ClientSurvey, ClientHotKeys, ClientWatch, ClientWaitingScan,
                   ClientCancelWait, ClientRenameSite>;
};
extern template struct OneOf<ClientRequestKinds>;

struct ClientRequest {
  using Body = OneOf<ClientRequestKinds>;
  Body body;
  Duration timeout{};         // how long from its arrival it may take
  bool caller_waits = false;  // Only within a process: the caller's thread blocks until the reply comes.
  // Only within a process. A port sets it for a write, whose timeout then counts from this earlier time.
  std::optional<Time> arrived_at = {};
  WaitName wait_name = {};  // Only within a process. It matters only for the kinds in wait_requests.h.
};

struct ClientReplyKinds {
  using Variant =
      std::variant<std::monostate, PutReceipt, GetResult, ExistsAnswer, ScanPage, LocalRecord, Explanation,
                   ClusterStatus, RingInfo, Statistics, std::vector<BucketInfo>, RoutingTable,
                   std::vector<HintInfo>, std::vector<LagInfo>, RepairReport, PurgeReport, ScrubReport,
                   std::vector<PartitionSize>, PlanOutline, TransferReport, ForceReport, CompactReport,
                   HistoryReport, SecurityReport, EncodedExport, Survey, HotKeyReport, WatchResult>;
};
extern template struct OneOf<ClientReplyKinds>;

struct ClientReply {
  using Body = OneOf<ClientReplyKinds>;
  Status status;
  Body body;  // monostate unless the status is ok
  uint64_t epoch = 0;
  Boot boot;  // of the node that answered; of a put that was forwarded, of the node that took it
  // After a put: the context of the whole record that resulted, siblings too. Not for the user: a context of
  // siblings that he hasn't seen would let him replace them; for ClientPut::seen of the next blind put.
  std::string seen;
  std::string outcome = {};  // of an update: an encoded UpdateOutcome (base/requests/update_codec.h)
};

}  // namespace ringkv
