// One connection of a client to one node: dialed, greeted, used, ended, dialed again; and what its quiet
// means. It carries frames and knows no request.
//
// A node that has requests of ours and sends nothing is asked something small. When it says nothing to that
// either it is silent, whatever TCP believes: nothing new is sent to it until it is heard again, and after a
// longer while the connection is given up. A node that waits for others on behalf of a request answers the
// small question; one that can't see the question behind a large request says that it is still reading. A
// node that computes says nothing, so a request may keep a silent connection open (client_patience.h).
//
// A far node gets more time for each of these steps. Its round trip is the fastest answer on this connection.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "base/environment/transport.h"
#include "base/ids.h"
#include "base/time.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

class ClientNode;

class ClientLink {
 public:
  static constexpr Duration kAskAfter = std::chrono::milliseconds(250);
  static constexpr Duration kAnswersWithin = std::chrono::milliseconds(250);  // what it was asked then
  static constexpr Duration kGoneAfter = std::chrono::seconds(2);
  // A node that only holds waits owes no answer. It is asked after this longer quiet.
  static constexpr Duration kAskWaitingAfter = std::chrono::seconds(1);

  enum class Quiet : uint8_t { kNo, kToBeAsked, kSilent, kGone };
  using Table = std::unordered_map<ConnectionId, ClientLink*>;  // whose each connection is

  // `place`: random bits, said at each greeting. A node ends the older connection of the same place, so that
  // what was sent on it can't come behind what is repeated on the new one.
  ClientLink(ClientNode& node, Transport& transport, Table& table, uint64_t place)
      : node_(node), transport_(transport), table_(table), place_(place) {}
  ClientLink(const ClientLink&) = delete;
  ClientLink& operator=(const ClientLink&) = delete;

  ClientNode& node() const { return node_; }
  bool idle() const { return phase_ == Phase::kIdle; }
  bool dialing() const { return phase_ == Phase::kDialing; }
  bool serving() const { return phase_ == Phase::kServing; }
  bool usable() const { return serving() && !silent_ && !stopping_; }
  // The node still answers the requests that it has, but takes no more.
  void on_stopping() { stopping_ = true; }
  void set_local(bool is_local) { is_local_ = is_local; }
  // The node of a shared store goes on serving until its clients have hung up, so that it loses no request.
  bool is_ready_for_handover() const { return is_local_ && stopping_ && unanswered_ == 0; }
  bool overdue(Time now) const { return dialing() && now >= give_up_at_; }
  bool awaits_answer() const { return dialing() || quiet_since_.has_value(); }

  void dial(const Address& address, Time give_up_at, const VerifiedIdentity& expected = {});
  void greet(WireCodec& codec, const std::string& token, Time now);
  Time greeted_at() const { return greeted_at_; }
  void serve(Boot boot);
  void close();  // by us
  void end();    // the connection is gone

  // Of the serving node, from its welcome: a life that ends closes its connections. Answers may be of others.
  Boot boot() const { return boot_; }

  std::string& output() { return transport_.output(connection_); }
  bool has_room() const { return transport_.unsent_bytes(connection_) <= kUnsentBytesMax; }

  void on_sent(Time now);                // a request
  void on_heard(Time now);               // any bytes
  void on_answered();                    // a request
  void note_answer_time(Duration took);  // of the greeting or a request
  void on_abandoned();                   // a request whose answer isn't waited for any longer
  size_t under_way() const { return unanswered_ + queue.size(); }  // requests

  // The node owes an answer to something that doesn't count as a request.
  void expect_answer(Time now);
  // kToBeAsked once for each quiet; the others as long as they hold.
  Quiet listen(Time now);
  Duration quiet_for(Time now) const { return now - quiet_since_.value_or(now); }

  // Numbers of requests that wait for this connection: for room, or to be dialed again.
  std::set<uint64_t> queue;
  // The frame numbers of the waits that the node holds. They don't count in under_way().
  std::set<uint64_t> waits;
  // The last one. Its answer finds nobody, but says that the node goes on.
  uint64_t abandoned_get = 0;

 private:
  enum class Phase : uint8_t { kIdle, kDialing, kServing };

  ClientNode& node_;
  Transport& transport_;
  Table& table_;
  const uint64_t place_;

  Phase phase_ = Phase::kIdle;
  ConnectionId connection_ = 0;
  Time give_up_at_{};
  Time greeted_at_{};
  Time heard_at_{};
  std::optional<Duration> fastest_answer_;
  Boot boot_;
  size_t unanswered_ = 0;            // requests
  std::optional<Time> quiet_since_;  // while an answer is due
  std::optional<Time> asked_at_;
  bool silent_ = false;
  bool stopping_ = false;
  bool is_local_ = false;
};

}  // namespace ringkv
