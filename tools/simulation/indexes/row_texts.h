// The values, indexes, scans and cursors of a run with `--indexes`, as they are sent. These functions are
// pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/data_requests.h"
#include "ringkv/update.h"
#include "tools/simulation/checkers/index_checker.h"

namespace ringkv::simulation {

std::string row_index_name(bool is_by_rank);
std::vector<std::string> row_index_fields(bool is_by_rank);

// Each value names the number of its write. Without fields, it is one that the indexes skip.
std::string row_json(size_t write, const std::optional<RowFields>& fields);
std::vector<ringkv::Operation> row_hash(size_t write, const RowFields& fields);

// Returns the first request of the scan that the page describes.
ClientScan scan_for(const std::string& bucket, const RowPage& page);
// Fills the page's rows and end. Returns false if a cursor or a value is malformed.
bool read_rows(const ScanPage& answer, RowPage& page);

}  // namespace ringkv::simulation
