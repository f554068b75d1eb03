// A client's watches and waiting scans, from submission to their one answer. They are kept apart from its
// other requests, so they fill no pipeline and say nothing about how fast a node answers.
//
// A wait is sent again, with the time that it has left, if its connection is lost, if its node falls silent,
// or if the node answers UNAVAILABLE. That is safe, because a cursor or a range means the same at every node.
//
// It does no I/O, and all calls happen on one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/requests/client_message.h"
#include "base/time.h"
#include "client/api/calls/seen_contexts.h"
#include "client/client_patience.h"
#include "client/client_router.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

class ClientWaits {
 public:
  using Done = std::function<void(ClientReply)>;

  static constexpr size_t kWaitsMax = 100'000;

  ClientWaits(ClientGround& ground, ClientRouter& router, Clock& clock, WireCodec& codec, SeenContexts& seen)
      : ground_(ground), router_(router), clock_(clock), codec_(codec), seen_(seen) {}

  // `done` is called once, perhaps from within this call. It may submit.
  void submit(ClientRequest request, Done done);
  // Ends the wait whose request had this number in its `wait_name`.
  void cancel(uint64_t name);
  // Answers all waits at once, and whatever comes later.
  void shut_down();

  // Whether the frame answers something that this class has sent.
  static bool owns(const Frame& frame) { return (frame.request & kFrameMark) != 0; }
  // If this returns an error, the connection can't be used any more.
  Status on_frame(ClientLink& link, const Frame& frame);
  void on_lost(ClientLink& link, const std::string& why);
  void on_quiet(ClientLink& link, ClientLink::Quiet quiet);
  // Whether a wait needs the silent connection to stay open.
  bool is_patient_with(const ClientLink& link, Time now) const;

  // Sends the waits that are due, as far as nodes serve.
  void send_due();
  void on_tick(Time now);
  Time tick_due_at() const;

 private:
  using Number = uint64_t;
  static constexpr uint64_t kFrameMark = uint64_t{1} << 63;  // ClientRequests counts from 1.

  struct Wait {
    ClientRequest request;
    Done done;
    Time until;  // the end of its wait
    Time deadline;
    ClientLink* link = nullptr;  // while it is at a node
    uint64_t frame = 0;          // It is drawn anew for each sending, so that a late answer finds nobody.
    Time send_at = {};           // when it was sent, or is to be sent
    uint32_t passed_over = 0;    // owners that have refused it
    uint32_t refusals = 0;       // in quick succession
    Time refused_since = {};     // the first of those
    Status failure = {};         // the last reason for sending it again
    ClientPatience patience = {};
    std::string earlier_values = {};
    bool is_known_local = false;   // Another site has refused it.
    bool awaits_own_site = false;  // At the last try, only other sites served.
  };

  ClientRouter::Choice choose_for(const Wait& wait);
  bool send(Number number);
  Status encode(const Wait& wait, const ClientRouter::Choice& choice);
  void send_later(Number number, Wait& wait, Time at);
  void withdraw(Number number, Wait& wait);
  void cancel_at_node(const Wait& wait);
  void move_off(ClientLink& silent);
  void settle(Number number, ClientReply&& reply);
  bool retry_refused(Number number, Wait& wait, const Status& refusal);
  Status timed_out(const Wait& wait) const;
  void finish(Number number, ClientReply&& reply);

  ClientGround& ground_;
  ClientRouter& router_;
  Clock& clock_;
  WireCodec& codec_;
  SeenContexts& seen_;

  std::map<Number, Wait> waits_;
  std::unordered_map<uint64_t, Number> by_name_;
  std::unordered_map<uint64_t, Number> by_frame_;
  std::set<std::pair<Time, Number>> unsent_;
  std::set<std::pair<Time, Number>> deadlines_;
  Number last_number_ = 0;
  bool shut_down_ = false;
};

}  // namespace ringkv
