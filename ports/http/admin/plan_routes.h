// The routes /v1/plan, which draft, show, commit and cancel a change of the cluster.
#pragma once

#include <memory>

#include "base/environment/random.h"
#include "ports/http/admin/shared_reports.h"
#include "ports/http/http_routes.h"

namespace ringkv {

void add_plan_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports, Random& random);

}  // namespace ringkv
