// A client's requests, from submission to their one answer, which comes by their deadline; without I/O.
//
// What is repeated within the deadline:
// - After a lost connection: reads, anywhere; puts with their operation id and the boot that they were sent
// to
//   first, so that they are applied at most once: over the same connection when it comes back at once, since
//   that boot alone knows what became of them, otherwise anywhere. A node's answer under that very boot
//   speaks for the operation; any other failure leaves the outcome unknown.
// - Off a silent node, as soon as another can be asked: reads, and writes that never left. A read that has
//   left this node in silence before stays longer (client_patience.h).
// - After an answer that says that nothing was written, as a new operation: OVERLOADED with growing pauses,
//   UNAVAILABLE a few times, STALE_EPOCH once the routes were fetched anew; each time with another owner
//   first.
// Everything else is final. While the nodes refuse this client's login, requests fail without waiting for
// their deadlines.
//
// A get that waits at a node which stalls is asked of another owner too, once (Dean and Barroso, "The tail at
// scale", 2013: hedged requests). A quorum read takes that owner's answer only if it is confirmed.
//
// Puts and deletes of one key follow each other; what waits behind another counts as under way. Updates are
// repeated like puts, but don't wait for other writes.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/environment/random.h"
#include "base/requests/client_message.h"
#include "base/ring/token.h"
#include "base/slot_table.h"
#include "base/time.h"
#include "client/api/calls/key_order.h"
#include "client/api/calls/operation_ids.h"
#include "client/api/calls/seen_contexts.h"
#include "client/client_patience.h"
#include "client/client_router.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

// Requests under way hold at most this much; more: OVERLOADED.
inline constexpr size_t kClientRequestBytesMax = size_t{256} << 20;

class ClientRequests {
 public:
  using Done = std::function<void(ClientReply)>;

  ClientRequests(ClientGround& ground, ClientRouter& router, Clock& clock, WireCodec& codec);

  // `done` is called once, perhaps from within this call; it may submit.
  void submit(ClientRequest&& request, Done done);

  // A read of the client itself; over this connection, unless it is nullptr or can't be used.
  void ask(ClientLink* link, ClientRequest::Body body, Duration timeout, Done done);

  // Answers all that is under way, and whatever comes later, at once.
  void shut_down();

  // Of a serving node. Not OK: the connection can't be used any more.
  Status on_frame(ClientLink& link, const Frame& frame);
  void on_served(ClientLink& link);
  void on_failed(ClientLink& link);  // it wasn't serving yet
  void on_lost(ClientLink& link, const std::string& why);
  void on_quiet(ClientLink& link, ClientLink::Quiet quiet);
  // Whether a request needs the silent connection to stay open.
  bool is_patient_with(const ClientLink& link, Time now) const;

  // STALE_EPOCH was answered: some wait until the routes have been fetched anew, or couldn't be.
  bool await_routes() const { return !stale_.empty(); }
  void on_routes();

  // Sends what can be sent, after anything above.
  void send_waiting();
  void send_waiting(ClientLink& link);  // the connection may have room again
  void on_tick(Time now);
  bool is_idle() const { return requests_.empty(); }
  SeenContexts& seen() { return seen_; }

 private:
  // Numbers are drawn anew for each sending and never again: a late answer finds nobody.
  using Number = uint64_t;
  // Where it waits.
  enum class At : uint8_t {
    kReady,          // in this call
    kBehindAnother,  // write of its key
    kUnserved,       // nobody serves
    kAwaitingSite,   // only other sites serve
    kQueued,         // at a connection
    kOnWire,
    kPausing,
    kStale,  // until routes come
  };

  enum class Hedging : uint8_t { kNone, kWasHedged, kIsHedge };

  struct Request {
    ClientRequest request;
    Done done;
    Time deadline;
    Time sent_at;                  // while it is on the wire
    std::optional<KeyHashes> key;  // of a put or a get
    bool own = false;              // the client's, not its user's
    bool named = false;  // its operation id is the user's, who may repeat it: it is never given another
    bool repetition_lost = false;  // with its connection: it may still arrive
    bool is_known_local = false;   // Another site has refused it.
    Hedging hedging = Hedging::kNone;
    Number twin = 0;  // a get and its hedge name each other while both are under way
    size_t bytes = 0;

