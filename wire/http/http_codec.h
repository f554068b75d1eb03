// HTTP/1.1 and 1.0 on a byte stream. This is the only user of Boost.Beast, and it does no I/O.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

inline constexpr size_t kHttpHeaderBytesMax = size_t{32} << 10;  // the request line and all headers

// Reads the requests of one connection. After an error it must not be used again.
class HttpRequestParser {
 public:
  enum class Stage : uint8_t {
    kHeader,  // The header is not complete yet.
    kBody,    // request() has the header, and the part of the body that has arrived.
    kDone,    // request() is complete.
  };

  HttpRequestParser();
  ~HttpRequestParser();

  // Returns how many bytes it has used; the rest must be offered again, at once if it has used any. It stops
  // at the end of the header, so that the caller can judge that first. It doesn't limit the body: the caller
  // watches request().body. TOO_LARGE is for the header, and INVALID_ARGUMENT for anything malformed.
  Result<size_t> read(std::string_view bytes);

  Stage stage() const { return stage_; }
  HttpRequest& request() { return request_; }
  // Returns the request, and begins the next one.
  HttpRequest take();

 private:
  struct Beast;

  Result<size_t> read_header(std::string_view bytes);
  Result<size_t> read_body(std::string_view bytes);
  Status copy_header();

  const std::unique_ptr<Beast> beast_;
  Stage stage_ = Stage::kHeader;
  size_t header_bytes_ = 0;
  HttpRequest request_;
};

struct HttpFraming {
  bool is_http_1_0 = false;
  bool keep_alive = false;
  bool with_body = true;  // false for HEAD
  uint64_t boot = 0;      // Unless it is 0, it is sent as the header Ringkv-Boot.
};

void write_http_response(const HttpResponse& response, const HttpFraming& framing, std::string& out);

// The interim response to "Expect: 100-continue".
void write_http_continue(std::string& out);

}  // namespace ringkv
