// One connection to the HTTP port. It reads a request, hands it to its route, writes the response, and only
// then reads the next one. Pipelined requests therefore run in order.
//
// All calls happen on the loop thread. The caller must hold a shared_ptr to the connection during each call.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "ports/http/browser_guard.h"
#include "ports/http/http_routes.h"
#include "ports/login_watch.h"
#include "ports/progress_watch.h"
#include "ports/request_door.h"
#include "wire/http/http_codec.h"

namespace ringkv {

class HttpConnection : public std::enable_shared_from_this<HttpConnection> {
 public:
  static constexpr std::chrono::seconds kHeaderWithin{10};
  static constexpr std::chrono::seconds kIdleMaxDefault{60};

  // The state that all connections of the port share.
  struct Shared {
    DoorSurroundings node;
    BrowserGuard guard;
    HttpRoutes routes;
    std::function<void(ConnectionId)> on_ended;
    uint64_t refused_requests = 0;  // refusals that closed their connection
    // A waiting request occupies its connection. The number of waits is limited, so that other clients can
    // still connect.
    size_t waits_max = 0;
    size_t waits = 0;
    Duration idle_max{};
  };

  HttpConnection(Shared& shared, ConnectionId id, Remote remote);

  size_t on_bytes(std::string_view available);
  void check_time(const DoorTick& tick);
  void check_login(Time now);

  // Closes the connection. The transport still sends its output for a few seconds.
  void end();
  // The client has closed the connection. A request that may write is still answered.
  void on_hung_up();
  HangUpWatch& hang_up_watch() { return hang_up_; }

 private:
  enum class State : uint8_t {
    kIdle,
    kHeader,
    kBody,
    kAnswering,
    kDraining,  // The last response is being sent.
    kEnded,
  };

  size_t serve(std::string_view available);
  size_t read(std::string_view available);
  void on_header();
  void judge(const HttpRequest& request);
  void on_body_grown();
  void end_slow_upload();
  void dispatch(size_t bytes_behind);
  Status begin_wait();
  size_t hold_input(size_t bytes);
  bool reserve(size_t bytes);
  void respond(const HttpResponse& response);
  void refuse_and_close(const HttpResponse& refusal);
  void refuse_for_now(const HttpResponse& refusal);
  void enter(State state, Duration patience);
  void release();

  Shared& shared_;
  const ConnectionId id_;
  const Remote remote_;
  std::optional<Caller> caller_;  // the caller of the latest admitted request
  LoginWatch login_;
  HangUpWatch hang_up_;
  HttpRequestParser parser_;
  State state_ = State::kIdle;
  Time deadline_;
  HttpFraming framing_;
  bool is_read_ = false;                           // the current request is a GET or a HEAD
  bool is_waiting_ = false;                        // the current request waits for a change
  std::variant<HttpMatch, HttpResponse> verdict_;  // the route or the refusal for the current request
  const HttpRoute* route_ = nullptr;  // of the current request, from its admission to its response
  std::string target_;                // of that request
  bool was_submitted_ = false;        // That request has reached the node.
  size_t reserved_bytes_ = 0;         // reserved in the DoorBudget
  size_t answered_body_bytes_ = 0;
  size_t held_bytes_ = 0;    // pipelined requests that wait in the transport
  size_t served_bytes_ = 0;  // input that was processed but not yet reported to the transport
  // Input was dropped because it did not fit in the budget, or the client has hung up. The connection closes
  // after the current response.
  bool drops_input_ = false;
  size_t counted_body_bytes_ = 0;  // body bytes of the current request that `progress_` has counted
  ProgressWatch progress_;
  TimeSlice slice_{shared_.node.turns};
};

}  // namespace ringkv
