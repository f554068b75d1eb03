#include "ports/http/http_errors.h"

#include <utility>

#include "client/api/json/json_document.h"
#include "ports/http/preconditions.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

unsigned http_status_of(StatusCode code) {
  switch (code) {
    case StatusCode::kOk:
      return 200;
    case StatusCode::kInvalidArgument:
      return 400;
    case StatusCode::kForbidden:
      return 403;
    case StatusCode::kNotFound:
      return 404;
    case StatusCode::kTooManySiblings:
    case StatusCode::kStaleEpoch:
      return 409;
    case StatusCode::kConditionFailed:
      return 412;
    case StatusCode::kTooLarge:
      return 413;
    case StatusCode::kOverloaded:
      return 429;
    case StatusCode::kCorruption:
      return 500;
    case StatusCode::kUnavailable:
      return 503;
    case StatusCode::kUnknownOutcome:
      return 504;
    case StatusCode::kOutOfSpace:
      return 507;
  }
  return 500;
}

// The reasons that a caller can act on, beyond those that error_json names itself.
const char* further_reason_name(StatusReason reason) {
  if (reason == StatusReason::kNoSuchBucket) return "NO_SUCH_BUCKET";
  if (reason == StatusReason::kNodeStopping || reason == StatusReason::kNodeLeft) return "NODE_STOPPING";
  if (reason == StatusReason::kAtomicTooLarge) return "ATOMIC_TOO_LARGE";
  return nullptr;
}

std::string http_error_json(const Status& status) {
  const char* reason = further_reason_name(status.reason());
  if (reason == nullptr) return error_json(status);
  Json body = Json::parse(error_json(status));
  body["error"]["reason"] = reason;
  return one_line(body);
}

HttpResponse response_with_error(unsigned http_status, std::string body) {
  HttpResponse response{.status = http_status, .body = std::move(body)};
  if (http_status == 429 || http_status == 503) response.headers.push_back({"Retry-After", "1"});
  return response;
}

}  // namespace

HttpResponse error_response(const Status& status) {
  HttpResponse response = response_with_error(http_status_of(status.code()), http_error_json(status));
  if (status.code() == StatusCode::kConditionFailed && !status.index())
    response.headers.push_back(entity_tag_header(status.revision()));
  return response;
}

HttpResponse error_response(unsigned http_status, std::string_view code, std::string_view message) {
  const Json error = {{"code", code}, {"message", message}, {"outcome", "failed"}};
  return response_with_error(http_status, one_line({{"error", error}}));
}

}  // namespace ringkv
