// The table of routes. It decides from the header alone whether a request may proceed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/security/principal.h"
#include "ports/http/http_call.h"
#include "ports/http/parameters.h"
#include "wire/http/http_message.h"

namespace ringkv {

struct HttpRoute {
  enum class Body : uint8_t { kNone, kRaw, kJson };

  std::string_view method;  // A route for GET serves HEAD too.
  // It may end in a {placeholder}, which matches all the rest. A segment {bucket} becomes that parameter.
  std::string_view path;
  Role role = Role::kAdmin;
  std::vector<std::string> parameters = {};  // all query parameters that the route accepts
  Body body = Body::kNone;
  size_t body_bytes_max = size_t{1} << 20;
  std::function<void(const HttpCallPtr&)> handle;
  // A route with Role::kNone is open to everybody, unless this flag is set. With the flag, the route needs a
  // token as other routes do, but no particular role.
  bool takes_any_token = false;
  bool is_probe = false;  // A probe is served even when the node has reached its connection limit.
};

struct HttpMatch {
  const HttpRoute* route = nullptr;
  std::string tail;
  Parameters parameters;
};

class HttpRoutes {
 public:
  void add(HttpRoute route) { routes_.push_back(std::move(route)); }
  const std::deque<HttpRoute>& all() const { return routes_; }

  // Returns nullptr if no route has the request's method and path.
  const HttpRoute* find(const HttpRequest& request) const;
  // Checks the parameters, and what the header says of the body. `route` is the result of find(). Returns
  // the refusal if there is no route or something is wrong.
  std::variant<HttpMatch, HttpResponse> match(const HttpRequest& request, const HttpRoute* route) const;

 private:
  HttpResponse refusal_of_path(std::string_view method, std::string_view path) const;

  std::deque<HttpRoute> routes_;
};

// These return the parts of the request's target before and after the question mark.
std::string_view request_path(const HttpRequest& request);
std::string_view request_query(const HttpRequest& request);

struct HttpSubject {
  std::string bucket;
  std::string key;
};

// Returns as much of the bucket and the key as a target of this route tells, even if it is wrong.
HttpSubject subject_of(const HttpRoute& route, std::string_view target);

// Returns TOO_LARGE or INVALID_ARGUMENT if the route doesn't accept a body of that size.
Status check_body_bytes(const HttpRoute& route, uint64_t bytes);

}  // namespace ringkv
