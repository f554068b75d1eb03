#include "client/api/json/json_scalars.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "base/json_scalar_reader.h"
#include "base/json_surrogates.h"

namespace ringkv {
namespace {

// nlohmann's SAX parser calls these functions.
class ScalarArrayReader : public JsonScalarReader<ScalarArrayReader> {
 public:
  explicit ScalarArrayReader(std::vector<std::string>& values) : values_(values) {}

  bool start_array(size_t /*elements*/) { return !std::exchange(is_in_array_, true); }
  static bool end_array() { return true; }
  bool take_text(std::string_view text) {
    values_.emplace_back(text);
    return is_in_array_;
  }

  static bool null() { return false; }
  static bool start_object(size_t /*elements*/) { return false; }
  static bool key(const std::string& /*name*/) { return false; }
  static bool end_object() { return false; }
  static bool parse_error(size_t /*position*/, const std::string& /*token*/,
                          const nlohmann::json::exception& /*error*/) {
    return false;
  }

 private:
  std::vector<std::string>& values_;
  bool is_in_array_ = false;
};

}  // namespace

std::optional<std::vector<std::string>> texts_of_json_array(std::string_view json) {
  std::vector<std::string> texts;
  ScalarArrayReader reader(texts);
  const std::string mended = without_lone_surrogates(json);
  json = mended;
  // The parser would take a zero byte for the end of the text.
  if (json.contains('\0') || !nlohmann::json::sax_parse(json.data(), json.data() + json.size(), &reader))
    return std::nullopt;
  return texts;
}

}  // namespace ringkv
