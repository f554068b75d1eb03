// One caller's sequence of requests to this node, with the promises of a Client (client_requests.h). Its
// writes get operation ids. Its puts and deletes of a key go one after another, in the order of the calls;
// updates don't wait. Its blind puts replace what it has seen of the key, whatever coordinator they come to.
//
// The process around a Db has one session. A protocol whose clients don't keep this state themselves needs
// one for each connection. A session may be destroyed only when it is idle(), and not from a callback.
//
// Loop thread.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/client_message.h"
#include "base/time.h"
#include "client/api/seen_contexts.h"
#include "client/api/write_order.h"
#include "node/doors/request_service.h"

namespace ringkv {

class Session {
 public:
  using Done = RequestService::Done;

  // Of writes behind another of their key; more: OVERLOADED. The node bounds the others.
  static constexpr size_t kWaitingMax = 10'000;
  static constexpr size_t kWaitingBytesMax = size_t{256} << 20;

  // `client`: random bits that name its operations.
  Session(uint64_t client, Caller caller, const Clock& clock, RequestService& service);

  void submit(ClientRequest request, Done done);
  // Gives up writes whose time has passed behind another.
  void on_tick(Time now);
  // No answer that is still to come refers to this object.
  bool idle() const { return submitted_ == 0 && waiting_.empty() && due_.empty(); }
  bool has_waiting() const { return !waiting_.empty(); }

 private:
  using Number = WriteOrder::Number;
  struct Write {
    ClientRequest request;
    Done done;
    SeenContexts::Key key;
    Time deadline;
  };

  void get(const SeenContexts::Key& key, ClientRequest request, Done done);
  void wait(Number number, Write write);
  Write end_waiting(Number number);
  void begin(Write write);
  void begin_next(const KeyIdentity& key);

  const uint64_t client_;
  const Caller caller_;
  const Clock& clock_;
  RequestService& service_;
  Number last_number_ = 0;
  size_t submitted_ = 0;  // requests whose answer will come back to this object
  SeenContexts seen_;
  WriteOrder order_;
  std::unordered_map<Number, Write> waiting_;
  std::set<std::pair<Time, Number>> deadlines_;  // of those
  size_t waiting_bytes_ = 0;
  std::deque<Write> due_;  // their turn has come while another was being begun
  bool beginning_ = false;
};

}  // namespace ringkv
