#include "wire/resp/resp_writer.h"

#include <array>
#include <charconv>

namespace ringkv {

void RespWriter::bulk(std::string_view bytes) {
  number_line('$', static_cast<int64_t>(bytes.size()));
  out_.append(bytes).append("\r\n");
}

void RespWriter::text(std::string_view text) {
  if (version_ == RespVersion::k2) return bulk(text);
  constexpr std::string_view kFormat = "txt:";
  number_line('=', static_cast<int64_t>(kFormat.size() + text.size()));
  out_.append(kFormat).append(text).append("\r\n");
}

void RespWriter::set(size_t elements) {
  number_line(version_ == RespVersion::k3 ? '~' : '*', static_cast<int64_t>(elements));
}

void RespWriter::map(size_t pairs) {
  if (version_ == RespVersion::k2) return array(2 * pairs);
  number_line('%', static_cast<int64_t>(pairs));
}

void RespWriter::line(char type, std::string_view text) {
  out_ += type;
  for (const char byte : text) out_ += byte == '\r' || byte == '\n' ? ' ' : byte;
  out_ += "\r\n";
}

void RespWriter::number_line(char type, int64_t number) {
  std::array<char, 24> text{type};
  char* end = std::to_chars(text.data() + 1, text.data() + text.size() - 2, number).ptr;
  *end++ = '\r';
  *end++ = '\n';
  out_.append(text.data(), static_cast<size_t>(end - text.data()));
}

}  // namespace ringkv
