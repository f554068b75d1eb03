// Writes one line of JSON straight into a string. It is for large documents, where a tree of values would
// take several times their size. The writer adds the commas; the caller must nest its calls correctly.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace ringkv {

class JsonWriter {
 public:
  void reserve(size_t bytes) { json_.reserve(bytes); }

  void begin_object() { next() += '{'; }
  void end_object() { json_ += '}'; }
  void begin_array() { next() += '['; }
  void end_array() { json_ += ']'; }

  // The value of the field must follow.
  JsonWriter& field(std::string_view name);
  // The same for a name that may hold any bytes.
  JsonWriter& base64_field(std::string_view name);

  // Bytes that are not UTF-8 are replaced.
  void text(std::string_view value);
  void base64_text(std::string_view bytes);
  void number(uint64_t value) { next() += std::to_string(value); }
  void boolean(bool value) { next() += value ? "true" : "false"; }
  void null() { next() += "null"; }

  // Writes a value that is already encoded.
  void document(std::string_view json) { next() += json; }
  // Adds the fields of an encoded object to the open object.
  void fields_of(std::string_view object);

  std::string take() { return std::move(json_); }

 private:
  // Writes the comma that the next field or element needs.
  std::string& next();

  std::string json_;
};

// Returns an object with the fields that `write_fields` adds to the writer.
template <class WriteFields>
std::string written_object(const WriteFields& write_fields) {
  JsonWriter out;
  out.begin_object();
  write_fields(out);
  out.end_object();
  return out.take();
}

}  // namespace ringkv
