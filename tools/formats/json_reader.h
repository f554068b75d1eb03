// Reads JSON lines, JSON arrays, and the exports of Consul and etcd.
#pragma once

#include <memory>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/byte_stream.h"
#include "tools/formats/options.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

// `head` is the start of `in`. Without `options.format`, an export is recognized there by its other fields.
// It is an error if the values may or may not be base64.
Result<std::unique_ptr<RowReader>> open_json(std::unique_ptr<ByteStream> in, std::string_view head,
                                             ReadOptions options);

}  // namespace ringkv::tools
