// The parts of GET /v1/keys that only the scan of an index has.
#pragma once

#include <string>

#include "ports/http/parameters.h"
#include "ringkv/store.h"

namespace ringkv {

// Reads the parameters `index` and `equal`. The name is empty if the scan reads no index.
Result<IndexQuery> index_query_of(const Parameters& parameters);

// A cursor ends with a key, which may be too long for a URL. Such a cursor is shortened to a position just
// past that key. It passes another row only if both have the same fields, token and first 2 KiB of the key.
std::string index_cursor_for_url(std::string cursor, bool reverse);

}  // namespace ringkv
