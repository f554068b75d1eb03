// GET / and /console/…, which serve the files of the folder console/.
#pragma once

#include "node/doors/http/http_routes.h"

namespace ringkv {

void add_console_routes(HttpRoutes& routes);

}  // namespace ringkv
