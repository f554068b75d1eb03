#include "ports/http/browser_guard.h"

#include <algorithm>
#include <string_view>

#include "base/text.h"

namespace ringkv {
namespace {

bool consists_of(std::string_view text, std::string_view characters) {
  return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}

std::string comparable_host(std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  return lower_case(host);
}

std::string_view without_port(std::string_view authority) {
  const size_t colon = authority.rfind(':');
  const bool has_port =
      colon != std::string_view::npos && consists_of(authority.substr(colon + 1), "0123456789");
  return has_port ? authority.substr(0, colon) : authority;
}

// A browser never looks up a name of digits and dots in the DNS.
bool is_ip_literal(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']'))
    return consists_of(host.substr(1, host.size() - 2), "0123456789abcdef:.");
  return consists_of(host, "0123456789.");
}

}  // namespace

Status BrowserGuard::check_host_names(const std::vector<std::string>& hosts) {
  constexpr size_t kHostsMax = 100, kNameBytesMax = 253;
  if (hosts.size() > kHostsMax)
    return invalid_argument(cat("--http-host takes at most ", kHostsMax, " names"));
  for (const std::string& host : hosts) {
    if (host.size() > kNameBytesMax ||
        !consists_of(lower_case(host), "abcdefghijklmnopqrstuvwxyz0123456789._-")) {
      return invalid_argument(
          cat("--http-host: ", display_key(host),
              " isn't a host name like kv.example.com, without a scheme, port or wildcard"));
    }
  }
  return {};
}

BrowserGuard::BrowserGuard(const std::vector<std::string>& hosts) {
  for (const std::string& host : hosts) hosts_.push_back(comparable_host(host));
}

Status BrowserGuard::check_host(const HttpRequest& request) const {
  const std::string* authority = request.header("host");
  if (authority == nullptr) return {};  // HTTP/1.0, which no browser speaks
  const std::string host = comparable_host(without_port(*authority));
  if (is_ip_literal(host) || std::ranges::contains(hosts_, host)) return {};
  return forbidden(cat("this node doesn't answer to the host name ", display_key(host),
                       ": use its IP address, or allow the name with --http-host"));
}

Status BrowserGuard::check_origin(const HttpRequest& request, bool encrypted) {
  const std::string* site = request.header("sec-fetch-site");
  if (site != nullptr && *site != "same-origin" && *site != "none")
    return forbidden(
        cat("requests from other web pages are refused, and Sec-Fetch-Site is ", display_key(*site)));
  const std::string* origin = request.header("origin");
  const std::string* authority = request.header("host");
  const char* scheme = encrypted ? "https://" : "http://";
  if (origin != nullptr && (authority == nullptr || lower_case(*origin) != scheme + lower_case(*authority)))
    return forbidden(
        cat("requests from other web pages are refused, and the Origin is ", display_key(*origin)));
  return {};
}

}  // namespace ringkv
