// Calls from this process that wait for their answers. A client elsewhere has a deadline of its own and sees
// its connection end; these have neither, so here each is answered at the latest, whatever became of it.
//
// Loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/requests/client_message.h"
#include "base/slot_table.h"
#include "base/time.h"
#include "ports/request_counts.h"

namespace ringkv {

class LocalCalls {
 public:
  using Done = std::function<void(ClientReply)>;

  // Whoever serves a request answers by its deadline, and can say more.
  static constexpr Duration kGrace = std::chrono::seconds(1);

  explicit LocalCalls(RequestCounts& counts) : counts_(counts) {}

  // Its number. `boot`: the life that is asked.
  uint64_t add(const ClientRequest& request, Boot boot, Time now, Done done, const RequestTicket& ticket,
               ListenerId counted_door);
  // Nothing happens when it has been answered.
  void answer(uint64_t number, ClientReply reply);

  // Of a read: UNAVAILABLE; of what changes something: UNKNOWN_OUTCOME, which names the operation of a put.
  void give_up_overdue(Time now);
  void give_up_all(std::string_view why);

 private:
  struct Call {
    Done done;
    RequestTicket ticket;
    ListenerId counted_door = kNoListener;
    bool is_read = false;
    OperationName put;      // zero: it is none
    std::string key;        // of a put
    WriteChange kind = {};  // of a put, without its payload

    Status given_up(std::string_view why) const;
  };

  void give_up(Time due_by, std::string_view why);

  RequestCounts& counts_;
  SlotTable<Call> calls_;
  uint64_t last_number_ = 0;
};

}  // namespace ringkv
