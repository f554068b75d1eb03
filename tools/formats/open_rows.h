// Works out what a file is, and opens the right reader on it.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/options.h"
#include "tools/formats/row.h"
#include "tools/formats/source.h"

namespace ringkv::tools {

struct OpenedRows {
  std::unique_ptr<RowReader> reader;
  std::string encoding;  // such as "UTF-8", or "UTF-16LE, gzip"
};

// `name` is used only for its extension. An error says what the file seems to be, but doesn't name it.
Result<OpenedRows> open_rows(std::unique_ptr<Source> source, std::string_view name,
                             const ReadOptions& options);

}  // namespace ringkv::tools
