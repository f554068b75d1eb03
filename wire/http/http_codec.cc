#include "wire/http/http_codec.h"

#include <algorithm>
#include <boost/beast/core/buffers_range.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <limits>
#include <optional>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

namespace http = boost::beast::http;
using boost::beast::error_code;

// Unlike Beast's string_body, it reserves no memory for a length that was only announced.
struct GrowingBody : http::string_body {
  struct reader : http::string_body::reader {
    using http::string_body::reader::reader;
    void init(const boost::optional<uint64_t>&, error_code& error) { error = {}; }
  };
};

Status header_too_large() {
  return too_large(cat("the request line and the headers may take at most ", human_bytes(kHttpHeaderBytesMax),
                       "; POST /v1/batch takes longer keys and contexts"));
}

Status malformed_http(const error_code& error) {
  if (error == http::error::header_limit) return header_too_large();
  if (error == http::error::bad_method)
    return invalid_argument("this is not HTTP: this port takes plain HTTP/1.1, without TLS");
  if (error == http::error::bad_version || error == http::error::bad_target)
    return invalid_argument(
        "the request line must be METHOD TARGET HTTP/1.1 and end with CRLF; write a blank in a URL as %20");
  if (error == http::error::bad_content_length || error == http::error::bad_transfer_encoding)
    return invalid_argument("a request needs either one valid Content-Length or Transfer-Encoding: chunked");
  return invalid_argument(cat("the request is not valid HTTP/1.1: ", error.message()));
}

// A proxy that frames the body differently than we do could smuggle a request past its own checks.
Status check_framing(const HttpRequest& request) {
  const std::string* encoding = request.header("transfer-encoding");
  if (encoding != nullptr && (lower_case(*encoding) != "chunked" || request.is_http_1_0))
    return invalid_argument("the only Transfer-Encoding is chunked, and it needs HTTP/1.1");
  if (encoding != nullptr && request.header("content-length") != nullptr)
    return malformed_http(http::error::bad_content_length);
  for (const std::string_view name :
       {"host", "transfer-encoding", "origin", "authorization", "ringkv-context", "ringkv-operation-id"}) {
    const auto has_name = [name](const HttpHeader& header) { return header.name == name; };
    if (std::count_if(request.headers.begin(), request.headers.end(), has_name) > 1)
      return invalid_argument(cat("the header ", name, " is given twice"));
  }
  if (!request.is_http_1_0 && request.header("host") == nullptr)
    return invalid_argument("an HTTP/1.1 request needs a Host header");
  return {};
}

void append_header_block(const http::response<http::empty_body>& message, std::string& out) {
  const http::fields::writer writer(message, message.version(), message.result_int());
  for (const auto buffer : boost::beast::buffers_range(writer.get()))
    out.append(static_cast<const char*>(buffer.data()), buffer.size());
}

}  // namespace

struct HttpRequestParser::Beast {
  Beast() { restart(); }
  void restart() {
    parser.emplace();
    parser->header_limit(kHttpHeaderBytesMax);
    parser->body_limit(std::numeric_limits<uint64_t>::max());
  }

  std::optional<http::request_parser<GrowingBody>> parser;
};

HttpRequestParser::HttpRequestParser() : beast_(std::make_unique<Beast>()) {}
HttpRequestParser::~HttpRequestParser() = default;

Result<size_t> HttpRequestParser::read(std::string_view bytes) {
  if (bytes.empty() || stage_ == Stage::kDone) return size_t{0};
  return stage_ == Stage::kHeader ? read_header(bytes) : read_body(bytes);
}

Result<size_t> HttpRequestParser::read_header(std::string_view bytes) {
  auto& parser = *beast_->parser;
  error_code error;
  const size_t used = parser.put(boost::asio::buffer(bytes.data(), bytes.size()), error);
  if (error && error != http::error::need_more) return malformed_http(error);
  // Beast's own limit applies to the request line and to the headers separately.
  if (header_bytes_ + (parser.is_header_done() ? used : bytes.size()) > kHttpHeaderBytesMax)
    return header_too_large();
  header_bytes_ += used;
  if (!parser.is_header_done()) return used;
  if (Status status = copy_header(); !status.ok()) return status;
  stage_ = parser.is_done() ? Stage::kDone : Stage::kBody;
  parser.eager(true);
  return used;
}

// The copy is made before the body is read, so the trailers of a chunked body can't add a header.
Status HttpRequestParser::copy_header() {
  const auto& parser = *beast_->parser;
  const auto& message = parser.get();
  request_.method = std::string(message.method_string());
  request_.target = std::string(message.target());
  request_.is_http_1_0 = message.version() == 10;
  request_.keep_alive = parser.keep_alive();
  if (!parser.chunked()) request_.body_bytes = parser.content_length().value_or(0);
  request_.headers.reserve(8);
  for (const auto& field : message) {
    const auto name = field.name_string();
    request_.headers.push_back({lower_case({name.data(), name.size()}), std::string(field.value())});
  }
  return check_framing(request_);
}

Result<size_t> HttpRequestParser::read_body(std::string_view bytes) {
  auto& parser = *beast_->parser;
  // Beast doesn't limit a chunk's size line or the trailers, and it throws on a trailer of 64 KiB.
  if (parser.chunked()) bytes = bytes.substr(0, kHttpHeaderBytesMax);
  std::string& body = parser.get().body();
  error_code error;
  body.swap(request_.body);
  const size_t used = parser.put(boost::asio::buffer(bytes.data(), bytes.size()), error);
  body.swap(request_.body);
  if (error && error != http::error::need_more) return malformed_http(error);
  if (parser.is_done()) {
    stage_ = Stage::kDone;
  } else if (used == 0 && bytes.size() == kHttpHeaderBytesMax) {
    return invalid_argument(
        cat("a chunk's size line and the trailers may take at most ", human_bytes(kHttpHeaderBytesMax)));
  }
  return used;
}

HttpRequest HttpRequestParser::take() {
  beast_->restart();
  stage_ = Stage::kHeader;
  header_bytes_ = 0;
  return std::exchange(request_, {});
}

void write_http_response(const HttpResponse& response, const HttpFraming& framing, std::string& out) {
  const auto view = [](std::string_view text) { return boost::beast::string_view(text.data(), text.size()); };
  http::response<http::empty_body> message;
  message.result(response.status);
  // In a 304, these two would describe the value that the client has kept.
  if (response.status != kHttpNotModified) {
    message.insert(http::field::content_type, view(response.content_type));
    message.insert(http::field::content_length, std::to_string(response.body.size()));
  }
  message.insert(http::field::cache_control, "no-store");
  message.insert("X-Content-Type-Options", "nosniff");
  if (framing.boot != 0) message.insert("Ringkv-Boot", hex(framing.boot));
  if (!framing.keep_alive || framing.is_http_1_0)
    message.insert(http::field::connection, framing.keep_alive ? "keep-alive" : "close");
  for (const HttpHeader& header : response.headers) message.insert(header.name, header.value);
  append_header_block(message, out);
  if (framing.with_body) out += response.body;
}

void write_http_continue(std::string& out) {
  http::response<http::empty_body> message;
  message.result(http::status::continue_);
  append_header_block(message, out);
}

}  // namespace ringkv
