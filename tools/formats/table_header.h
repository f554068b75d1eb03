// Finds the delimiter, the title rows and the header in the first rows of a table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "tools/formats/options.h"
#include "tools/formats/table_rows.h"

namespace ringkv::tools {

struct TableStart {
  char delimiter = ',';
  bool has_header = false;
  uint64_t skipped_lines = 0;     // `sep=`, titles, the header, and blank lines among them
  std::vector<LineRange> titles;  // each of which is one row
  std::vector<TableRow> rows;     // the header, if there is one, and the first rows of data; none is blank
};

// `head` is the start of the file. If `is_cut`, its last row may be incomplete. `likely` is the delimiter
// that the file's name suggests.
Result<TableStart> find_table_start(std::string_view head, bool is_cut, char likely,
                                    const ReadOptions& options);

// True if the row below the header seems to continue it, for example with units or with more names.
bool continues_header(const TableStart& start);

// A column's name as it is compared: in lower case, and without spaces or a byte order mark around it.
std::string column_keyword(std::string_view cell);

// True for "007", "-1.5" and "2e9", but not for "1+1".
bool is_plain_number(std::string_view cell);

}  // namespace ringkv::tools
