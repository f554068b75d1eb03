// Turns the strings, numbers and booleans of a JSON text into the text that an index compares. Stored values
// and the values of a query must be spelled alike, so both are read through this class.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace ringkv {

// The base of a handler for nlohmann's SAX parser, which keeps the spelling of a fraction or an exponent.
// `Handler` has `bool take_text(std::string_view)`, and handles the parser's other events.
template <class Handler>
class JsonScalarReader {
 public:
  bool string(const std::string& value) { return handler().take_text(value); }
  bool boolean(bool value) { return handler().take_text(value ? "true" : "false"); }
  bool number_integer(int64_t value) { return handler().take_text(std::to_string(value)); }
  bool number_unsigned(uint64_t value) { return handler().take_text(std::to_string(value)); }
  // The parser puts the decimal point of the process's locale into the spelling.
  bool number_float(double /*value*/, std::string spelling) {
    const size_t point = spelling.find_first_not_of("0123456789eE+-");
    if (point != std::string::npos) spelling[point] = '.';
    return handler().take_text(spelling);
  }
  // JSON has no binary values.
  template <class Bytes>
  static bool binary(const Bytes& /*value*/) {
    return false;
  }

 private:
  friend Handler;
  JsonScalarReader() = default;

  Handler& handler() { return static_cast<Handler&>(*this); }
};

}  // namespace ringkv
