// The routes that show the cluster (status, ring, hints, lag, transfers, stats) or one key (explain, local).
#pragma once

#include <memory>

#include "node/doors/http/admin/shared_reports.h"
#include "node/doors/http/http_routes.h"

namespace ringkv {

void add_report_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports);

}  // namespace ringkv
