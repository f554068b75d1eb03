#include "ports/doors.h"

#include <optional>
#include <utility>

namespace ringkv {

void Doors::add(ListenerId listener, RequestDoor& door) {
  doors_.push_back({listener, &door, DoorTicker(door.tick_pause())});
}

Requester Doors::add_call(const ClientRequest& request, Boot boot, Time now, LocalCalls::Done done,
                          const RequestTicket& ticket, ListenerId counted_door) {
  return {.request = calls_.add(request, boot, now, std::move(done), ticket, counted_door),
          .door = kNoListener};
}

void Doors::answer(const Requester& requester, const ClientReply& reply) {
  if (requester.door == kNoListener) return calls_.answer(requester.request, reply);
  counts_.count_answer(requester.ticket, requester.door, reply);
  for (const Entry& entry : doors_) {
    if (entry.listener == requester.door) return entry.door->answer(requester, reply);
  }
}

void Doors::answer(const Requester& requester, ClientReply&& reply) {
  if (requester.door == kNoListener) return calls_.answer(requester.request, std::move(reply));
  answer(requester, std::as_const(reply));
}

bool Doors::has_given_up(ListenerId listener, ConnectionId connection, Duration waited) {
  for (const Entry& entry : doors_) {
    if (entry.listener != listener) continue;
    HangUpWatch* watch = entry.door->hang_up_watch(connection);
    if (watch == nullptr) return true;
    watch->on_wait(waited);
    return watch->has_given_up();
  }
  return false;
}

void Doors::on_tick(Time now) {
  for (Entry& entry : doors_) {
    if (const std::optional<DoorTick> tick = entry.ticker.take_due(now)) entry.door->on_tick(*tick);
  }
  if (ticker_.take_due(now)) {
    budget_.on_tick();
    calls_.give_up_overdue(now);
  }
  if (gatekeeper_.mode() != TlsMode::kOff && login_ticker_.take_due(now)) {
    for (const Entry& entry : doors_) entry.door->check_logins(now);
  }
}

void Doors::abandon_requests(std::string_view why) {
  for (const Entry& entry : doors_) entry.door->abandon_requests();
  calls_.give_up_all(why);
}

void Doors::announce_stop(const Status& why) {
  for (const Entry& entry : doors_) entry.door->announce_stop(why);
}

void Doors::close_all(std::string_view why) {
  abandon_requests(why);
  for (const Entry& entry : doors_) entry.door->close_all();
}

void Doors::add_to(Metrics& metrics) const {
  for (const Entry& entry : doors_) entry.door->add_to(metrics);
}

}  // namespace ringkv
