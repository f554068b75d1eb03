// Any web page can make a browser call the HTTP port, which may have no login. These checks keep such a page
// from reading or changing anything. They also apply to other clients, which normally pass them without any
// extra header.
#pragma once

#include <string>
#include <vector>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

class BrowserGuard {
 public:
  // Returns INVALID_ARGUMENT unless each element is a host name without a scheme or a port.
  static Status check_host_names(const std::vector<std::string>& hosts);

  explicit BrowserGuard(const std::vector<std::string>& hosts);

  // Checks the Host header. This prevents DNS rebinding, in which a page's own host name is made to point at
  // this node.
  Status check_host(const HttpRequest& request) const;

  // Refuses requests that a page of another origin has caused (cross-site request forgery).
  static Status check_origin(const HttpRequest& request, bool encrypted = false);

 private:
  std::vector<std::string> hosts_ = {"localhost"};
};

}  // namespace ringkv
