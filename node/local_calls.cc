#include "node/local_calls.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/text.h"
#include "node/client_wording.h"

namespace ringkv {

uint64_t LocalCalls::add(const ClientRequest& request, Time now, Done done) {
  calls_.emplace(++last_number_, Call{std::move(done), now + request.timeout, is_read(request)});
  return last_number_;
}

void LocalCalls::answer(uint64_t number, const ClientReply& reply) {
  const auto call = calls_.extract(number);
  if (!call.empty()) call.mapped().done(reply);
}

void LocalCalls::give_up_overdue(Time now) { give_up(now - kGrace, "timed out without an answer"); }

void LocalCalls::give_up_all(std::string_view why) { give_up(Time::max(), why); }

void LocalCalls::give_up(Time due_by, std::string_view why) {
  std::vector<std::pair<uint64_t, bool>> due;
  for (const auto& [number, call] : calls_) {
    if (call.deadline <= due_by) due.emplace_back(number, call.is_read);
  }
  std::sort(due.begin(), due.end());
  for (const auto& [number, reads] : due) {
    answer(number, {.status = reads ? unavailable(std::string(why))
                                    : unknown_outcome(cat("it may have been done: ", why))});
  }
}

}  // namespace ringkv
