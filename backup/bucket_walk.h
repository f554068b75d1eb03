// Reads the live keys of a cluster's bucket: all of them page by page, or a single one.
#pragma once

#include <functional>
#include <string>

#include "backup/format/line_head.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

// Visits the keys that `options` asks for, from as many owners as a backup reads. It repeats requests that
// fail for a while. The first error of `visit` ends the walk. Returns why the walk may have missed
// acknowledged writes, or an empty string.
Result<std::string> walk_bucket(Store& store, ExportOptions options,
                                const std::function<Status(ExportedKey)>& visit);

// A request for one key, whose cost does not depend on the size of the key's group. If the key is absent, the
// page may have a later key instead.
ExportOptions export_of_key(const SortKey& position);

}  // namespace ringkv::backup
