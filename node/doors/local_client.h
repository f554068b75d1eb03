// The process around a Db as one client of its node, with the promises of a Client (client_requests.h): its
// writes of a key go one after another, in order of their calls, and its blind puts follow what it has seen
// of the key, whatever coordinator they come to.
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

namespace ringkv {

class LocalClient {
 public:
  using Done = std::function<void(ClientReply)>;
  // Answers once, by the request's timeout; perhaps from within the call.
  using CallNode = std::function<void(ClientRequest, Done)>;

  // Of writes behind another of their key; more: OVERLOADED. The node bounds the others.
  static constexpr size_t kWaitingMax = 10'000;
  static constexpr size_t kWaitingBytesMax = size_t{256} << 20;

  // `client`: random bits that name its operations.
  LocalClient(uint64_t client, const Clock& clock, CallNode call_node);

  void submit(ClientRequest request, Done done);
  // Gives up writes whose time has passed behind another.
  void on_tick(Time now);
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
  const Clock& clock_;
  const CallNode call_node_;
  Number last_number_ = 0;
  SeenContexts seen_;
  WriteOrder order_;
  std::unordered_map<Number, Write> waiting_;
  std::set<std::pair<Time, Number>> deadlines_;  // of those
  size_t waiting_bytes_ = 0;
  std::deque<Write> due_;  // their turn has come while another was being begun
  bool beginning_ = false;
};

}  // namespace ringkv
