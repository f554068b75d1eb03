#include "ports/http/http_connection.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/requests/data_requests.h"
#include "base/text.h"
#include "ports/http/http_errors.h"
#include "ports/http/http_login.h"
#include "ports/http/refused_requests.h"

namespace ringkv {
namespace {

// After so many pipelined requests, other connections get their turn. The transport offers the remaining
// bytes again when the responses have left.
constexpr int kRequestsPerTurnMax = 32;
constexpr size_t kCheaplyMovedBytesMax = size_t{16} << 10;

bool expects_continue(const HttpRequest& request) {
  const std::string* expect = request.header("expect");
  return expect != nullptr && !request.is_http_1_0 && lower_case(*expect) == "100-continue";
}

// A proxy may send the target as http://HOST/PATH, or with https. That host then replaces the Host header.
void move_host_out_of_target(HttpRequest& request) {
  const std::string_view scheme = request.target.starts_with("https://") ? "https://" : "http://";
  if (!request.target.starts_with(scheme)) return;
  const size_t path = std::min(request.target.find('/', scheme.size()), request.target.size());
  request.headers.insert(request.headers.begin(),
                         {"host", request.target.substr(scheme.size(), path - scheme.size())});
  request.target = path == request.target.size() ? "/" : request.target.substr(path);
}

// The budget of the ports is kept for clients with a token, if the cluster requires one.
bool is_kept_out_of_budget(const std::optional<Caller>& caller, const Gatekeeper& gatekeeper) {
  return gatekeeper.mode() == TlsMode::kRequired && (!caller || caller->anonymous);
}

bool is_probe(const HttpRoute* route) { return route != nullptr && route->is_probe; }

HttpResponse too_slow(std::string_view message) {
  return error_response(408, name_of(StatusCode::kUnavailable), message);
}

}  // namespace

HttpConnection::HttpConnection(Shared& shared, ConnectionId id, Remote remote)
    : shared_(shared),
      id_(id),
      remote_(std::move(remote)),
      login_(shared.node.gatekeeper, shared.node.clock),
      hang_up_(shared.node.transport, shared.node.clock, id) {
  // The first request is the login.
  const bool must_log_in = shared.node.gatekeeper.mode() == TlsMode::kRequired;
  enter(State::kIdle, must_log_in || remote_.is_extra ? kHeaderWithin : shared.idle_max);
}

// The transport moves the rest of its input whenever some is used. Doing that for each request of a long
// pipeline would take quadratic time, so used bytes are reported once they are a fair share of the input.
size_t HttpConnection::on_bytes(std::string_view available) {
  held_bytes_ = 0;
  served_bytes_ += serve(available.substr(served_bytes_));
  if (held_bytes_ > kCheaplyMovedBytesMax && served_bytes_ < held_bytes_ / 16) return 0;
  return std::exchange(served_bytes_, 0);
}

size_t HttpConnection::serve(std::string_view available) {
  size_t used = 0;
  for (int requests = 0; used < available.size();) {
    if (state_ == State::kDraining || state_ == State::kEnded || drops_input_) return available.size();
    if (state_ == State::kAnswering) return used + hold_input(available.size() - used);
    if (state_ == State::kIdle) {
      // Some clients send an empty line after a body. It doesn't begin a request.
      used = std::min(available.find_first_not_of("\r\n", used), available.size());
      if (used == available.size()) break;
      const size_t unsent_max = is_kept_out_of_budget(caller_, shared_.node.gatekeeper)
                                    ? DoorBudget::kSmallBytesMax
                                    : kUnsentBytesMax;
      if (++requests > kRequestsPerTurnMax || shared_.node.transport.unsent_bytes(id_) > unsent_max ||
          slice_.must_yield_input(shared_.node.transport, id_))
        return used + hold_input(available.size() - used);
      framing_ = {};
      enter(State::kHeader, kHeaderWithin);
    }
    const size_t taken = read(available.substr(used));
    if (taken == 0 && (state_ == State::kHeader || state_ == State::kBody)) break;
    used += taken;
  }
  if (state_ == State::kIdle || state_ == State::kHeader) reserve(0);
  return used;
}

size_t HttpConnection::read(std::string_view available) {
  const Result<size_t> used = parser_.read(available);
  if (!used.ok()) {
    const Status& why = used.status();
    refuse_and_close(why.code() == StatusCode::kTooLarge
                         ? error_response(431, name_of(why.code()), why.message())
                         : error_response(why));
    return available.size();
  }
  if (parser_.stage() == HttpRequestParser::Stage::kHeader) return *used;
  if (state_ == State::kHeader) {
    on_header();
  } else {
    on_body_grown();
  }
  if (state_ == State::kBody && parser_.stage() == HttpRequestParser::Stage::kDone)
    dispatch(available.size() - *used);
  return *used;
}

void HttpConnection::on_header() {
  HttpRequest& request = parser_.request();
  move_host_out_of_target(request);
  framing_ = {.is_http_1_0 = request.is_http_1_0,
              .keep_alive = request.keep_alive && !remote_.is_extra,
              .with_body = request.method != "HEAD"};
  is_read_ = request.method == "GET" || request.method == "HEAD";
  if (remote_.is_extra && !is_probe(shared_.routes.find(request))) {
    shared_.node.transport.count_as_refused(id_);
    return refuse_for_now(error_response(overloaded(
        "this node has reached its limit of client connections: close idle ones, or ask another node")));
  }
  judge(request);
  const bool waits = parser_.stage() == HttpRequestParser::Stage::kBody && expects_continue(request);
  // The small body of a refused request is read and dropped, so that the connection can stay open.
  const bool is_small = request.body_bytes && *request.body_bytes <= DoorBudget::kSmallBytesMax;
  if (const auto* refusal = std::get_if<HttpResponse>(&verdict_); refusal != nullptr && (waits || !is_small))
    return refuse_and_close(*refusal);
  if (waits) write_http_continue(shared_.node.transport.output(id_));
  state_ = State::kBody;
  counted_body_bytes_ = 0;
  progress_.begin_window(shared_.node.clock.now());
}

void HttpConnection::judge(const HttpRequest& request) {
  const HttpRoute* route = shared_.routes.find(request);
  auto admitted = admit_http_request(shared_.node.gatekeeper, shared_.guard, remote_, request, route);
  if (auto* refusal = std::get_if<HttpRefusal>(&admitted)) {
    if (refusal->ends_connection) framing_.keep_alive = false;
    verdict_ = std::move(refusal->response);
    return;
  }
  caller_ = std::get<Caller>(std::move(admitted));
  login_.reset();
  route_ = route;
  target_ = request.target;
  was_submitted_ = false;
  verdict_ = shared_.routes.match(request, route);
}

void HttpConnection::on_body_grown() {
  const size_t bytes = parser_.request().body.size();
  progress_.on_received(bytes - std::exchange(counted_body_bytes_, bytes));
  if (const auto* match = std::get_if<HttpMatch>(&verdict_)) {
    if (const Status status = check_body_bytes(*match->route, bytes); !status.ok())
      return refuse_and_close(error_response(status));
  }
  if (!reserve(bytes)) {
    refuse_for_now(error_response(overloaded(cat(human_bytes(shared_.node.budget.upload_bytes()),
                                                 " of unfinished requests are buffered: try again"))));
  }
}

void HttpConnection::dispatch(size_t bytes_behind) {
  HttpRequest request = parser_.take();
  state_ = State::kAnswering;
  if (const auto* refusal = std::get_if<HttpResponse>(&verdict_)) return respond(*refusal);
  // The login may have ended while the body arrived.
  if (!login_.holds(*caller_, remote_.identity)) {
    framing_.keep_alive = false;
    return respond(login_refusal(remote_, login_.why_ended()));
  }
  auto& match = std::get<HttpMatch>(verdict_);
  // The body stays in the budget until the response, because a batch holds its values for that long, even
  // if the client hangs up.
  answered_body_bytes_ = request.body.size();
  match.route->handle(std::make_shared<HttpCall>(HttpCall{
      .request = std::move(request),
      .tail = std::move(match.tail),
      .parameters = std::move(match.parameters),
      .caller = *caller_,
      .service = &shared_.node.service,
      .on_response =
          [connection = shared_from_this()](const HttpResponse& response) { connection->respond(response); },
      .arrived_at = shared_.node.transport.arrival_of(id_, bytes_behind, shared_.node.clock.now()),
      .connection = id_,
      .hang_up = &hang_up_,
      .was_submitted = &was_submitted_,
      .begin_wait = [this] { return begin_wait(); }}));  // `on_response` keeps this connection alive.
}

Status HttpConnection::begin_wait() {
  if (shared_.waits >= shared_.waits_max) {
    ++shared_.refused_requests;
    framing_.keep_alive = false;
    return overloaded(cat(shared_.waits,
                          " HTTP requests are waiting, which is half of the connections that "
                          "this node allows: try again later, or at another node"));
  }
  ++shared_.waits;
  is_waiting_ = true;
  return {};
}

// The transport keeps pipelined requests until their turn comes. Returns how many bytes to drop instead.
size_t HttpConnection::hold_input(size_t bytes) {
  if (reserve(answered_body_bytes_ + bytes)) {
    held_bytes_ = bytes;
    return 0;
  }
  reserve(answered_body_bytes_);
  drops_input_ = true;
  if (state_ == State::kIdle) enter(State::kDraining, shared_.idle_max);
  return bytes;
}

// Makes `bytes` the amount that this connection has in the budget. A small amount is always allowed.
bool HttpConnection::reserve(size_t bytes) {
  if (bytes <= DoorBudget::kSmallBytesMax) bytes = 0;
  if (bytes == reserved_bytes_) return true;
  if (bytes > 0 && is_kept_out_of_budget(caller_, shared_.node.gatekeeper)) return false;
  shared_.node.budget.release_upload(std::exchange(reserved_bytes_, 0));
  if (!shared_.node.budget.reserve_upload(bytes)) return false;
  reserved_bytes_ = bytes;
  return true;
}

void HttpConnection::respond(const HttpResponse& response) {
  answered_body_bytes_ = 0;
  reserve(held_bytes_);
  const bool has_waited = std::exchange(is_waiting_, false);
  if (has_waited) --shared_.waits;
  if (state_ == State::kEnded) return;
  if (has_waited && !login_.holds(*caller_, remote_.identity)) {
    framing_.keep_alive = false;
    return respond(login_refusal(remote_, login_.why_ended()));
  }
  DoorSurroundings& node = shared_.node;
  // The node records the requests that have reached it, and the audit log has those without a valid login.
  const HttpRoute* route = std::exchange(route_, nullptr);
  if (route != nullptr && !was_submitted_ && node.slow_log != nullptr && response.status != 401)
    log_if_refused(*node.slow_log, *caller_, *route, target_, response);
  // The response to a write must not be replaced, because it tells the outcome.
  if (is_read_ && framing_.with_body && !node.budget.has_room_for_answer(response.body.size()))
    return respond(error_response(node.budget.no_room_for_answer()));
  if (drops_input_) framing_.keep_alive = false;
  framing_.boot = node.service.latest_boot().value;
  const size_t unsent_before = node.transport.unsent_bytes(id_);
  write_http_response(response, framing_, node.transport.output(id_));
  const size_t unsent = node.transport.unsent_bytes(id_);
  progress_.on_written(unsent - unsent_before);
  enter(framing_.keep_alive ? State::kIdle : State::kDraining, shared_.idle_max);
  // The transport gives a closed connection only a few seconds, which a large response may exceed.
  if (state_ == State::kDraining && unsent <= DoorBudget::kClosingBytesMax) return end();
  node.budget.on_answered(id_);
}

void HttpConnection::refuse_and_close(const HttpResponse& refusal) {
  ++shared_.refused_requests;
  parser_.take();
  framing_.keep_alive = false;
  respond(refusal);
}

// The refusal says that nothing was written. That is not known of a write that repeats an earlier one.
void HttpConnection::refuse_for_now(const HttpResponse& refusal) {
  const std::string* id = parser_.request().header("ringkv-operation-id");
  const std::optional<OperationName> name = id == nullptr ? std::nullopt : operation_name_from(*id);
  if (!name) return refuse_and_close(refusal);
  const Status status = unknown_outcome(
      "it may have been written before, and the node could not receive this repetition: repeat it again");
  HttpResponse response = error_response(status.with_operation_id(to_text(*name)));
  response.headers.push_back({"Ringkv-Operation-Id", to_text(*name)});
  refuse_and_close(response);
}

void HttpConnection::enter(State state, Duration patience) {
  state_ = state;
  deadline_ = shared_.node.clock.now() + patience;
}

void HttpConnection::check_login(Time now) {
  if (!caller_ || login_.holds(*caller_, remote_.identity)) return;
  if (is_waiting_) shared_.node.service.end_waits_of(id_, login_.why_ended());
  if (state_ != State::kEnded && login_.must_close(now, state_ != State::kIdle)) end();
}

void HttpConnection::check_time(const DoorTick& tick) {
  deadline_ += tick.stalled;
  const size_t unsent = shared_.node.transport.unsent_bytes(id_);
  const bool is_reading = progress_.count_read(unsent);
  if (state_ == State::kBody && progress_.is_too_slow(tick)) return end_slow_upload();
  if (state_ == State::kHeader && tick.now >= deadline_)
    return refuse_and_close(too_slow(cat("the headers did not arrive within ", kHeaderWithin.count(), " s")));
  if (state_ != State::kIdle && state_ != State::kDraining) return;
  if (is_reading) deadline_ = tick.now + shared_.idle_max;
  if (tick.now >= deadline_ || (state_ == State::kDraining && unsent <= DoorBudget::kClosingBytesMax)) end();
}

void HttpConnection::end_slow_upload() {
  const std::string why =
      cat("the body arrived at less than ", human_bytes(ProgressWatch::kBytesPerSecondMin), " a second");
  shared_.node.log.warning("node", cat("HTTP client ", remote_.address, " was disconnected: ", why));
  refuse_for_now(too_slow(why));
}

void HttpConnection::end() {
  shared_.node.transport.close(id_);
  release();
}

void HttpConnection::on_hung_up() {
  const bool may_write = state_ == State::kAnswering && !is_read_ && !is_waiting_;
  if (!may_write) return release();
  shared_.node.transport.keep_output(id_);
  hang_up_.on_closed();
  drops_input_ = true;
  held_bytes_ = 0;
  reserve(answered_body_bytes_);
  shared_.node.service.drop_reads_of(*caller_, id_);
}

void HttpConnection::release() {
  state_ = State::kEnded;
  held_bytes_ = 0;
  reserve(answered_body_bytes_);
  if (is_waiting_) shared_.node.service.end_waits_of(id_, unavailable("the connection has ended"));
  if (caller_) shared_.node.service.drop_reads_of(*caller_, id_);
  shared_.on_ended(id_);
}

}  // namespace ringkv
