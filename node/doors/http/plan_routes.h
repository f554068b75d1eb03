// The routes /v1/plan, which draft, show, commit and cancel a change of the cluster.
#pragma once

#include <memory>

#include "base/environment/random.h"
#include "node/doors/http/http_routes.h"
#include "node/doors/http/shared_reports.h"

namespace ringkv {

void add_plan_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports, Random& random);

}  // namespace ringkv