    At at = At::kReady;
    ClientLink* link =
        nullptr;         // where it is queued or on the wire; for kReady: to go there, if it can be used
    uint64_t epoch = 0;  // of the routes that led there
    Boot sent_to;        // as far as was known then: a later life may have got it, and never an earlier one
    uint32_t refusals = 0;     // answers that said "nothing was written"
    uint32_t passed_over = 0;  // those of them that another owner may not give
    Status refusal;            // the last of them
    ClientPatience patience;
    std::string earlier_values;
    std::optional<std::string> offered;  // see SeenContexts::offer; nothing until it is first encoded

    bool is_get() const { return std::holds_alternative<ClientGet>(request.body); }
    bool is_put() const { return std::holds_alternative<ClientPut>(request.body); }
    const WriteTraits& write_traits() const { return std::get<ClientPut>(request.body).traits(); }
    bool needs_first_owner() const { return is_put() && write_traits().stamped_by == StampedBy::kFirstOwner; }
    bool is_ordered() const { return is_put() && write_traits().is_ordered; }  // by write_order_
    bool is_patient(Time now) const { return at == At::kOnWire && patience.lasts(*link, now); }
    void leave_silence(Time now) {
      if (at == At::kOnWire) patience.leave(*link, now);
    }
  };

  Status check(const ClientRequest& request) const;
  void name_operation(ClientRequest& request);
  void take(Request&& request);

  void make_ready(Number number);
  bool does_anybody_serve();
  void fail_locked_out();
  void send_ready();
  std::optional<GroupDigest> group_of(const Request& request) const;
  ClientRouter::Sites sites_for(const Request& request) const;
  ClientLink* other_link_for(const Request& request, Time now);
  void dispatch(Number number, Request& request);
  void send(Number number, Request& request);
  Status encode(Number number, Request& request, Duration left);
  void drain(ClientLink& link);
  void withdraw(Number number, Request& request);
  Number renumber(Number number);
  std::vector<Number> numbers_at(const ClientLink& link) const;

  void repeat_lost(Number number, Request& request, const std::string& why);
  void on_refusal(ClientLink& link, const Frame& frame);
  void move_reads_off(ClientLink& link);
  Status take_reply(ClientLink& link, const Frame& frame, Request& request);
  void learn(const Request& request, const ClientReply& reply);
  void settle(Number number, ClientReply&& reply);
  Status outcome(Request& request, const ClientReply& reply) const;
  bool retry_refused(Number number, Request& request, const Status& refusal);
  void expire(Number number);
  void finish(Number number, ClientReply&& reply);
  Status given_up(const Request& request, const std::string& why) const;
  std::string what_was_missing(const Request& request) const;

  // client_requests_hedging.cc
  void hedge_stalled_gets(Time now);
  void hedge(Number number, Request& request);
  void settle_hedge(Number number, ClientReply&& reply);
  bool reads_below_majority(const Request& request) const;

  ClientGround& ground_;
  ClientRouter& router_;
  Clock& clock_;
  WireCodec& codec_;

  OperationIds operation_ids_;
  SlotTable<Request> requests_;
  std::deque<Number> ready_;
  std::set<Number> unserved_;
  std::set<Number> awaiting_site_;
  Number last_unserved_ = 0;                   // for which a node was looked for
  std::set<std::pair<Time, Number>> pausing_;  // may name requests that are gone
  std::set<Number> stale_;
  KeyOrder<KeyIdentity> write_order_;
  SeenContexts seen_;
  size_t users_requests_ = 0;
  size_t hedges_ = 0;  // under way
  size_t request_bytes_ = 0;
  Number last_number_ = 0;
  Time overloaded_until_{};  // Until then, a write is sent only if it has enough time left.
  bool sending_ = false;     // send_ready() is on the stack
  bool shut_down_ = false;
};

}  // namespace ringkv
