#include "runtime/tls/tls_names.h"

#include <arpa/inet.h>

#include "base/text.h"

namespace ringkv {

std::string certificate_host(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.contains(':')) host = host.substr(0, host.find('%'));
  if (host.ends_with('.')) host.remove_suffix(1);
  return lower_case(host);
}

bool is_ip_address(const std::string& host) {
  in6_addr address{};
  return ::inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

bool is_any_address(const std::string& host) {
  return is_ip_address(host) && host.find_first_not_of("0.:") == std::string::npos;
}

bool is_dns_name(std::string_view name) {
  if (name.size() > 253) return false;
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != std::string_view::npos)
    return false;
  for (;;) {
    const std::string_view label = name.substr(0, name.find('.'));
    if (label.empty() || label.size() > 63) return false;
    if (label.size() == name.size()) return true;
    name.remove_prefix(label.size() + 1);
  }
}

bool fits_certificate(const std::string& host) {
  return is_ip_address(host) || is_dns_name(std::string_view(host).substr(host.starts_with("*.") ? 2 : 0));
}

}  // namespace ringkv
