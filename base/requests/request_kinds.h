// The one table of request kinds: what each is called, what it changes, who serves it and who may ask for it.
// A kind that is added to ClientRequest doesn't compile until it has a row here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/requests/client_message.h"
#include "base/requests/wait_rules.h"
#include "base/security/principal.h"

namespace ringkv {

// What happens if the request is served twice.
enum class Effect : uint8_t {
  kRead,        // nothing: it changes nothing
  kRepeatable,  // it changes something, but a second time does no harm
  kWrite,       // its operation id makes it apply once
  kChange,      // it may apply twice, so nobody repeats it without asking the user
};

enum class ServedBy : uint8_t { kCoordinator, kConvergence, kAdmin, kWatches };

enum class Forwarding : uint8_t {
  kNever,
  kToOwner,      // a node that doesn't own the key forwards the request to an owner
  kToNamedNode,  // if the request names another member; see target_of()
};

struct RequestTraits {
  std::string_view name;
  Effect effect = Effect::kChange;
  ServedBy served_by = ServedBy::kAdmin;
  Forwarding forwarding = Forwarding::kNever;
  Role role = Role::kAdmin;
};

template <class Request>
consteval RequestTraits missing_row() {
  static_assert(sizeof(Request) == 0, "this kind of request needs a row in base/requests/request_kinds.h");
  return {};
}

template <class Request>
inline constexpr RequestTraits kTraitsOf = missing_row<Request>();

// clang-format off
#define RINGKV_REQUEST_KIND(Request, name, effect, served_by, forwarding, role) \
  template <> inline constexpr RequestTraits kTraitsOf<Request> = \
      {name, Effect::effect, ServedBy::served_by, Forwarding::forwarding, Role::role}

RINGKV_REQUEST_KIND(ClientPut,            "put",             kWrite,      kCoordinator, kToOwner,     kWrite);
RINGKV_REQUEST_KIND(ClientGet,            "get",             kRead,       kCoordinator, kNever,       kRead);
RINGKV_REQUEST_KIND(ClientScan,           "scan",            kRead,       kCoordinator, kNever,       kRead);
RINGKV_REQUEST_KIND(ClientLocalGet,       "local-get",       kRead,       kCoordinator, kNever,       kRead);
RINGKV_REQUEST_KIND(ClientExplain,        "explain",         kRead,       kCoordinator, kNever,       kRead);
RINGKV_REQUEST_KIND(ClientWatch,          "watch",           kRead,       kWatches,     kNever,       kRead);
RINGKV_REQUEST_KIND(ClientWaitingScan,    "waiting-scan",    kRead,       kWatches,     kNever,       kRead);
RINGKV_REQUEST_KIND(ClientCancelWait,     "cancel-wait",     kRead,       kWatches,     kNever,       kNone);
RINGKV_REQUEST_KIND(ClientHints,          "hints",           kRead,       kConvergence, kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientLag,            "lag",             kRead,       kConvergence, kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientTransfers,      "transfers",       kRead,       kConvergence, kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientRepair,         "repair",          kRepeatable, kConvergence, kToNamedNode, kAdmin);
RINGKV_REQUEST_KIND(ClientPurge,          "purge",           kRepeatable, kConvergence, kToNamedNode, kAdmin);
RINGKV_REQUEST_KIND(ClientScrub,          "scrub",           kRepeatable, kConvergence, kToNamedNode, kAdmin);
RINGKV_REQUEST_KIND(ClientRouting,        "routing",         kRead,       kAdmin,       kNever,       kNone);
RINGKV_REQUEST_KIND(ClientStatus,         "status",          kRead,       kAdmin,       kNever,       kMonitor);
RINGKV_REQUEST_KIND(ClientRing,           "ring",            kRead,       kAdmin,       kNever,       kMonitor);
RINGKV_REQUEST_KIND(ClientStatistics,     "stats",           kRead,       kAdmin,       kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientPartitionSizes, "partition-sizes", kRead,       kAdmin,       kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientHistory,        "history",         kRead,       kAdmin,       kToNamedNode, kMonitor);
RINGKV_REQUEST_KIND(ClientSurvey,         "survey",          kRead,       kAdmin,       kToNamedNode, kRead);
RINGKV_REQUEST_KIND(ClientCut,            "cut",             kRepeatable, kAdmin,       kToNamedNode, kRead);
RINGKV_REQUEST_KIND(ClientHotKeys,        "hot",             kRead,       kAdmin,       kToNamedNode, kRead);
RINGKV_REQUEST_KIND(ClientSlowRequests,   "slow",            kRead,       kAdmin,       kToNamedNode, kNone);
RINGKV_REQUEST_KIND(ClientBuckets,        "bucket-list",     kRead,       kAdmin,       kNever,       kMonitor);
RINGKV_REQUEST_KIND(ClientCreateBucket,   "bucket-create",   kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientChangeBucket,   "bucket-set",      kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientDropBucket,     "bucket-drop",     kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientCompact,        "compact",         kRepeatable, kAdmin,       kToNamedNode, kAdmin);
RINGKV_REQUEST_KIND(ClientPlanShow,       "plan-show",       kRead,       kAdmin,       kNever,       kMonitor);
RINGKV_REQUEST_KIND(ClientPlan,           "plan",            kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientCommitPlan,     "plan-commit",     kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientCancelPlan,     "plan-cancel",     kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientRenameSite,     "site-rename",     kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientThrottle,       "throttle",        kRepeatable, kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientPauseTasks,     "tasks-pause",     kRepeatable, kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientForceRing,      "ring-force",      kChange,     kAdmin,       kNever,       kAdmin);
RINGKV_REQUEST_KIND(ClientFault,          "fault",           kChange,     kAdmin,       kToNamedNode, kAdmin);
RINGKV_REQUEST_KIND(ClientSecurity,       "security",        kChange,     kAdmin,       kToNamedNode, kAdmin);

#undef RINGKV_REQUEST_KIND
// clang-format on

// Returns the row of the request's kind, adjusted for its flags: a forced ring that isn't applied only reads,
// and resetting the latencies is an administrator's change. Each SecurityAction has a row of its own.
RequestTraits traits_of(const ClientRequest& request);

// Returns the name of the member that must serve the request, or nullptr if any member can.
const std::string* target_of(const ClientRequest& request);

// FORBIDDEN, naming the principal and the role, unless the principal may make this request.
Status check_permitted(const Principal& principal, const ClientRequest& request);

}  // namespace ringkv
