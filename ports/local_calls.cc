#include "ports/local_calls.h"

#include <utility>

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"

namespace ringkv {

uint64_t LocalCalls::add(const ClientRequest& request, Boot boot, Time now, Done done,
                         const RequestTicket& ticket, ListenerId counted_door) {
  Call call{
      .done = std::move(done), .ticket = ticket, .counted_door = counted_door, .is_read = is_read(request)};
  if (const auto* put = std::get_if<ClientPut>(&request.body)) {
    call.put = {put->operation, put->first_tried ? put->first_tried : boot};
    call.key = put->key;
    call.kind = without_payload(put->change);
  }
  const uint64_t number = calls_.add([this] { return ++last_number_; }, std::move(call));
  calls_.wake_by(number, now + wait_of(request) + request.timeout);
  return number;
}

void LocalCalls::answer(uint64_t number, ClientReply reply) {
  if (!calls_.contains(number)) return;
  const Call call = calls_.take(number);
  const Duration waited = counts_.count_answer(call.ticket, call.counted_door, reply);
  if (waited != Duration()) reply.timing.queue = waited;
  call.done(std::move(reply));
}

void LocalCalls::give_up_overdue(Time now) { give_up(now - kGrace, "timed out without an answer"); }

void LocalCalls::give_up_all(std::string_view why) { give_up(Time::max(), why); }

void LocalCalls::give_up(Time due_by, std::string_view why) {
  for (const uint64_t number : calls_.take_due(due_by)) {
    if (const Call* call = calls_.find(number)) answer(number, {.status = call->given_up(why)});
  }
}

Status LocalCalls::Call::given_up(std::string_view why) const {
  if (is_read) return unavailable(std::string(why));
  if (!put.operation) return unknown_outcome(cat("it may have been done: ", why));
  return unknown_put(
      {ClientPut{.key = key, .change = kind, .operation = put.operation, .first_tried = put.boot}}, why);
}

}  // namespace ringkv
