#include "tools/formats/formula_guard.h"

#include <algorithm>
#include <array>

#include "tools/formats/table_header.h"

namespace ringkv::tools {
namespace {

// The last four are the full-width forms of the first four.
constexpr std::array<std::string_view, 8> kFormulaSigns = {"=",      "+",      "-",      "@",
                                                           "\uFF1D", "\uFF0B", "\uFF0D", "\uFF20"};
constexpr std::string_view kCellSeparators = ",;\t\r\n";

bool begins_with_sign(std::string_view text) {
  return std::any_of(kFormulaSigns.begin(), kFormulaSigns.end(),
                     [text](std::string_view sign) { return text.starts_with(sign); });
}

// True if apostrophes stand at `at`, and the text behind them is of a kind that may get a guard there.
bool looks_guarded(std::string_view cell, size_t at) {
  if (cell[at] != '\'') return false;
  const size_t behind = cell.find_first_not_of('\'', at);
  if (behind == std::string_view::npos) return false;
  return begins_with_sign(cell.substr(behind)) || (at == 0 && (cell[behind] == '\t' || cell[behind] == '\r'));
}

// `rest` is the rest of a cell from a place where a spreadsheet may begin a new one. `separator` stands
// before that place, and is a line break at the start of the cell.
bool begins_formula(std::string_view rest, char separator, std::string_view next_cell) {
  if (!begins_with_sign(rest)) return false;
  // A signed number is harmless if the spreadsheet's cell ends with it, whichever delimiter that splits at.
  const size_t end = rest.find_first_of(kCellSeparators);
  if (!is_plain_number(rest.substr(0, end))) return true;
  // Where the comma is the decimal sign, the row `-2,5+cmd|…` is one formula.
  if (end == std::string_view::npos) return next_cell.find_first_of("(|") != std::string_view::npos;
  return rest[end] != separator && rest[end] != '\r' && rest[end] != '\n';
}

}  // namespace

std::string guard_formulas(std::string_view cell, std::string_view next_cell) {
  // In a spreadsheet that honours the quotes, a number that more text follows is a formula too.
  const bool is_guarded_at_start =
      cell.starts_with('\t') || cell.starts_with('\r') ||
      ((cell.starts_with('+') || cell.starts_with('-')) && !is_plain_number(cell));
  std::string guarded = is_guarded_at_start ? "'" : "";
  char separator = is_guarded_at_start ? '\0' : '\n';  // It is 0 where no cell can begin.
  for (size_t at = 0; at < cell.size(); ++at) {
    const char byte = cell[at];
    if (separator != '\0' &&
        (looks_guarded(cell, at) || begins_formula(cell.substr(at), separator, next_cell)))
      guarded += '\'';
    guarded += byte;
    if (byte != '"') separator = !kCellSeparators.contains(byte) ? '\0' : byte;
  }
  return guarded;
}

std::string unguard_formulas(std::string_view guarded) {
  std::string cell;
  bool may_begin_cell = true;
  for (size_t at = 0; at < guarded.size(); ++at) {
    const char byte = guarded[at];
    if (!may_begin_cell || !looks_guarded(guarded, at)) cell += byte;
    if (byte != '"') may_begin_cell = kCellSeparators.contains(byte);
  }
  return cell;
}

std::string guarded_header(char delimiter) { return std::string("key") + delimiter + "\"value\""; }

}  // namespace ringkv::tools
