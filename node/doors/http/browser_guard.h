// Any web page can make a browser call this port, which may have no login. These checks keep such a page from
// reading or changing anything. They also apply to clients that are not browsers, which pass them unawares.
#pragma once

#include <string>
#include <vector>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

class BrowserGuard {
 public:
  // INVALID_ARGUMENT unless each is a host name without a scheme or a port.
  static Status check_host_names(const std::vector<std::string>& hosts);

  explicit BrowserGuard(const std::vector<std::string>& hosts);

  // Against DNS rebinding, where a page's own name is made to point at this node.
  Status check_host(const HttpRequest& request) const;

  // Against forged requests from the pages of another origin.
  static Status check_origin(const HttpRequest& request, bool encrypted = false);

 private:
  std::vector<std::string> hosts_ = {"localhost"};
};

}  // namespace ringkv
