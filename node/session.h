// Gives the calls of a Db the promises of a Client (client_requests.h). Its writes get operation ids. Its
// puts and deletes of a key go one after another, in the order of the calls; updates don't wait. Its blind
// puts replace what it has seen of the key, whatever coordinator they come to.
//
// No answer may come after the session is destroyed.
//
// Loop thread.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/requests/client_message.h"
#include "base/time.h"
#include "client/api/calls/key_order.h"
#include "client/api/calls/operation_ids.h"
#include "client/api/calls/seen_contexts.h"
#include "ports/request_service.h"

namespace ringkv {

class Session {
 public:
  using Done = std::function<void(ClientReply)>;

  // Of writes behind another of their key; more: OVERLOADED. The node bounds the others.
  static constexpr size_t kWaitingMax = 10'000;
  static constexpr size_t kWaitingBytesMax = size_t{256} << 20;

  // `random_bits` go into its operation ids.
  Session(uint64_t random_bits, const Clock& clock, RequestService& service);

  void submit(ClientRequest&& request, Done&& done);
  // Gives up writes whose time has passed behind another.
  void on_tick(Time now);
  bool has_waiting() const { return !waiting_.empty(); }

 private:
  using Number = KeyOrder<KeyIdentity>::Number;
  struct Write {
    ClientRequest request;
    Done done;
    SeenContexts::Key key;
    Time deadline;
  };

  void get(const SeenContexts::Key& key, ClientRequest&& request, Done&& done);
  void wait(Number number, Write write);
  Write end_waiting(Number number);
  void begin(const SeenContexts::Key& key, ClientRequest&& request, Done&& done);
  void begin_next(const KeyIdentity& key);

  const Caller caller_ = this_process();
  const Clock& clock_;
  RequestService& service_;
  OperationIds operation_ids_;
  Number last_number_ = 0;
  SeenContexts seen_;
  KeyOrder<KeyIdentity> order_;
  std::unordered_map<Number, Write> waiting_;
  std::set<std::pair<Time, Number>> deadlines_;  // of those
  size_t waiting_bytes_ = 0;
  std::deque<Write> due_;  // their turn has come while another was being begun
  bool beginning_ = false;
};

}  // namespace ringkv
