// The arguments that SCAN, HSCAN and SSCAN have in common.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "ports/redis/glob.h"
#include "ports/redis/resp_command.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

struct RespScanOptions {
  Glob match;
  int64_t count = 10;
  std::optional<std::string> type;  // in lower case
};

Result<uint64_t> resp_cursor_from(const std::string& argument);
// Reads the options of SCAN.
Result<RespScanOptions> resp_scan_options(const RespArguments& arguments);

// These two functions implement HSCAN and SSCAN. As in Redis, MATCH filters a page after it was read.
Result<Operation> resp_scan_entries(const RespQuestion& question);
void resp_reply_scanned_entries(const RespAnswer& answer, RespWriter& out);

}  // namespace ringkv
