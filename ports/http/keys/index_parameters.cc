#include "ports/http/keys/index_parameters.h"

#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "client/api/json/json_scalars.h"
#include "util/base64.h"

namespace ringkv {

Result<IndexQuery> index_query_of(const Parameters& parameters) {
  const std::optional<std::string> name = parameters.text("index");
  const std::optional<std::string> equal = parameters.text("equal");
  if (name && name->empty()) return invalid_argument("parameter index: it is empty; give an index's name");
  if (!equal) return IndexQuery{.name = name.value_or("")};
  if (!name) return invalid_argument("parameter equal: it needs the parameter index");
  if (std::optional<std::vector<std::string>> values = texts_of_json_array(*equal))
    return IndexQuery{*name, *std::move(values)};
  return invalid_argument(cat("parameter equal: ", display_key(*equal),
                              R"( isn't a JSON array of strings, numbers or booleans, such as ["open", 7])"));
}

std::string index_cursor_for_url(std::string cursor, bool reverse) {
  // The fields and the token take less than 7 KiB.
  constexpr size_t kKeptBytesMin = size_t{9} << 10;
  constexpr size_t kKeptBytesMax = size_t{12} << 10;
  if (cursor.size() <= kKeptBytesMax) return cursor;
  std::string position = from_any_base64(cursor).value_or("");
  if (position.size() <= kKeptBytesMax) return cursor;
  position.resize(kKeptBytesMax);
  if (reverse) return url_safe_base64(position);
  position.resize(position.find_last_not_of('\xff') + 1);
  if (position.size() < kKeptBytesMin) return cursor;
  position.back() = static_cast<char>(position.back() + 1);
  return url_safe_base64(position);
}

}  // namespace ringkv
