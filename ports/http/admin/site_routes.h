// The routes /v1/sites, which list and rename the sites of a cluster.
#pragma once

#include "ports/http/http_routes.h"

namespace ringkv {

void add_site_routes(HttpRoutes& routes);

}  // namespace ringkv
