// Reads the live keys of a cluster's bucket, one page at a time.
#pragma once

#include <functional>

#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

// Visits the keys that `options` asks for, from as many owners as a backup reads. It repeats requests that
// fail for a while. The first error of `visit` ends the walk.
Status walk_bucket(Store& store, ExportOptions options, const std::function<Status(ExportedKey)>& visit);

}  // namespace ringkv::backup
