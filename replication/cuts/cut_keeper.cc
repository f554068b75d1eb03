#include "replication/cuts/cut_keeper.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kHoldPatience = std::chrono::milliseconds(200);  // and two round trips
constexpr Duration kHoldTimeout = std::chrono::milliseconds(500);   // and four round trips

void tell_pins(const std::vector<NodeId>& members, const PinRequest& request, MessageOutbox& outbox) {
  for (const NodeId member : members) outbox.send(member, PinRequest(request));
}

uint64_t pinned_hints_for(NodeId member, const std::map<NodeId, PinReply>& pins) {
  uint64_t hints = 0;
  for (const auto& [holder, pin] : pins) {
    if (const auto held = pin.hints.find(member); held != pin.hints.end()) hints += held->second;
  }
  return hints;
}

// These hints will go to the present owners of their keys.
uint64_t pinned_hints_for_former_members(const Ring& ring, const std::map<NodeId, PinReply>& pins) {
  uint64_t hints = 0;
  for (const auto& [holder, pin] : pins) {
    for (const auto& [intended, count] : pin.hints) {
      if (ring.description().find_member(intended) == nullptr) hints += count;
    }
  }
  return hints;
}

}  // namespace

void CutKeeper::on(const Arrival& arrival, Take take, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  if (taking_ || kept_.size() >= kPinsMax) {
    const std::string why =
        taking_ ? " is taking another moment" : cat(" already keeps ", kPinsMax, " moments");
    const Status busy = unavailable(view.name_of(view.self()) + why).with_reason(StatusReason::kCutBusy);
    return environment_.answer(arrival.requester, refusal(busy), outbox);
  }
  const Duration round_trip = view.longest_round_trip(take.members);
  const uint64_t id = environment_.numbers.next();
  tell_pins(take.members, {.cut = id, .timeout = kHoldTimeout + 4 * round_trip}, outbox);
  taking_ = std::make_unique<Taking>(Taking{arrival, std::move(take), std::make_shared<KeptCut>(id, view)});
  taking_->patient_until = std::min(arrival.deadline, arrival.now + kHoldPatience + 2 * round_trip);
  taking_->awaited.insert(taking_->take.members.begin(), taking_->take.members.end());
}

void CutKeeper::on(NodeId from, PinReply reply, Moment moment, MessageOutbox& outbox) {
  if (!taking_ || reply.cut != taking_->cut->id() || reply.step != taking_->step ||
      taking_->awaited.erase(from) == 0)
    return;
  // Two keepers that have split the members between them would each get a degraded cut, or none.
  if (reply.status.reason() == StatusReason::kCutBusy) {
    return give_up(
        reply.status.with_message(cat(environment_.view.name_of(from), " ", reply.status.message())), outbox);
  }
  if (!reply.status.ok()) {
    taking_->failures.add(from, reply.status.message());
    return advance(moment, outbox);
  }
  if (reply.step == PinStep::kRelease) {
    bool has_other_ring = reply.ring_digest != taking_->cut->ring().digest();
    if (planted(Plant::kMixedEpochs)) has_other_ring = false;
    if (has_other_ring)
      return give_up(unavailable("the ring has just changed, and not all members have the same one yet"),
                     outbox);
    taking_->cut->add_pin(from, reply.digests);
  }
  taking_->pins.emplace(from, std::move(reply));
  advance(moment, outbox);
}

void CutKeeper::advance(Moment moment, MessageOutbox& outbox) {
  Taking& taking = *taking_;
  const RingView& view = environment_.view;
  const bool awaits = std::any_of(taking.awaited.begin(), taking.awaited.end(),
                                  [&view](NodeId member) { return view.answers(member); });
  if (awaits && moment.now < taking.patient_until) return;
  if (taking.step == PinStep::kHold) return release(moment, outbox);
  if (const std::optional<Partition> lacking = taking.cut->partition_without_majority()) {
    if (awaits && moment.now < taking.arrival.deadline) return;
    taking.failures.add(view, view.owners_of(*lacking));
    return give_up(unavailable(cat("no majority of the owners of partition ", *lacking,
                                   " has pinned a complete copy in time", taking.failures.text(view))),
                   outbox);
  }
  const uint64_t id = taking.cut->id();
  tell_pins({taking.awaited.begin(), taking.awaited.end()}, {id, PinStep::kDrop}, outbox);
  tell_pins(taking.cut->members(), {id, PinStep::kRenew}, outbox);  // The client's lease begins only now.
  kept_[id] = {taking.cut, moment.now, moment.now};
  environment_.answer(taking.arrival.requester, {.body = report()}, outbox);
  taking_.reset();
}

