#include "ports/native/client_door.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/environment/listeners.h"
#include "base/requests/reply_size.h"
#include "base/text.h"
#include "wire/foreign_traffic.h"

namespace ringkv {
namespace {

constexpr Duration kGreetWithin = std::chrono::seconds(10);
// Sooner than a client wonders (ClientLink::kAskAfter).
constexpr Duration kTellStillReadingEvery = std::chrono::milliseconds(100);

}  // namespace

ClientDoor::ClientDoor(const DoorSurroundings& node, WelcomeOf welcome)
    : transport_(node.transport),
      clock_(node.clock),
      log_(node.log),
      welcome_(std::move(welcome)),
      service_(node.service),
      budget_(node.budget),
      gatekeeper_(node.gatekeeper),
      turns_(node.turns) {}

void ClientDoor::answer(const Requester& requester, const ClientReply& reply) {
  const auto connection = connections_.find(requester.connection);
  if (connection == connections_.end()) return;  // ended meanwhile
  --connection->second.unanswered;
  const bool is_last = connection->second.is_closed && connection->second.unanswered == 0;
  write_answer(requester.connection, connection->second, requester.request, reply);
  if (is_last) end(requester.connection);
}

HangUpWatch* ClientDoor::hang_up_watch(ConnectionId connection) {
  const auto found = connections_.find(connection);
  return found == connections_.end() ? nullptr : &found->second.hang_up;
}

void ClientDoor::write_answer(ConnectionId id, Connection& connection, uint64_t request,
                              const ClientReply& reply) {
  if (!budget_.has_room_for_answer(value_bytes_of(reply)))
    return write_answer(id, connection, request,
                        {.status = budget_.no_room_for_answer(), .epoch = reply.epoch, .boot = reply.boot});
  std::string& output = transport_.output(id);
  const size_t bytes_before = output.size();
  codec_.encode(reply, request, output);
  connection.upload.progress.on_written(output.size() - bytes_before);
  budget_.on_answered(id);
}

void ClientDoor::announce_stop(const Status& why) {
  announced_stop_ = why;
  for (const auto& [id, connection] : connections_) {
    if (connection.welcomed) codec_.encode_refusal(why, transport_.output(id));
  }
}

bool ClientDoor::has_local_clients() const {
  return std::any_of(connections_.begin(), connections_.end(),
                     [](const auto& one) { return one.second.proved.is_local; });
}

void ClientDoor::close_all() {
  while (!connections_.empty()) end(connections_.begin()->first);
}

void ClientDoor::add_to(Metrics& metrics) const {
  metrics.gauge("clients.connections", statistics_.connections_now, "Open client connections.");
  metrics.counter("clients.connections_total", statistics_.connections_total, "Client connections accepted.");
  metrics.counter("clients.refused_frames", statistics_.refused_frames,
                  "Frames from clients that were refused.");
  metrics.counter("clients.dropped_slow_readers", statistics_.dropped_slow_readers,
                  "Clients disconnected for not reading their answers.");
  metrics.counter("clients.dropped_slow_uploads", statistics_.dropped_slow_uploads,
                  "Clients disconnected for sending a request too slowly.");
  metrics.gauge("clients.upload_bytes", budget_.upload_bytes(),
                "Bytes that have arrived of unfinished large requests.");
}

void ClientDoor::on_accepted(ConnectionId connection, ListenerId, const Remote& from) {
  connections_.emplace(connection, Connection{.caller = {.from = from.address},
                                              .proved = from.identity,
                                              .greet_by = clock_.now() + kGreetWithin,
                                              .login = {gatekeeper_, clock_},
                                              .hang_up = {transport_, clock_, connection},
                                              .slice = TimeSlice(turns_)});
  budget_.add(connection, cat("client ", from.address), [this, connection] {
    ++statistics_.dropped_slow_readers;
    end(connection);
  });
  ++statistics_.connections_now;
  ++statistics_.connections_total;
}

size_t ClientDoor::on_bytes(ConnectionId id, std::string_view available) {
  size_t used = 0;
  while (true) {
    const auto at = connections_.find(id);  // anew each time: an answer may have ended it
    if (at == connections_.end()) return available.size();
    if (transport_.unsent_bytes(id) > kUnsentBytesMax) return used;
    Connection& connection = at->second;
    if (connection.upload.refused) used += drop_refused(id, connection, available.size() - used);
    if (used == available.size() || connection.slice.must_yield_input(transport_, id)) return used;
    const size_t frame_bytes_max = connection.welcomed ? kFrameBytesMax : kUnauthenticatedFrameBytesMax;
    const Result<std::optional<Frame>> frame = read_frame(available.substr(used), frame_bytes_max);
    if (!frame.ok()) {
      if (!connection.welcomed) answer_stray_http(available, "client", transport_.output(id));
      refuse(id, connection, Status(frame.status().code(), cat("it sent ", frame.status().message())));
      return available.size();
    }
    if (!frame->has_value()) return used + await_rest(id, connection, available.substr(used));
    end_upload(connection.upload);
    used += (*frame)->bytes;
    if (!on_frame(id, connection, **frame, available.size() - used)) return available.size();
  }
}

size_t ClientDoor::await_rest(ConnectionId id, Connection& connection, std::string_view begun) {
  if (begun.size() < kFrameHeaderBytes) return 0;
  const Frame frame = read_frame_header(begun);
  if (frame.bytes <= DoorBudget::kSmallBytesMax) return 0;
  Upload& upload = connection.upload;
  if (upload.bytes == 0) {
    const Time now = clock_.now();
    upload = {.bytes = frame.bytes, .request = frame.request, .told_at = now};
    upload.progress.count_read(transport_.unsent_bytes(id));
    upload.progress.begin_window(now);
  }
  const size_t held = upload.arrived;
  on_upload_grown(id, upload, begun.size());
  if (budget_.reserve_upload(upload.arrived - held)) return 0;

  const Status why = overloaded(cat("a request of ", human_bytes(frame.bytes), " is refused while ",
                                    human_bytes(budget_.upload_bytes()),
                                    " of partly received requests are buffered: try again"));
  budget_.release_upload(held);
  upload.refused = true;
  write_answer(id, connection, frame.request, {.status = why});
  return begun.size();
}

size_t ClientDoor::drop_refused(ConnectionId id, Connection& connection, size_t available_bytes) {
  Upload& upload = connection.upload;
  const size_t dropped = std::min(available_bytes, upload.bytes - upload.arrived);
  on_upload_grown(id, upload, upload.arrived + dropped);
  if (upload.arrived == upload.bytes) end_upload(upload);
  return dropped;
}

// The client's question whether this node lives is stuck behind the upload.
void ClientDoor::on_upload_grown(ConnectionId id, Upload& upload, size_t arrived) {
  if (arrived <= upload.arrived) return;
  upload.progress.on_received(arrived - std::exchange(upload.arrived, arrived));
  const Time now = clock_.now();
  if (now < upload.told_at + kTellStillReadingEvery) return;
  upload.told_at = now;
  FrameWriter(transport_.output(id), FrameType::kStillReading, 0, 0).finish();
}

void ClientDoor::end_upload(Upload& upload) {
  if (!upload.refused) budget_.release_upload(upload.arrived);
  upload = {};
}

bool ClientDoor::on_hello(ConnectionId id, Connection& connection, const Frame& frame) {
  const Result<Hello> hello = codec_.decode_hello(frame);
  Status refused = hello.status();
  if (hello.ok() && hello->protocol != kProtocolVersion) {
    refused = invalid_argument(cat("the client uses protocol ", hello->protocol,
                                   ", but this node supports only protocol ", kProtocolVersion,
                                   ": use a client of the same release"));
  }
  // Release 0.8.0 is the oldest client, and the first that names its release.
  if (refused.ok() && hello->release.empty())
    refused = invalid_argument("the client runs a release before 0.8.0: upgrade it");
  if (refused.ok() && connection.proved.is_local) refused = announced_stop_;
  const Result<Welcome> welcome = refused.ok() ? welcome_() : Result<Welcome>(refused);
  if (!welcome.ok()) return refuse(id, connection, welcome.status()), false;
  Result<Caller> caller =
      gatekeeper_.log_in({connection.caller.from, connection.proved}, kClientListener.id, hello->token);
  if (!caller.ok()) return refuse(id, connection, caller.status()), false;
  connection.caller = *std::move(caller);

  // What a client sent on a connection that it has given up must not come behind what it repeats on this one.
  if (hello->client != 0) {
    const ClientKey key{connection.caller.principal.token, hello->client};
    const auto older = by_client_.find(key);
    if (older != by_client_.end()) {
      log_.info("node",
                cat("a client reconnected from ", connection.caller.from, "; closing its older connection"));
      end(older->second);
    }
    by_client_[key] = id;
    connection.client = hello->client;
  }
  connection.welcomed = true;
  codec_.encode(*welcome, 0, transport_.output(id));
  return true;
}

void ClientDoor::check_logins(Time now) {
  std::vector<ConnectionId> ended;
  for (auto& [id, connection] : connections_) {
    if (!connection.welcomed || connection.login.holds(connection.caller, connection.proved)) continue;
    ended.push_back(id);
  }
  for (const ConnectionId id : ended) {
    if (!owns(id)) continue;  // An answer may end a connection that doesn't read.
    const Status why = connections_.at(id).login.why_ended();
    service_.end_waits_of(id, why);
    const auto found = connections_.find(id);
    if (found != connections_.end() && found->second.login.must_close(now, found->second.unanswered > 0))
      refuse(id, found->second, why);
  }
}

void ClientDoor::end(ConnectionId id) {
  transport_.close(id);
  forget(id);
}

bool ClientDoor::on_frame(ConnectionId id, Connection& connection, const Frame& frame, size_t bytes_behind) {
  if (!connection.welcomed) return on_hello(id, connection, frame);
  // Nothing is wrong with the stream, so the client keeps its connection and its other requests.
  if (frame.type == FrameType::kClientRequest && frame.message.size() > kRequestMessageBytesMax) {
    ++statistics_.refused_frames;
    const Status why =
        too_large(cat("a request of ", frame.message.size(), " bytes without its value; at most ",
                      kRequestMessageBytesMax, " are allowed"));
    log_.warning("node", cat("client ", connection.caller.from, " sent ", why.message()));
    write_answer(id, connection, frame.request, {.status = why});
    return owns(id);
  }
  Result<ClientRequest> request = codec_.decode_client_request(frame);
  if (!request.ok()) return refuse(id, connection, request.status()), false;
  if (!connection.login.holds(connection.caller, connection.proved)) {
    write_answer(id, connection, frame.request, {.status = connection.login.why_ended()});
    return owns(id);
  }
  if (std::holds_alternative<ClientPut>(request->body)) {
    request->arrived_at = transport_.arrival_of(id, bytes_behind, clock_.now());
    connection.has_written = true;
    connection.hang_up.on_write(*request->arrived_at);
  }
  request->wait_name = {id, frame.request};
  ++connection.unanswered;
  service_.submit_numbered(connection.caller, std::move(*request),
                           {.connection = id, .request = frame.request, .door = kClientListener.id});
  return true;
}

void ClientDoor::refuse(ConnectionId id, const Connection& connection, const Status& why) {
  ++statistics_.refused_frames;
  // It is already known that this node doesn't serve now, and a refused login is in the audit log.
  const bool is_known = why.code() == StatusCode::kUnavailable || why.code() == StatusCode::kOutOfSpace ||
                        why.code() == StatusCode::kForbidden;
  const std::string said = cat("client ", connection.caller.from, " was disconnected: ", why.message());
  if (is_known) {
    log_.debug("node", said);
  } else {
    log_.warning("node", said);
  }
  codec_.encode_refusal(why, transport_.output(id));
  end(id);
}

void ClientDoor::on_closed(ConnectionId id, const Status&) {
  const auto found = connections_.find(id);
  if (found == connections_.end()) return;
  Connection& connection = found->second;
  if (!connection.has_written || connection.unanswered == 0) return forget(id);
  transport_.keep_output(id);
  connection.is_closed = true;
  connection.hang_up.on_closed();
  end_upload(connection.upload);
  const Caller caller = connection.caller;  // The last answer ends the connection.
  end_reads(id, caller);
}

void ClientDoor::forget(ConnectionId id) {
  const auto connection = connections_.find(id);
  if (connection == connections_.end()) return;
  const auto known = by_client_.find({connection->second.caller.principal.token, connection->second.client});
  if (known != by_client_.end() && known->second == id) by_client_.erase(known);
  budget_.remove(id);
  end_upload(connection->second.upload);
  const Caller caller = connection->second.caller;
  connections_.erase(connection);
  --statistics_.connections_now;
  end_reads(id, caller);
}

void ClientDoor::end_reads(ConnectionId id, const Caller& caller) {
  service_.drop_reads_of(caller, id);
  service_.end_waits_of(id, unavailable("the client's connection was closed"));
}

bool ClientDoor::is_too_slow(ConnectionId id, Upload& upload, const DoorTick& tick) {
  upload.progress.count_read(transport_.unsent_bytes(id));
  return upload.progress.is_too_slow(tick);
}

void ClientDoor::end_slow_upload(ConnectionId id) {
  const Connection& connection = connections_.at(id);
  const Upload& upload = connection.upload;
  ++statistics_.dropped_slow_uploads;
  const std::string why = cat("a request of ", human_bytes(upload.bytes),
                              " arrived too slowly: ", human_bytes(upload.progress.window_bytes()), " in ",
                              ProgressWatch::kUploadWindow.count(), " s, and the minimum is ",
                              human_bytes(ProgressWatch::kBytesPerSecondMin), " a second");
  log_.warning("node", cat("client ", connection.caller.from, " was disconnected: ", why));
  if (!upload.refused)
    codec_.encode(ClientReply{.status = unavailable(why)}, upload.request, transport_.output(id));
  end(id);
}

void ClientDoor::on_tick(const DoorTick& tick) {
  std::vector<ConnectionId> silent;
  std::vector<ConnectionId> slow;
  for (auto& [id, connection] : connections_) {
    if (!connection.welcomed && tick.now >= connection.greet_by) {
      silent.push_back(id);
    } else if (connection.upload.bytes != 0 && is_too_slow(id, connection.upload, tick)) {
      slow.push_back(id);
    }
  }
  for (const ConnectionId id : silent) end(id);
  for (const ConnectionId id : slow) end_slow_upload(id);
}

}  // namespace ringkv
