#include "ports/http/refused_requests.h"

#include <string>

#include "base/text.h"
#include "client/api/json/json_document.h"
#include "ports/slow/request_note.h"

namespace ringkv {
namespace {

StatusCode code_of_refusal(unsigned http_status) {
  if (http_status == 413) return StatusCode::kTooLarge;
  if (http_status == 429) return StatusCode::kOverloaded;
  if (http_status == 504) return StatusCode::kUnknownOutcome;
  return http_status == 408 || http_status == 503 ? StatusCode::kUnavailable : StatusCode::kInvalidArgument;
}

// Such as "put", "scan" or "batch".
std::string operation_of(const HttpRoute& route) {
  const std::string_view path = route.path.substr(std::string_view("/v1/").size());
  const std::string_view name = path.substr(0, path.find('/'));
  if (name == "kv" || name == "buckets") return lower_case(route.method);
  return name == "keys" ? "scan" : std::string(name);
}

}  // namespace

void log_if_refused(SlowLog& log, const Caller& caller, const HttpRoute& route, std::string_view target,
                    const HttpResponse& response) {
  if (response.status < 400 || (route.role != Role::kRead && route.role != Role::kWrite)) return;
  const Json body = Json::parse(response.body, nullptr, /*allow_exceptions=*/false);
  const Status status(code_of_refusal(response.status),
                      body.is_object() ? body.value(Json::json_pointer("/error/message"), "") : "");
  const HttpSubject subject = subject_of(route, target);
  const std::string operation = operation_of(route);
  RequestNote note;
  note.set(caller, operation, subject.bucket, subject.key);
  log.add(note.finished_with(status));
}

}  // namespace ringkv
