// Helpers for the administration routes. Each submits a request to this node, and turns a failure into the
// HTTP response.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>

#include "base/requests/client_message.h"
#include "client/api/calls/reply_result.h"
#include "ports/http/http_call.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

inline constexpr size_t kAdminBodyBytesMax = size_t{64} << 10;

// Calls `done` with the report, or responds with the error.
template <class Report>
void ask_node(const HttpCallPtr& call, ClientRequest&& request, std::function<void(const Report&)> done) {
  call->submit(std::move(request), [call, done = std::move(done)](ClientReply reply) {
    const Result<Report> report = result_from<Report>(std::move(reply));
    if (!report.ok()) return call->respond(key_error_response(report.status()));
    done(*report);
  });
}

// Calls `done` once the change is made, or responds with the error. `done` must not respond with an error,
// because the client would conclude that nothing has changed.
inline void make_change(const HttpCallPtr& call, ClientRequest::Body change, std::function<void()> done) {
  const Duration timeout = call->timeout();
  if (call->failed(call->parameters.status())) return;
  call->submit({std::move(change), timeout}, [call, done = std::move(done)](const ClientReply& reply) {
    if (!call->failed(reply.status)) done();
  });
}

}  // namespace ringkv
