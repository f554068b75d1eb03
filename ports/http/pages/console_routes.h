// GET / and /console/…, which serve the files of the folder console/.
#pragma once

#include "ports/http/http_routes.h"

namespace ringkv {

void add_console_routes(HttpRoutes& routes);

}  // namespace ringkv
