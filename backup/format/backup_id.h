// A backup's id is its start in UTC, such as 20270115T031500Z, with -2 and so on if that is taken.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ringkv::backup {

bool is_backup_id(std::string_view text);

// Both must be ids.
bool is_earlier_id(std::string_view a, std::string_view b);

// The id comes after `newest`, which may be empty, even if the clock has been set back.
std::string next_backup_id(uint64_t started_at_ms, std::string_view newest);

}  // namespace ringkv::backup
