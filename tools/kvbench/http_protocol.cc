#include "tools/kvbench/http_protocol.h"

#include <charconv>
#include <optional>

namespace ringkv::tools {
namespace {

// Every node answers to this name, whatever its address is.
constexpr std::string_view kVersionAndHost = " HTTP/1.1\r\nHost: localhost\r\n";
constexpr std::string_view kStatusLineStart = "HTTP/1.1 ";
constexpr std::string_view kHeaderEnd = "\r\n\r\n";

void add_parameter(std::string& query, const std::string& parameter) {
  query += (query.empty() ? "?" : "&") + parameter;
}

std::optional<size_t> number_after(std::string_view label, std::string_view header) {
  const size_t at = header.find(label);
  size_t number = 0;
  if (at == std::string_view::npos ||
      std::from_chars(header.data() + at + label.size(), header.data() + header.size(), number).ec !=
          std::errc())
    return std::nullopt;
  return number;
}

}  // namespace

HttpProtocol::HttpProtocol(const BenchSettings& settings) {
  if (settings.scope) {
    for (std::string* query : {&after_get_key_, &after_put_key_})
      add_parameter(*query, *settings.scope == Scope::kLocal ? "scope=local" : "scope=global");
  }
  if (settings.r != 0) add_parameter(after_get_key_, "r=" + std::to_string(settings.r));
  after_get_key_.append(kVersionAndHost).append("\r\n");

  if (settings.w != 0) add_parameter(after_put_key_, "w=" + std::to_string(settings.w));
  if (settings.durability) {
    add_parameter(after_put_key_,
                  *settings.durability == Durability::kSynced ? "durability=synced" : "durability=buffered");
  }
  after_put_key_.append(kVersionAndHost).append("Content-Length: ");
}

void HttpProtocol::put(uint32_t slot, std::string_view key, std::string_view value, std::string& out) {
  slots_.push_back(slot);
  out.append("PUT /v1/kv/").append(key).append(after_put_key_).append(std::to_string(value.size()));
  out.append(kHeaderEnd).append(value);
}

void HttpProtocol::get(uint32_t slot, std::string_view key, std::string& out) {
  slots_.push_back(slot);
  out.append("GET /v1/kv/").append(key).append(after_get_key_);
}

bool HttpProtocol::receive(std::string& in, std::vector<Ended>& ended) {
  size_t at = 0;
  for (size_t end = in.find(kHeaderEnd); end != std::string::npos; end = in.find(kHeaderEnd, at)) {
    const std::string_view header = std::string_view(in).substr(at, end - at);
    const std::optional<size_t> status = number_after(kStatusLineStart, header);
    const std::optional<size_t> body_bytes = number_after("\r\nContent-Length: ", header);
    if (!status || !body_bytes || slots_.empty()) return false;
    end += kHeaderEnd.size();
    if (*body_bytes > in.size() - end) break;
    const std::string_view body = std::string_view(in).substr(end, *body_bytes);
    // The native client also counts a get that finds siblings as a success.
    const bool ok = *status == 200 || *status == 404 || (*status == 409 && body.contains("\"SIBLINGS\""));
    ended.push_back({.slot = slots_.front(), .ok = ok, .found = *status != 404});
    if (!ok)
      ended.back().error = {*status == 504 ? StatusCode::kUnknownOutcome : StatusCode::kUnavailable,
                            "HTTP " + std::to_string(*status) + " " + std::string(body)};
    slots_.pop_front();
    at = end + *body_bytes;
  }
  in.erase(0, at);
  return true;
}

}  // namespace ringkv::tools
