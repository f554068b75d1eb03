// The routes that show the cluster (status, ring, hints, lag, transfers, stats) or one key (explain, local).
#pragma once

#include <memory>

#include "ports/http/admin/shared_reports.h"
#include "ports/http/http_routes.h"

namespace ringkv {

void add_report_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports);

}  // namespace ringkv
