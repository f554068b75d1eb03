#include "replication/protocol/request_scope.h"

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

Status refusal_of_other_site(const RingView& view, SiteNumber wanted) {
  const Ring::Site* site = view.ring().find_site(wanted);
  return unavailable(cat("the request is local to ",
                         site == nullptr ? "a site that has left the cluster" : "site " + site->name,
                         ", and ", view.name_of(view.self()),
                         " is in another site: ask a node of the client's site, or give ",
                         "the client another site or the scope global"))
      .with_reason(StatusReason::kOtherSite);
}

}  // namespace

Result<RequestScope> scope_of(const RingView& view, const BucketDescription& bucket,
                              const AskedScope& asked) {
  const bool is_local = asked.scope ? *asked.scope == Scope::kLocal : bucket.is_local;
  if (is_local && bucket.is_consistent()) {
    return invalid_argument(
        cat("bucket ", display_key(bucket.name),
            " is consistent, so its requests are always global: leave out the scope local"));
  }
  if (!view.ring().has_scopes()) return RequestScope();
  const bool is_buckets = is_local == bucket.is_local || view.ring().sites().size() == 1;
  if (!is_local) return RequestScope{kNoSite, is_buckets};
  if (asked.site != kNoSite && asked.site != view.own_site()) return refusal_of_other_site(view, asked.site);
  if (view.own_site() == kNoSite) {
    return unavailable(cat("the site of ", view.name_of(view.self()),
                           " has left the cluster, so it serves no local requests"));
  }
  const RequestScope scope{view.own_site(), is_buckets};
  if (Status status = check_site_serves(view, scope); !status.ok()) return status;
  return scope;
}

RequestScope scope_of_read_for_write(const RingView& view, RequestScope of_write) {
  if (planted(Plant::kRetryOtherScope) && view.ring().sites().size() != 1)
    return {of_write.is_local() ? kNoSite : view.own_site(), false};
  return of_write;
}

// A write that only a leaving site has acknowledged could come after the others have taken its data over. One
// in a joining site would be lost if the change were cancelled.
Status check_site_serves(const RingView& view, RequestScope scope) {
  if (!scope.is_local()) return {};
  const Ring::Site* site = view.ring().find_site(scope.site);
  if (site == nullptr) return unavailable("the request's site has left the cluster");
  if (planted(Plant::kServeJoiningSite)) return {};
  if (site->serves()) return {};
  return unavailable(cat("site ", site->name, " serves no local requests while it ",
                         site->present_copies == 0 ? "joins" : "leaves",
                         "; `kvctl plan show` shows the progress, and global requests are served"));
}

}  // namespace ringkv
