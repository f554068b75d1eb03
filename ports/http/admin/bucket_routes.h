// The routes /v1/buckets, which list, create and change buckets.
#pragma once

#include "ports/http/http_routes.h"

namespace ringkv {

void add_bucket_routes(HttpRoutes& routes);

}  // namespace ringkv
