// The reports that are expensive for this node or the other members. All clients share one cached copy of
// each report.
#pragma once

#include "base/time.h"
#include "ports/http/admin/member_gathering.h"
#include "ports/http/http_call.h"

namespace ringkv {

struct SharedReports {
  explicit SharedReports(const Clock& clock);

  // Discards the cached reports other than those of the ring. Call this after a change that doesn't alter the
  // ring. A new ring discards all reports automatically.
  void forget();

  SharedResponse status;
  SharedResponse hints;
  SharedResponse lag;
  SharedResponse lagging;  // only the pairs that lag or have a problem
  SharedResponse transfers;
  SharedResponse tasks;
  SharedResponse plan;
  SharedResponse ring_with_changes;
  SharedResponse ring_with_owners_and_changes;
};

// Responds with the document of `kvctl plan show --json`.
void gather_plan(const HttpCallPtr& call, const SharedResponse::Respond& respond);

}  // namespace ringkv
