// The reports that cost the node or the other members some work. All who watch them share that work.
#pragma once

#include "base/time.h"
#include "node/doors/http/http_call.h"
#include "node/doors/http/member_gathering.h"

namespace ringkv {

struct SharedReports {
  explicit SharedReports(const Clock& clock);

  // For the changes that leave the ring as it is. A new ring discards the reports by itself.
  void forget();

  SharedResponse status;
  SharedResponse hints;
  SharedResponse lag;
  SharedResponse lagging;  // only the pairs that lag or have a problem
  SharedResponse transfers;
  SharedResponse plan;
  SharedResponse ring_with_changes;
  SharedResponse ring_with_owners_and_changes;
};

// Responds with the document of `kvctl plan show --json`.
void gather_plan(const HttpCallPtr& call, const SharedResponse::Respond& respond);

}  // namespace ringkv
