// The routes /v1/throttle, /v1/tasks/pause, /v1/tasks/resume, /v1/repair, /v1/scrub and /v1/purge.
#pragma once

#include <memory>

#include "node/doors/http/admin/shared_reports.h"
#include "node/doors/http/http_routes.h"

namespace ringkv {

void add_maintenance_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports,
                            const Clock& clock);

}  // namespace ringkv
