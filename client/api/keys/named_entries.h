// A node of release 0.7.0 skips GetOptions::entries and answers with the whole value, so the client picks the
// entries from every answer.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

// Returns the result as it is if there are no names.
Result<GetResult> with_named_entries(Result<GetResult> result, std::string_view key,
                                     const std::vector<std::string>& names);

}  // namespace ringkv
