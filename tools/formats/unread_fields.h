// The fields and columns that a load doesn't store, but must not ignore either.
#pragma once

#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/options.h"

namespace ringkv::tools {

// Whether --ignore-field has this name.
bool is_ignored_field(std::string_view name, const ReadOptions& options);

// A row that is stored whole would keep the field, so this fails if --ignore-field has its name.
Status check_field_of_whole_row(std::string_view name, const ReadOptions& options);

// True for names such as "ttl_seconds", "expiresAt" and "Expiry date".
bool names_an_expiry(std::string_view name);

// Takes the text of a field that names an expiry, and fails unless the text says that there is none.
Status check_unread_expiry(std::string_view name, std::string_view text);

}  // namespace ringkv::tools
