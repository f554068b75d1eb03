// A term is the value of one field, encoded so that terms sort by their bytes and none begins with another.
// These functions are pure. The formats are drawn in terms.cc.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/ring/index_description.h"

namespace ringkv {

inline constexpr size_t kIndexedValueBytesMax = 1024;

// Returns false, and appends nothing, if the text is too long, or if a number field gets no finite number.
bool append_term(const IndexField& field, std::string_view text, std::string& out);

// Returns the length of the term with which the bytes begin.
std::optional<size_t> term_length(const IndexField& field, std::string_view bytes);

}  // namespace ringkv
