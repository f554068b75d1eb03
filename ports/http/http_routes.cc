#include "ports/http/http_routes.h"

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "ports/http/http_errors.h"

namespace ringkv {
namespace {

// What a path has in place of its route's placeholders.
struct PathParts {
  std::string_view bucket;
  std::string_view tail;
};

// Returns nothing if the route has another path.
std::optional<PathParts> parts_of(const HttpRoute& route, std::string_view path) {
  constexpr std::string_view kBucket = "{bucket}";
  std::string_view pattern = route.path;
  PathParts parts;
  if (const size_t at = pattern.find(kBucket); at != std::string_view::npos) {
    if (!path.starts_with(pattern.substr(0, at))) return std::nullopt;
    parts.bucket = path.substr(at, path.find('/', at) - at);
    if (parts.bucket.empty()) return std::nullopt;
    pattern.remove_prefix(at + kBucket.size());
    path.remove_prefix(at + parts.bucket.size());
  }
  const std::string_view fixed = pattern.substr(0, pattern.find('{'));
  if (fixed.size() == pattern.size() ? path != fixed : !path.starts_with(fixed)) return std::nullopt;
  parts.tail = path.substr(fixed.size());
  return parts;
}

// A page of another origin can send a form without asking first, but not with this type.
bool lacks_json_type(const HttpRequest& request) {
  const std::string* type = request.header("content-type");
  if (type == nullptr) return request.body_bytes != 0;
  return lower_case(without_blanks(std::string_view(*type).substr(0, type->find(';')))) != "application/json";
}

std::variant<HttpMatch, HttpResponse> checked_match(const HttpRoute& route, const HttpRequest& request,
                                                    const PathParts& parts, std::string_view query) {
  if (route.body == HttpRoute::Body::kJson && lacks_json_type(request))
    return error_response(415, name_of(StatusCode::kInvalidArgument),
                          "this route needs Content-Type: application/json");
  // A get would return the compressed bytes without saying so.
  const std::string* encoding = request.header("content-encoding");
  if (route.body != HttpRoute::Body::kNone && encoding != nullptr && lower_case(*encoding) != "identity")
    return error_response(
        415, name_of(StatusCode::kInvalidArgument),
        cat("Content-Encoding ", display_key(*encoding), " isn't supported: send the body without it"));
  if (const Status status = check_body_bytes(route, request.body_bytes.value_or(0)); !status.ok())
    return error_response(status);
  Result<std::string> tail = percent_decoded(parts.tail);
  if (!tail.ok()) return error_response(tail.status());
  Result<Parameters> parameters = Parameters::parse(query, route.parameters);
  if (!parameters.ok()) return error_response(parameters.status());
  if (!parts.bucket.empty()) {
    Result<std::string> bucket = percent_decoded(parts.bucket);
    if (!bucket.ok()) return error_response(bucket.status());
    parameters->add("bucket", *std::move(bucket));
  }
  return HttpMatch{&route, *std::move(tail), *std::move(parameters)};
}

}  // namespace

HttpSubject subject_of(const HttpRoute& route, std::string_view target) {
  const size_t path_bytes = std::min(target.find('?'), target.size());
  const PathParts parts = parts_of(route, target.substr(0, path_bytes)).value_or(PathParts());
  const Result<std::string> tail = percent_decoded(parts.tail);
  HttpSubject subject{std::string(parts.bucket), tail.ok() ? *tail : ""};
  Result<Parameters> parameters =
      Parameters::parse(target.substr(std::min(path_bytes + 1, target.size())), route.parameters);
  if (!parameters.ok()) return subject;
  return {parameters->text("bucket").value_or(subject.bucket),
          parameters->base64("key_b64").value_or(subject.key)};
}

Status check_body_bytes(const HttpRoute& route, uint64_t bytes) {
  if (route.body == HttpRoute::Body::kNone && bytes > 0)
    return invalid_argument(cat(route.method, " ", route.path, " takes no body"));
  if (bytes <= route.body_bytes_max) return {};
  return too_large(cat("the body of ", route.method, " ", route.path, " may have at most ",
                       human_bytes(route.body_bytes_max)));
}

std::string_view request_path(const HttpRequest& request) {
  return std::string_view(request.target).substr(0, request.target.find('?'));
}

std::string_view request_query(const HttpRequest& request) {
  const std::string_view target = request.target;
  return target.substr(std::min(request_path(request).size() + 1, target.size()));
}

const HttpRoute* HttpRoutes::find(const HttpRequest& request) const {
  const std::string_view path = request_path(request);
  const std::string_view method = request.method == "HEAD" ? std::string_view("GET") : request.method;
  for (const HttpRoute& route : routes_) {
    if (route.method == method && parts_of(route, path)) return &route;
  }
  return nullptr;
}

std::variant<HttpMatch, HttpResponse> HttpRoutes::match(const HttpRequest& request,
                                                        const HttpRoute* route) const {
  const std::string_view path = request_path(request);
  if (route == nullptr) return refusal_of_path(request.method, path);
  return checked_match(*route, request, parts_of(*route, path).value_or(PathParts()), request_query(request));
}

HttpResponse HttpRoutes::refusal_of_path(std::string_view method, std::string_view path) const {
  std::string allowed;
  std::string_view matched;
  std::vector<std::string> paths;
  for (const HttpRoute& route : routes_) {
    paths.emplace_back(route.path);
    // A placeholder at the end also matches the paths of a bucket's keys, whose routes come first.
    if (parts_of(route, path) && (allowed.empty() || route.path == matched)) {
      matched = route.path;
      allowed += cat(allowed.empty() ? "" : ", ", route.method, route.method == "GET" ? ", HEAD" : "");
    }
  }
  if (allowed.empty()) {
    constexpr size_t kComparedBytesMax = 64;
    const std::optional<std::string> meant = nearest(path.substr(0, kComparedBytesMax), paths);
    return error_response(
        404, "NO_SUCH_ROUTE",
        cat("there is no route ", display_key(path), meant ? cat("; did you mean ", *meant, "? ") : "; ",
            "/openapi.json lists all routes"));
  }
  HttpResponse response = error_response(
      405, "WRONG_METHOD", cat(display_key(path), " takes ", allowed, ", but not ", display_key(method)));
  response.headers.push_back({"Allow", allowed});
  return response;
}

}  // namespace ringkv
