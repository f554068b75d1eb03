// HTTP requests and responses as plain values. http_codec.h turns bytes into them and back.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ringkv {

struct HttpHeader {
  std::string name;
  std::string value;
};

struct HttpRequest {
  // The value of the first header of that name, which must be given in lower case, or nullptr.
  const std::string* header(std::string_view name) const {
    const auto found = std::find_if(headers.begin(), headers.end(),
                                    [name](const HttpHeader& one) { return one.name == name; });
    return found == headers.end() ? nullptr : &found->value;
  }

  std::string method;
  std::string target;  // the path and the query, as they were sent
  bool is_http_1_0 = false;
  bool keep_alive = false;
  std::vector<HttpHeader> headers;     // with names in lower case
  std::optional<uint64_t> body_bytes;  // as announced; nothing if the body is chunked
  std::string body;
};

// A response with this status has no body.
inline constexpr unsigned kHttpNotModified = 304;

struct HttpResponse {
  unsigned status = 200;
  std::string_view content_type = "application/json";  // a string literal
  std::vector<HttpHeader> headers = {};  // never with a line break, and never with text from a user
  std::string body = {};
};

}  // namespace ringkv
