#include "client/api/json/json_scalars.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>

namespace ringkv {
namespace {

// nlohmann's SAX parser calls these functions. Unlike its tree of values, it keeps the spelling of a number.
class ScalarArrayReader {
 public:
  explicit ScalarArrayReader(std::vector<std::string>& values) : values_(values) {}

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

std::optional<std::vector<std::string>> texts_of_json_array(std::string_view json) {
  std::vector<std::string> texts;
  ScalarArrayReader reader(texts);
  // The parser would take a zero byte for the end of the text.
  if (json.find('\0') != std::string_view::npos ||
      !nlohmann::json::sax_parse(json.data(), json.data() + json.size(), &reader))
    return std::nullopt;
  return texts;
}

}  // namespace ringkv
