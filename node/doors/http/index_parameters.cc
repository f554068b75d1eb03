#include "node/doors/http/index_parameters.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "util/base64.h"

namespace ringkv {
namespace {

// nlohmann's SAX parser calls these functions. Unlike its tree of values, it keeps the spelling of a number.
class EqualValuesReader {
 public:
  explicit EqualValuesReader(std::vector<std::string>& values) : values_(values) {}

  bool start_array(size_t /*elements*/) { return !std::exchange(is_in_array_, true); }
  static bool end_array() { return true; }
  bool string(const std::string& value) { return take(value); }
  bool boolean(bool value) { return take(value ? "true" : "false"); }
  bool number_integer(int64_t value) { return take(std::to_string(value)); }
  bool number_unsigned(uint64_t value) { return take(std::to_string(value)); }
  // The parser puts the decimal point of the process's locale into the spelling.
  bool number_float(double /*value*/, std::string spelling) {
    const size_t point = spelling.find_first_not_of("0123456789eE+-");
    if (point != std::string::npos) spelling[point] = '.';
    return take(std::move(spelling));
  }

  static bool null() { return false; }
  static bool binary(const nlohmann::json::binary_t& /*value*/) { return false; }
  static bool start_object(size_t /*elements*/) { return false; }
  static bool key(const std::string& /*name*/) { return false; }
  static bool end_object() { return false; }
  static bool parse_error(size_t /*position*/, const std::string& /*token*/,
                          const nlohmann::json::exception& /*error*/) {
    return false;
  }

 private:
  bool take(std::string value) {
    values_.push_back(std::move(value));
    return is_in_array_;
  }

  std::vector<std::string>& values_;
  bool is_in_array_ = false;
};

}  // namespace

Result<IndexQuery> index_query_of(const Parameters& parameters) {
  const std::optional<std::string> name = parameters.text("index");
  const std::optional<std::string> equal = parameters.text("equal");
  if (name && name->empty()) return invalid_argument("parameter index: it is empty; give an index's name");
  IndexQuery query{.name = name.value_or("")};
  if (!equal) return query;
  if (!name) return invalid_argument("parameter equal: it needs the parameter index");
  EqualValuesReader reader(query.equal);
  // The parser would take a zero byte for the end of the text.
  if (equal->find('\0') == std::string::npos &&
      nlohmann::json::sax_parse(equal->data(), equal->data() + equal->size(), &reader))
    return query;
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
