// Keeps a spreadsheet from running the text of a CSV or TSV file as a formula.
//
// Quotes are not enough. A spreadsheet may split rows at another delimiter than the file's. It then finds our
// quotes in the middle of a cell, where they mean nothing, and begins a new cell after any delimiter or line
// break. See owasp.org/www-community/attacks/CSV_Injection.
//
// The guard is reversible, because text that looks guarded gets one more apostrophe. A guarded file has its
// own spelling of the header, so that the cells of other files are never changed.
#pragma once

#include <string>
#include <string_view>

namespace ringkv::tools {

// Puts an apostrophe in front of every place in a cell where a formula could begin. `next_cell` follows in
// the same row, and is empty if there is none.
std::string guard_formulas(std::string_view cell, std::string_view next_cell);

// Returns the cell that guard_formulas() was given.
std::string unguard_formulas(std::string_view guarded);

// The header of a guarded file. Only its second cell has quotes, which other programs read but don't write.
std::string guarded_header(char delimiter);

}  // namespace ringkv::tools
