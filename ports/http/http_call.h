// One HTTP request that a route is answering. Its handler keeps the pointer until it has responded.
//
// All calls happen on the loop thread.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "ports/hang_up_watch.h"
#include "ports/http/http_errors.h"
#include "ports/http/parameters.h"
#include "ports/request_service.h"
#include "wire/http/http_message.h"

namespace ringkv {

struct HttpCall {
  static constexpr std::chrono::milliseconds kTimeoutMax = std::chrono::hours(24);

  // Returns the parameter `timeout`, capped at kTimeoutMax.
  Duration timeout(std::chrono::milliseconds otherwise = kRequestTimeoutDefault) {
    return std::min(parameters.duration("timeout").value_or(otherwise), kTimeoutMax);
  }

  // Submits a request to this node on behalf of the caller. `done` is called exactly once, perhaps from
  // within this call. The timeout of a write counts from the arrival of the HTTP request.
  void submit(ClientRequest asked, RequestService::Done done) const {
    if (std::holds_alternative<ClientPut>(asked.body)) {
      asked.arrived_at = arrived_at;
      asked.wait_name.connection = connection;
      if (hang_up != nullptr) hang_up->on_write(arrived_at);
    }
    if (was_submitted != nullptr) *was_submitted = true;
    service->submit(caller, std::move(asked), std::move(done));
  }

  // Returns the parameter `wait`. The node checks its limit.
  uint64_t wait_ms(std::chrono::milliseconds otherwise) {
    return static_cast<uint64_t>(parameters.duration_or_zero("wait").value_or(otherwise).count());
  }

  // Like submit(), for a request that waits for a change. The wait ends with the connection or the login.
  void submit_wait(ClientRequest asked, RequestService::Done done) const {
    if (Status status = begin_wait(); !status.ok()) return done({.status = std::move(status)});
    asked.wait_name.connection = connection;
    submit(std::move(asked), std::move(done));
  }

  // The handler must call either respond() or fail(), exactly once. Both do nothing if the client has
  // disconnected.
  void respond(const HttpResponse& response) const { on_response(response); }
  void fail(const Status& status) const { respond(error_response(status)); }

  // If `status` is an error, responds with it and returns true.
  bool failed(const Status& status) const {
    if (!status.ok()) fail(status);
    return !status.ok();
  }

  HttpRequest request;
  std::string tail;  // what the path has in place of the route's {placeholder}, percent-decoded
  Parameters parameters;
  Caller caller;
  RequestService* service = nullptr;
  std::function<void(const HttpResponse&)> on_response;
  Time arrived_at = {};
  ConnectionId connection = 0;
  HangUpWatch* hang_up = nullptr;           // `on_response` keeps it alive.
  bool* was_submitted = nullptr;            // likewise
  std::function<Status()> begin_wait = {};  // OVERLOADED if too many connections wait
};

using HttpCallPtr = std::shared_ptr<HttpCall>;

}  // namespace ringkv
