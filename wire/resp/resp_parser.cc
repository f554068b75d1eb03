#include "wire/resp/resp_parser.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kArgumentsReservedMax = 16;

Status protocol_error(std::string_view what) { return invalid_argument(cat("Protocol error: ", what)); }

bool is_inline_space(char byte) { return byte == ' ' || (byte >= '\t' && byte <= '\r'); }

// Decodes the escape that follows a backslash in double quotes, and removes it from `rest`.
char take_escape(std::string_view& rest) {
  if (unsigned code = 0; rest.size() >= 3 && rest[0] == 'x' &&
                         std::from_chars(rest.data() + 1, rest.data() + 3, code, 16).ptr == rest.data() + 3) {
    rest.remove_prefix(3);
    return static_cast<char>(code);
  }
  const char letter = rest.front();
  rest.remove_prefix(1);
  const size_t known = std::string_view("nrtba").find(letter);
  return known == std::string_view::npos ? letter : "\n\r\t\b\a"[known];
}

// `rest` begins behind the opening quote. False if the closing one is missing, or doesn't end the word.
bool take_quoted(char quote, std::string_view& rest, std::string& word) {
  while (!rest.empty()) {
    char byte = rest.front();
    rest.remove_prefix(1);
    if (byte == quote) return rest.empty() || is_inline_space(rest.front());
    if (byte == '\\' && !rest.empty() && (quote == '"' || rest.front() == quote)) byte = take_escape(rest);
    word += byte;
  }
  return false;
}

std::optional<RespArguments> split_inline(std::string_view rest) {
  RespArguments words;
  while (true) {
    while (!rest.empty() && is_inline_space(rest.front())) rest.remove_prefix(1);
    if (rest.empty()) return words;
    const size_t end = std::min(rest.find_first_of(" \n\r\t\"'"), rest.size());
    std::string& word = words.emplace_back(rest.substr(0, end));
    rest.remove_prefix(end);
    if (rest.empty() || is_inline_space(rest.front())) continue;
    const char quote = rest.front();
    rest.remove_prefix(1);
    if (!take_quoted(quote, rest, word)) return std::nullopt;
  }
}

}  // namespace

std::optional<int64_t> resp_integer_from(std::string_view text) {
  if (text.empty() || text.starts_with("-0") || (text.front() == '0' && text.size() > 1)) return std::nullopt;
  int64_t number = 0;
  const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

Result<size_t> RespParser::read(std::string_view bytes, bool authenticated) {
  std::string_view rest = bytes;
  while (!rest.empty() && stage_ != Stage::kDone) {
    if (stage_ == Stage::kIdle) stage_ = rest.front() == '*' ? Stage::kCount : Stage::kInline;
    if (stage_ == Stage::kBulk) {
      read_bulk(rest);
    } else if (Status status = read_line(rest, authenticated); !status.ok()) {
      return status;
    }
  }
  return bytes.size() - rest.size();
}

RespArguments RespParser::take() {
  stage_ = Stage::kIdle;
  arrived_bytes_ = 0;
  return std::exchange(arguments_, {});
}

// An inline command ends with "\n". A length ends with "\r" and one more byte, whichever that is.
Status RespParser::read_line(std::string_view& rest, bool authenticated) {
  const bool is_inline = stage_ == Stage::kInline;
  const size_t ending_bytes = is_inline ? 1 : 2;
  size_t end = 1;
  if (is_inline || !line_.ends_with('\r'))
    end = std::min(rest.find(is_inline ? '\n' : '\r'), rest.size()) + ending_bytes;
  const size_t bytes_max = authenticated ? kRespLineBytesMax : kRespUnauthenticatedBytesMax;
  if (line_.size() + end > bytes_max + ending_bytes) {
    if (is_inline) return protocol_error("too big inline request");
    return protocol_error(stage_ == Stage::kCount ? "too big mbulk count string"
                                                  : "too big bulk count string");
  }
  if (end > rest.size()) {
    line_ += std::exchange(rest, {});
    return {};
  }
  std::string_view line = rest.substr(0, end);
  rest.remove_prefix(end);
  std::string joined;
  if (!line_.empty()) {
    joined.swap(line_);
    line = joined.append(line);
  }
  line.remove_suffix(ending_bytes);
  if (is_inline) return on_inline(line);
  return stage_ == Stage::kCount ? on_count(line, authenticated) : on_length(line, authenticated);
}

Status RespParser::on_inline(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  std::optional<RespArguments> words = split_inline(line);
  if (!words) return protocol_error("unbalanced quotes in request");
  arguments_ = *std::move(words);
  stage_ = arguments_.empty() ? Stage::kIdle : Stage::kDone;
  return {};
}

Status RespParser::on_count(std::string_view line, bool authenticated) {
  const std::optional<int64_t> count = resp_integer_from(line.substr(1));
  if (!count || std::cmp_greater(*count, kRespArgumentsMax))
    return protocol_error("invalid multibulk length");
  if (!authenticated && std::cmp_greater(*count, kRespUnauthenticatedArgumentsMax))
    return protocol_error("unauthenticated multibulk length");
  arguments_left_ = static_cast<size_t>(std::max<int64_t>(*count, 0));
  arguments_.reserve(std::min(arguments_left_, kArgumentsReservedMax));
  stage_ = arguments_left_ == 0 ? Stage::kIdle : Stage::kLength;
  return {};
}

Status RespParser::on_length(std::string_view line, bool authenticated) {
  if (!line.starts_with('$'))
    return protocol_error(cat("expected '$', got '", line.empty() ? " " : line.substr(0, 1), "'"));
  const std::optional<int64_t> length = resp_integer_from(line.substr(1));
  if (!length || *length < 0 || std::cmp_greater(*length, kRespCommandBytesMax - arrived_bytes_))
    return protocol_error("invalid bulk length");
  if (!authenticated && arrived_bytes_ + static_cast<size_t>(*length) > kRespUnauthenticatedBytesMax)
    return protocol_error("unauthenticated bulk length");
  bulk_bytes_left_ = static_cast<size_t>(*length) + 2;
  arguments_.emplace_back();
  stage_ = Stage::kBulk;
  return {};
}

// Like Redis, it skips the two bytes behind the string without looking at them.
void RespParser::read_bulk(std::string_view& rest) {
  const size_t taken = std::min(rest.size(), bulk_bytes_left_);
  const size_t content = bulk_bytes_left_ > 2 ? std::min(taken, bulk_bytes_left_ - 2) : 0;
  arguments_.back().append(rest.data(), content);
  arrived_bytes_ += content;
  bulk_bytes_left_ -= taken;
  rest.remove_prefix(taken);
  if (bulk_bytes_left_ == 0) stage_ = --arguments_left_ == 0 ? Stage::kDone : Stage::kLength;
}

}  // namespace ringkv
