// Host names and IP addresses as certificates hold them.
#pragma once

#include <string>
#include <string_view>

namespace ringkv {

// Returns the host in lower case, without brackets, an IPv6 zone or a final dot.
std::string certificate_host(std::string_view host);

bool is_ip_address(const std::string& host);
// True for 0.0.0.0 and ::, which stand for every address of a machine.
bool is_any_address(const std::string& host);
// True for at most 253 bytes in labels of 1 to 63 lower-case letters, digits, hyphens and underscores.
bool is_dns_name(std::string_view name);
// True for an IP address, a DNS name, and "*." before a DNS name.
bool fits_certificate(const std::string& host);

}  // namespace ringkv
