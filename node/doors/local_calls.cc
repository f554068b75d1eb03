#include "node/doors/local_calls.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"

namespace ringkv {

uint64_t LocalCalls::add(const ClientRequest& request, Boot boot, Time now, Done done,
                         const RequestTicket& ticket, ListenerId counted_door) {
  Call call{.done = std::move(done),
            .deadline = now + wait_of(request) + request.timeout,
            .ticket = ticket,
            .counted_door = counted_door,
            .is_read = is_read(request)};
  if (const auto* put = std::get_if<ClientPut>(&request.body)) {
    call.put = {put->operation, put->first_tried ? put->first_tried : boot};
    call.key = put->key;
    call.kind = without_payload(put->change);
  }
  none_due_before_ = std::min(none_due_before_, call.deadline);
  calls_.emplace(++last_number_, std::move(call));
  return last_number_;
}

void LocalCalls::answer(uint64_t number, const ClientReply& reply) {
  const auto call = calls_.extract(number);
  if (call.empty()) return;
  const Duration waited = counts_.count_answer(call.mapped().ticket, call.mapped().counted_door, reply);
  if (waited == Duration()) return call.mapped().done(reply);
  ClientReply timed = reply;
  timed.timing.queue = waited;
  call.mapped().done(timed);
}

void LocalCalls::give_up_overdue(Time now) { give_up(now - kGrace, "timed out without an answer"); }

void LocalCalls::give_up_all(std::string_view why) { give_up(Time::max(), why); }

void LocalCalls::give_up(Time due_by, std::string_view why) {
  if (due_by < none_due_before_) return;
  none_due_before_ = Time::max();
  std::map<uint64_t, Status> due;  // in the order in which they were made
  for (const auto& [number, call] : calls_) {
    if (call.deadline <= due_by) {
      due.emplace(number, call.given_up(why));
    } else {
      none_due_before_ = std::min(none_due_before_, call.deadline);
    }
  }
  for (auto& [number, status] : due) answer(number, {.status = std::move(status)});
}

Status LocalCalls::Call::given_up(std::string_view why) const {
  if (is_read) return unavailable(std::string(why));
  if (!put.operation) return unknown_outcome(cat("it may have been done: ", why));
  return unknown_put(
      {ClientPut{.key = key, .change = kind, .operation = put.operation, .first_tried = put.boot}}, why);
}

}  // namespace ringkv
