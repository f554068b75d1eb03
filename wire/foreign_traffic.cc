#include "wire/foreign_traffic.h"

#include "base/text.h"

namespace ringkv {

std::string_view foreign_protocol_of(std::string_view bytes) {
  for (const char* start : {"GET ", "PUT ", "POST", "HEAD", "DELE", "OPTI", "PATC", "PRI "}) {
    if (bytes.starts_with(start)) return "HTTP";
  }
  const bool is_redis_array = bytes.size() > 1 && bytes[0] == '*' && bytes[1] >= '1' && bytes[1] <= '9';
  if (is_redis_array || bytes.starts_with("PING")) return "Redis";
  if (bytes.starts_with("\x16\x03")) return "TLS";
  if (bytes.starts_with("SSH-")) return "SSH";
  return {};
}

void answer_stray_http(std::string_view bytes, std::string_view port, std::string& out) {
  if (foreign_protocol_of(bytes) != "HTTP") return;
  const std::string body =
      cat(R"({"error":{"code":"INVALID_ARGUMENT","message":"this is a )", port,
          R"( port; HTTP needs the port of kvnode --http, default 7403","outcome":"failed"}})", "\n");
  out += cat("HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nConnection: close\r\n",
             "Content-Length: ", body.size(), "\r\n\r\n", body);
}

}  // namespace ringkv