// This is the moment. A member that confirms the pin which is known now has committed nothing since that pin.
void CutKeeper::release(Moment moment, MessageOutbox& outbox) {
  constexpr Duration kConfirmationPatienceMax = std::chrono::seconds(10);
  Taking& taking = *taking_;
  taking.cut->set_moment(milliseconds(moment.wall_now));
  taking.step = PinStep::kRelease;
  taking.patient_until =
      moment.now + std::min((taking.arrival.deadline - moment.now) / 2, kConfirmationPatienceMax);
  if (!planted(Plant::kCountLatePin)) taking.awaited.clear();
  for (const NodeId member : taking.take.members) {
    const auto known = taking.pins.extract(member);
    if (known) taking.awaited.insert(member);
    outbox.send(member, PinRequest{taking.cut->id(), PinStep::kRelease, known ? known.mapped().pin : 0});
  }
}

CutReport CutKeeper::report() const {
  const Taking& taking = *taking_;
  const Ring& ring = taking.cut->ring();
  CutReport report{taking.cut->id(), environment_.view.name_of(environment_.view.self()), taking.take.survey};
  // Another try would not help a member that is stopping or has a full disk.
  for (const NodeId member : taking.take.members) {
    if (!taking.pins.contains(member) && environment_.view.cluster_view().is_fit(member))
      ++report.late_members;
  }
  Survey& survey = report.survey;
  survey.now_ms = taking.cut->moment_ms();
  survey.members.clear();
  for (const Member& member : ring.description().members)
    survey.members.push_back(
        {member.name, taking.pins.contains(member.node), pinned_hints_for(member.node, taking.pins)});
  // A survey has no field for the hints of former members, and released clients would not count a new one.
  // They add up `hints_for`, and try another cut for hints whose member is up. So such a member carries them.
  auto carrier = std::ranges::find_if(survey.members, &SurveyedMember::up);
  if (carrier == survey.members.end()) carrier = survey.members.begin();
  carrier->hints_for += pinned_hints_for_former_members(ring, taking.pins);
  return report;
}

void CutKeeper::give_up(const Status& why, MessageOutbox& outbox) {
  tell_pins(taking_->take.members, {taking_->cut->id(), PinStep::kDrop}, outbox);
  environment_.answer(taking_->arrival.requester, refusal(why), outbox);
  taking_.reset();
}

void CutKeeper::refuse_as_lost(const Requester& requester, MessageOutbox& outbox) {
  const Status lost =
      unavailable(cat(environment_.view.name_of(environment_.view.self()),
                      " no longer keeps the moment: it has restarted, or the lease has ended"));
  environment_.answer(requester, refusal(lost.with_reason(StatusReason::kCutLost)), outbox);
}

void CutKeeper::on(const Arrival& arrival, const ClientCut& request, MessageOutbox& outbox) {
  const bool drops = request.action == ClientCut::Action::kDrop;
  if (const auto kept = kept_.find(request.id); kept != kept_.end()) {
    tell_pins(kept->second.cut->members(), {request.id, drops ? PinStep::kDrop : PinStep::kRenew}, outbox);
    kept->second.renewed_at = arrival.now;
    if (drops) kept_.erase(kept);
  } else if (!drops) {
    return refuse_as_lost(arrival.requester, outbox);
  }
  environment_.answer(arrival.requester, {}, outbox);
}

void CutKeeper::on(Arrival arrival, ClientScan scan, MessageOutbox& outbox) {
  const auto kept = kept_.find(scan.exported->cut);
  if (kept == kept_.end()) return refuse_as_lost(arrival.requester, outbox);
  scan.scope = {Scope::kGlobal};
  scan.exported->all_acknowledged = true;
  // A page that ends at its deadline must still reach the node that has forwarded the request.
  if (arrival.requester.forwarded_by) arrival.deadline -= (arrival.deadline - arrival.now) / 8;
  std::shared_ptr<KeptCut> cut = kept->second.cut;
  if (planted(Plant::kSlotReadTwice)) cut = std::make_shared<KeptCut>(*cut);
  coordinator_.start_scan(arrival, scan, cut, outbox);
}

// The members end their leases by themselves.
void CutKeeper::tick(Moment moment, MessageOutbox& outbox) {
  if (taking_) advance(moment, outbox);
  std::erase_if(kept_, [&moment](const auto& entry) {
    return moment.now >= std::min(entry.second.renewed_at + kPinLease, entry.second.taken_at + kPinAgeMax);
  });
}

void CutKeeper::set_ring(const Ring& ring, Moment, MessageOutbox&) {
  for (const auto& [id, kept] : kept_) {
    for (const NodeId member : kept.cut->members()) {
      if (ring.description().find_member(member) == nullptr) kept.cut->on_pin_lost(member);
    }
  }
}

void CutKeeper::fail_all(const Status& why, Time, MessageOutbox& outbox) {
  if (taking_) give_up(unavailable(why.message()), outbox);
  for (const auto& [id, kept] : kept_) tell_pins(kept.cut->members(), {id, PinStep::kDrop}, outbox);
  kept_.clear();
}

}  // namespace ringkv
