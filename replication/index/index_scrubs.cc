#include "replication/index/index_scrubs.h"

#include <utility>

#include "base/text.h"
#include "ringkv/admin_reports.h"

namespace ringkv {
namespace {

// Further scrubs read only the records.
constexpr size_t kIndexScrubsMax = 64;

}  // namespace

Arrival IndexScrubs::begin(Arrival arrival) {
  if (scrubs_.size() >= kIndexScrubsMax || !check_.run()) return arrival;
  const RequestNumber number = environment_.numbers.next();
  scrubs_.emplace(number, Scrub{arrival, check_.corrections()});
  arrival.requester = {.request = number, .door = kDataPlaneDoor};
  return arrival;
}

// A problem of the records doesn't wait for the check, because the store may be about to close.
bool IndexScrubs::take(const ClientAnswer& answer, MessageOutbox& outbox) {
  const auto at = scrubs_.find(answer.requester.request);
  if (at == scrubs_.end()) return false;
  at->second.of_records = answer.reply;
  const auto* report = get_body_if<ScrubReport>(&answer.reply.body);
  if (report == nullptr || !report->problems.empty()) finish(at->first, "", outbox);
  return true;
}

void IndexScrubs::tick(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber number : sorted_numbers(scrubs_)) {
    const Scrub& scrub = scrubs_.at(number);
    if (!scrub.of_records) continue;
    const Arrival& arrival = scrub.arrival;
    if (check_.is_done()) {
      finish(number, "", outbox);
    } else if (!check_.can_step()) {
      finish(number, "the node is stopping, or its disk is nearly full", outbox);
    } else if (moment.now >= arrival.deadline - (arrival.deadline - arrival.now) / 16) {
      finish(number, "it goes on in the background; a longer --timeout waits for it", outbox);
    }
  }
}

void IndexScrubs::finish(RequestNumber number, std::string_view unfinished, MessageOutbox& outbox) {
  Scrub scrub = std::move(scrubs_.extract(number).mapped());
  ClientReply reply = std::move(scrub.of_records).value_or(ClientReply());
  if (auto* report = get_body_if<ScrubReport>(&reply.body)) {
    report->index_corrections = check_.corrections() - scrub.corrections_before;
    if (!unfinished.empty())
      report->problems.push_back(cat("the check of the indexes didn't finish: ", unfinished));
  }
  environment_.answer(scrub.arrival.requester, std::move(reply), outbox);
}

// The client repeats a failed scrub, on a store that has been opened again.
void IndexScrubs::fail_all(const Status& why, Time /*now*/, MessageOutbox& outbox) {
  for (const auto& [number, scrub] : std::exchange(scrubs_, {}))
    environment_.answer(scrub.arrival.requester, refusal(unavailable(why.message())), outbox);
}

}  // namespace ringkv
