// Keeps a spreadsheet from running the text of a CSV or TSV file as a formula.
//
// Quotes are not enough. A spreadsheet may split rows at another delimiter than the file's. It then finds our
// quotes in the middle of a cell, where they mean nothing, and begins a new cell after any delimiter or line
// break. See owasp.org/www-community/attacks/CSV_Injection.
#pragma once

#include <string>
#include <string_view>

namespace ringkv::tools {

// Puts an apostrophe in front of every place in a cell where a formula could begin. `next_cell` follows in
// the same row, and is empty if there is none.
std::string guard_formulas(std::string_view cell, std::string_view next_cell);

}  // namespace ringkv::tools
