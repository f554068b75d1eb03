#include "node/doors/doors.h"

namespace ringkv {

Requester Doors::add_call(const ClientRequest& request, Boot boot, Time now, LocalCalls::Done done,
                          const RequestTicket& ticket) {
  return {.request = calls_.add(request, boot, now, std::move(done), ticket), .door = kNoListener};
}

void Doors::answer(const Requester& requester, const ClientReply& reply) {
  if (requester.door == kNoListener) return calls_.answer(requester.request, reply);
  counts_.count(requester.ticket, reply.status);
  for (const auto& [listener, door] : doors_) {
    if (listener == requester.door) return door->answer(requester, reply);
  }
}

void Doors::on_tick(Time now) {
  for (const auto& [listener, door] : doors_) door->on_tick(now);
  budget_.on_tick();
  calls_.give_up_overdue(now);
}

void Doors::close_all(std::string_view why) {
  for (const auto& [listener, door] : doors_) door->close_all();
  calls_.give_up_all(why);
}

}  // namespace ringkv
