// Makes an entry of one JSON object. docs/import-export.md lists the fields.
// Another field gets a remark, unless it holds the row's only expiry, which makes a bad row.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/options.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

// Like from_any_base64(), but it allows line breaks, and refuses unpadded text that no encoder would write.
std::optional<std::string> from_base64_in_file(std::string_view text);

// `options.format` says whether the object is from Consul or etcd.
Result<LoadEntry> parse_json_entry(const FileRow& row, const ReadOptions& options, Remarks& remarks);

}  // namespace ringkv::tools
