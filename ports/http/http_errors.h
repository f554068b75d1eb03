// Errors as HTTP responses. Each has the body {"error": {"code", "message", "outcome", "operation_id"?}}.
#pragma once

#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "wire/http/http_message.h"

namespace ringkv {

// The HTTP status follows from the code. NOT_FOUND becomes 404. CONDITION_FAILED becomes 412, with the key's
// revision as the error's field "revision". The revision is also sent as the ETag, except for an atomic
// write.
HttpResponse error_response(const Status& status);

// Use this overload for an error that has no Status code, or that needs a different HTTP status than its code
// implies. The response says that nothing was written.
HttpResponse error_response(unsigned http_status, std::string_view code, std::string_view message);

}  // namespace ringkv
