#include "node/doors/http/http_errors.h"

#include "client/api/json/json_document.h"
#include "node/doors/http/preconditions.h"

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

HttpResponse response_with_error(unsigned http_status, const Json& error) {
  HttpResponse response{.status = http_status, .body = one_line({{"error", error}})};
  if (http_status == 429 || http_status == 503) response.headers.push_back({"Retry-After", "1"});
  return response;
}

}  // namespace

HttpResponse error_response(const Status& status) {
  const bool is_unknown = status.code() == StatusCode::kUnknownOutcome;
  Json error = {{"code", name_of(status.code())},
                {"message", status.message()},
                {"outcome", is_unknown ? "unknown" : "failed"}};
  if (!status.operation_id().empty()) error["operation_id"] = status.operation_id();
  if (status.reason() == StatusReason::kBucketExists) error["reason"] = "BUCKET_EXISTS";
  if (status.reason() == StatusReason::kBucketFull) error["reason"] = "BUCKET_FULL";
  const bool has_revision = status.code() == StatusCode::kConditionFailed;
  if (has_revision) error["revision"] = status.revision();
  HttpResponse response = response_with_error(http_status_of(status.code()), error);
  if (has_revision) response.headers.push_back(entity_tag_header(status.revision()));
  return response;
}

HttpResponse error_response(unsigned http_status, std::string_view code, std::string_view message) {
  return response_with_error(http_status, {{"code", code}, {"message", message}, {"outcome", "failed"}});
}

}  // namespace ringkv
