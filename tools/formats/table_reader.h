// Reads CSV and TSV as spreadsheets save them.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/byte_stream.h"
#include "tools/formats/options.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

struct FileHead {
  std::string_view text;
  bool is_cut = false;  // The file goes on after it.
};

// `named` is the format that a flag or the file's name gives. Without it, the text is refused unless most of
// its first rows have the same number of cells.
Result<std::unique_ptr<RowReader>> open_table(std::unique_ptr<ByteStream> in, const FileHead& head,
                                              std::optional<FileFormat> named, const ReadOptions& options);

}  // namespace ringkv::tools
