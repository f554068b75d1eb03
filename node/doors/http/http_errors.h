// Errors as HTTP responses. Each has the body {"error": {"code", "message", "outcome", "operation_id"?}}.
#pragma once

#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

// The HTTP status follows from the code. NOT_FOUND becomes 404. CONDITION_FAILED becomes 412, with the
// key's revision as the error's field "revision". That is also the ETag, except for an atomic write.
HttpResponse error_response(const Status& status);

// For errors that have no Status code, or another HTTP status than their code has. Nothing was written.
HttpResponse error_response(unsigned http_status, std::string_view code, std::string_view message);

}  // namespace ringkv
