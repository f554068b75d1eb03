// The port of the native client protocol. Decodes and checks frames, submits their requests, and writes each
// answer to its connection, if that is still there.
//
// Loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <unordered_map>
#include <utility>

#include "base/environment/log.h"
#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/login_watch.h"
#include "ports/progress_watch.h"
#include "ports/request_door.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

class ClientDoor final : public RequestDoor {
 public:
  // Who serves here; asked at each handshake, since the boot changes when the store is reopened.
  using WelcomeOf = std::function<Result<Welcome>()>;

  struct Statistics {
    uint64_t connections_now = 0;
    uint64_t connections_total = 0;
    uint64_t refused_frames = 0;  // malformed, too long, or before the handshake
    uint64_t dropped_slow_readers = 0;
    uint64_t dropped_slow_uploads = 0;
  };

  // A request without its value. The largest key and two of the largest contexts take less than a third of
  // this.
  static constexpr size_t kRequestMessageBytesMax = size_t{1} << 20;

  ClientDoor(const DoorSurroundings& node, WelcomeOf welcome);

  void answer(const Requester& requester, const ClientReply& reply) override;
  HangUpWatch* hang_up_watch(ConnectionId connection) override;

  // Ends connections that never greet or that send a large request too slowly.
  void on_tick(const DoorTick& tick) override;
  void check_logins(Time now) override;
  void announce_stop(const Status& why) override;
  void close_all() override;
  // Whether a process is connected through the socket of a shared store.
  bool has_local_clients() const;

  void add_to(Metrics& metrics) const override;
  const Statistics& statistics() const { return statistics_; }
  bool owns(ConnectionId connection) const override { return connections_.contains(connection); }

  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  // A large frame of which a part has come.
  struct Upload {
    size_t bytes = 0;  // all of it; 0: there is none
    uint64_t request = 0;
    size_t arrived = 0;    // of those bytes; unless it is refused, they count in the budget
    bool refused = false;  // for want of room: what arrives is dropped
    Time told_at;          // that it is still being read
    ProgressWatch progress;
  };

  struct Connection {
    Caller caller;  // It has no role until it is welcomed.
    VerifiedIdentity proved;
    Time greet_by;
    bool welcomed = false;
    uint64_t client = 0;  // as it greeted; 0: it gave none
    Upload upload;
    uint64_t unanswered = 0;
    bool has_written = false;
    bool is_closed = false;  // by its client; it is kept until all its requests are answered
    LoginWatch login;
    HangUpWatch hang_up;
    TimeSlice slice;
  };

  // A client's id counts only within one token, so that nobody can end the connections of another.
  using ClientKey = std::pair<uint64_t, uint64_t>;  // the token's id and the client's

  // True: go on with this connection.
  bool on_hello(ConnectionId id, Connection& connection, const Frame& frame);
  void write_answer(ConnectionId id, Connection& connection, uint64_t request, const ClientReply& reply);
  void end(ConnectionId id);
  void forget(ConnectionId id);
  void end_reads(ConnectionId id, const Caller& caller);
  bool is_too_slow(ConnectionId id, Upload& upload, const DoorTick& tick);
  void end_slow_upload(ConnectionId id);
  // Each tells how many of these bytes it has used.
  size_t await_rest(ConnectionId id, Connection& connection, std::string_view begun);
  size_t drop_refused(ConnectionId id, Connection& connection, size_t available_bytes);
  void on_upload_grown(ConnectionId id, Upload& upload, size_t arrived);
  void end_upload(Upload& upload);
  // Returns false if the connection was ended. `bytes_behind` of the input come after the frame.
  bool on_frame(ConnectionId id, Connection& connection, const Frame& frame, size_t bytes_behind);
  void refuse(ConnectionId id, const Connection& connection, const Status& why);

  Transport& transport_;
  const Clock& clock_;
  Log& log_;
  const WelcomeOf welcome_;
  RequestService& service_;
  DoorBudget& budget_;
  const Gatekeeper& gatekeeper_;
  Turns& turns_;
  WireCodec codec_;
  std::unordered_map<ConnectionId, Connection> connections_;
  std::map<ClientKey, ConnectionId> by_client_;
  Status announced_stop_;
  Statistics statistics_;
};

}  // namespace ringkv
