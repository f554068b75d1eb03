#include "replication/coordinator/reads/scans.h"

#include <algorithm>
#include <utility>

#include "replication/coordinator/reads/scan_lookup.h"
#include "replication/coordinator/reads/scan_question.h"
#include "storage/record/record_codec.h"

namespace ringkv {

void Scans::start(const Requester& requester, ScanRequest::Question question, Moment moment,
                  MessageOutbox& outbox) {
  begin_round(ScanRequest(requester, std::move(question), moment.now), moment, outbox);
}

const RingView& Scans::view_of(const ScanRequest& scan) const {
  return scan.question().cut ? scan.question().cut->view(environment_.view) : environment_.view;
}

void Scans::begin_round(ScanRequest scan, Moment moment, MessageOutbox& outbox) {
  std::vector<std::pair<NodeId, ReplicaScan>> asks = scan.begin_round(view_of(scan), moment);
  if (asks.empty()) {
    Status blocked = scan.has_progress() ? Status() : scan.blocked();
    return finish(std::move(scan), std::move(blocked), moment.now, outbox);
  }
  const RequestNumber request = environment_.numbers.next();
  environment_.numbers.wake(request, scan.question().deadline);
  environment_.numbers.wake(request, moment.now + scan.patience());
  for (auto& [node, ask] : asks) {
    ask.request = request;
    outbox.send(node, std::move(ask));
  }
  scans_.emplace(request, std::move(scan));
}

ScanRequest Scans::take(RequestNumber request) {
  auto taken = scans_.extract(request);
  environment_.held_bytes -= taken.mapped().held_bytes();
  return std::move(taken.mapped());
}

void Scans::on(ReplicaScanReply reply, Moment moment, MessageOutbox& outbox) {
  const auto at = scans_.find(reply.request);
  if (at == scans_.end()) return;
  const RequestNumber request = reply.request;
  ScanRequest& scan = at->second;
  const size_t held_before = scan.held_bytes();
  last_to_answer_ = reply.replica;
  const bool anew = scan.on_reply(std::move(reply), view_of(scan));
  environment_.held_bytes += scan.held_bytes() - held_before;
  if (anew) return begin_round(take(request), moment, outbox);
  if (scan.round_complete()) advance(request, scan, moment, outbox);
}

void Scans::on(const ClientAnswer& answer, Moment moment, MessageOutbox& outbox) {
  const ScanLookup lookup = lookup_of(answer.requester);
  const RequestNumber request = lookup.scan;
  const auto at = scans_.find(request);
  if (at == scans_.end()) return;
  if (const auto* slot = std::get_if<ScanPage>(&answer.reply.body)) {
    at->second.on_slot(lookup.position, *slot);
    return advance(request, at->second, moment, outbox);
  }
  Result<Record> chosen =
      answer.reply.status.ok() ? decode_record(answer.reply.outcome) : answer.reply.status;
  if (!chosen.ok()) {
    Status status = at->second.has_progress() ? Status() : chosen.status();
    return finish(take(request), std::move(status), moment.now, outbox);
  }
  at->second.on_get(lookup.position, *std::move(chosen));
  advance(request, at->second, moment, outbox);
}

// All owners of the round have answered.
void Scans::advance(RequestNumber request, ScanRequest& scan, Moment moment, MessageOutbox& outbox) {
  if (scan.awaits_gets()) return;
  const std::vector<std::string> keys = scan.begin_gets();
  for (size_t i = 0; i < keys.size(); ++i) {
    const Requester requester = requester_of({.scan = request, .position = i});
    if (scan.question().cut) {
      start(requester, slot_question(scan.question(), keys[i], environment_.view), moment, outbox);
      continue;
    }
    get_chosen_({requester, scan.question().deadline, moment.now, moment.wall_now}, scan.bucket_of_get(i),
                keys[i], outbox);
  }
  if (!keys.empty()) return;
  ScanRequest complete = take(request);
  Status status = complete.finish_round(view_of(complete), milliseconds(moment.wall_now));
  if (!status.ok() || complete.page_complete()) {
    return finish(std::move(complete), std::move(status), moment.now, outbox);
  }
  begin_round(std::move(complete), moment, outbox);
}

void Scans::finish(ScanRequest scan, Status status, Time now, MessageOutbox& outbox) {
  ClientReply reply;
  reply.status = std::move(status);
  if (reply.status.ok()) {
    reply.counted_keys = scan.counted_keys(view_of(scan));
    reply.outcome = scan.take_packed_entries();
    reply.body = scan.take_page();
  }
  reply.timing = {.read = now - scan.started(), .last_owner = reply.status.ok() ? last_to_answer_ : NodeId()};
  environment_.statistics.count(RequestKind::kScan, reply.status, now - scan.started());
  environment_.answer(scan.requester(), std::move(reply), outbox);
}

void Scans::wake(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const auto at = scans_.find(request);
  if (at == scans_.end()) return;
  ScanRequest& scan = at->second;
  if (moment.now < scan.question().deadline) {
    if (scan.give_up_silent(view_of(scan), moment.now)) return begin_round(take(request), moment, outbox);
    if (scan.question().exported) environment_.numbers.wake(request, moment.now + scan.patience());
    return;
  }
  Status status;
  if (!scan.has_progress()) status = unavailable("the scan timed out; go on from its last cursor");
  finish(take(request), std::move(status), moment.now, outbox);
}

void Scans::on_ring(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber request : sorted_numbers(scans_)) begin_round(take(request), moment, outbox);
}

void Scans::on_view(Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  for (const RequestNumber request : sorted_numbers(scans_)) {
    const std::vector<NodeId> awaited = scans_.at(request).awaited();
    const bool is_stuck =
        std::any_of(awaited.begin(), awaited.end(), [&](NodeId node) { return !view.is_reachable(node); });
    if (is_stuck) begin_round(take(request), moment, outbox);
  }
}

void Scans::on_link_restored(NodeId node, MessageOutbox& outbox) const {
  for (const RequestNumber request : sorted_numbers(scans_)) {
    std::optional<ReplicaScan> again = scans_.at(request).unanswered(node);
    if (!again) continue;
    again->request = request;
    outbox.send(node, std::move(*again));
  }
}

void Scans::fail_all(const Status& why, MessageOutbox& outbox) {
  for (const RequestNumber request : sorted_numbers(scans_)) {
    const ScanRequest scan = take(request);
    environment_.answer(scan.requester(), refusal(unavailable(why.message())), outbox);
  }
}

}  // namespace ringkv
