// The routes that the rows of the administrative requests name (base/requests/request_traits.h).
#pragma once

#include <memory>

#include "ports/http/admin/shared_reports.h"
#include "ports/http/http_routes.h"

namespace ringkv {

void add_command_routes(HttpRoutes& routes, const std::shared_ptr<SharedReports>& reports,
                        const Clock& clock);

}  // namespace ringkv
