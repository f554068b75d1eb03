#include "replication/coordinator/reads/gets.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "replication/coordinator/admission.h"
#include "replication/coordinator/answers.h"
#include "replication/protocol/owner_at_fault.h"
#include "replication/protocol/quorum.h"

namespace ringkv {
namespace {

constexpr size_t kOthersExplained = 64;  // asked for hints

// The gets of clients, as opposed to the reads that serve a write or must see one.
bool is_plain_get(const GetRequest::Question& question) {
  if (const auto* client = question.as<ForClient>()) return !client->wants_confirmation;
  if (planted(Plant::kUpdateFromNearest)) return question.as<ForUpdate>() != nullptr;
  return false;
}

// The number of owners that include one of every quorum of this size, and one of every majority. A quorum of
// 0 is a bucket's default.
uint32_t owners_to_meet(uint32_t quorum, uint32_t owners) {
  return owners - (quorum == 0 ? majority_of(owners) : std::min(quorum, majority_of(owners))) + 1;
}

// A get is confirmed when no later quorum read can miss its answer. The other reads also count the readers
// that use the bucket's default r, so an update in a bucket with r = 1 hears every owner that answers in
// time.
// A local get needs a majority also where the site has an even number of copies. The site counts rely on
// that.
uint32_t holders_to_confirm(const GetRequest::Question& question, RequestScope scope,
                            const BucketDescription& bucket, uint32_t owners) {
  const uint32_t holders = owners_to_meet(is_plain_get(question) ? 0 : scope.default_r(bucket), owners);
  return scope.is_local() ? std::max(holders, majority_of(owners)) : holders;
}

// So many owners show every write that was acknowledged with the bucket's default w. If the bucket's default
// r is small, the comparison also reaches the copies that such reads rely on.
uint32_t owners_to_compare(RequestScope scope, const BucketDescription& bucket, uint32_t owners) {
  return std::max({majority_of(owners), owners_to_meet(scope.default_w(bucket), owners),
                   owners_to_meet(scope.default_r(bucket), owners)});
}

RequestScope scope_of_read(const GetRequest::Question& question, const RingView& view) {
  const bool is_for_write = question.as<ForRetriedPut>() != nullptr || question.as<ForUpdate>() != nullptr;
  return is_for_write ? scope_of_read_for_write(view, question.scope) : question.scope;
}

}  // namespace

// The own copy comes first, because it costs no message. The own site and the nearest owners follow.
Result<GetRequest::Plan> Gets::plan(const GetRequest::Question& question, Time now) const {
  const RingView& view = environment_.view;
  if (const auto* local = question.as<ForLocalGet>())
    return GetRequest::Plan{.owners = {local->node}, .read_quorum = 1};
  GetRequest::Plan plan;
  const RequestScope scope = scope_of_read(question, view);
  if (scope.is_local()) {
    if (Status status = check_site_serves(view, scope); !status.ok()) return status;
  }
  plan.owners = view.owners_of(question.place.partition, scope.site);
  const auto owners = static_cast<uint32_t>(plan.owners.size());
  if (question.as<ForExplain>() != nullptr) {
    plan.read_quorum = 0;
    for (const Member& member : view.ring().description().members) {
      const bool is_owner =
          std::find(plan.owners.begin(), plan.owners.end(), member.node) != plan.owners.end();
      if (!is_owner && view.is_reachable(member.node) && plan.others.size() < kOthersExplained)
        plan.others.push_back(member.node);
    }
    return plan;
  }
  const BucketDescription* bucket = view.ring().description().find_stored_bucket(question.bucket);
  if (bucket == nullptr)
    return invalid_argument("there is no such bucket any more").with_reason(StatusReason::kNoSuchBucket);
  const auto* client = question.as<ForClient>();
  const Result<uint32_t> read_quorum =
      quorum_for("r", client == nullptr ? 0 : client->r, scope.default_r(*bucket), owners);
  if (!read_quorum.ok()) return read_quorum.status();
  plan.read_quorum = *read_quorum;
  if (question.is_for_watch()) plan.read_quorum = std::max(plan.read_quorum, majority_of(owners));
  bool is_below_majority = plan.read_quorum < majority_of(owners);
  if (planted(Plant::kEarlyByBucket) && bucket->read_quorum == 1) is_below_majority = true;
  if (is_below_majority && is_plain_get(question)) {
    plan.compared_afterwards = owners_to_compare(scope, *bucket, owners);
  } else {
    plan.holders = holders_to_confirm(question, scope, *bucket, owners);
    if (planted(Plant::kConfirmByEveryBucket)) plan.holders = view.holders_for_confirmation(owners);
  }
  if (const auto* retried = question.as<ForRetriedPut>()) {
    const Result<uint32_t> write_quorum = quorum_for("w", retried->w, scope.default_w(*bucket), owners);
    plan.read_quorum = std::max(plan.read_quorum, majority_of(owners));
    plan.holders = std::max(plan.holders, write_quorum.ok() ? *write_quorum : owners);
  }
  if (planted(Plant::kEventFromOneCopy) && question.is_for_watch()) plan.read_quorum = plan.holders = 1;
  if (planted(Plant::kConfirmInOtherSite)) plan.owners = view.owners_of(question.place.partition);
  if (question.is_hot() && environment_.settings.spread_gets) put_loaded_last(plan.owners, now);
  if (plan.compared_afterwards == 0) plan_other_list(question, scope, *bucket, plan);
  put_stalled_last(plan.owners, now);
  put_nearest_first(plan.owners);
  plan.patience +=
      2 * std::max(view.longest_round_trip(plan.owners), view.longest_round_trip(plan.other_list));
  const auto self = std::find(plan.owners.begin(), plan.owners.end(), view.self());
  if (self != plan.owners.end()) std::rotate(plan.owners.begin(), self, self + 1);
  const bool meets_every_write = plan.read_quorum + std::min(scope.default_w(*bucket), owners) > owners ||
                                 (scope.default_w(*bucket) == 0 && !is_below_majority);
  if (!environment_.catching_up.empty() && client != nullptr && plan.other_list.empty()) {
    const bool is_shared = question.shared_read() != 0;
    put_catching_up_last(plan, meets_every_write && !client->reads_own_copy && !is_shared);
  }
  return plan;
}

// A get that meets a missed write waits for the owners' floors and then for its repair, which takes up to
// four syncs in a row. Going to a far owner instead would take longer still.
void Gets::put_catching_up_last(GetRequest::Plan& plan, bool includes_self) const {
  const RingView& view = environment_.view;
  const std::vector<NodeId>& behind = environment_.catching_up;
  const auto is_preferred = [&](NodeId owner) {
    if (owner == view.self() && !includes_self) return true;
    return view.is_reachable(owner) && view.is_in_own_site(owner) && !view.is_far(owner) &&
           std::find(behind.begin(), behind.end(), owner) == behind.end();
  };
  const auto preferred = std::count_if(plan.owners.begin(), plan.owners.end(), is_preferred);
  if (planted(Plant::kReadCatchingUpOwner)) return;
  if (preferred >= std::max(plan.read_quorum, plan.holders))
    std::stable_partition(plan.owners.begin(), plan.owners.end(), is_preferred);
}

// This node's own copy is always read, so it counts for neither the average nor the bound.
void Gets::put_loaded_last(std::vector<NodeId>& owners, Time now) const {
  const NodeId self = environment_.settings.self;
  const auto load_of = [&](NodeId owner) {
    const auto pace = paces_.find(owner);
    return pace == paces_.end() ? 0 : pace->second.load.at(now);
  };
  uint64_t load_of_all = 0;
  for (const NodeId owner : owners) load_of_all += load_of(owner);
  const auto others = owners.size() - static_cast<size_t>(std::count(owners.begin(), owners.end(), self));
  const uint64_t bound = load_bound(load_of_all, others);
  std::stable_partition(owners.begin(), owners.end(), [&](NodeId owner) { return load_of(owner) < bound; });
}

void Gets::put_stalled_last(std::vector<NodeId>& owners, Time now) const {
  const auto goes_on = [&](NodeId owner) {
    const auto pace = paces_.find(owner);
    if (pace == paces_.end()) return true;
    const Duration round_trip = environment_.view.round_trip(owner);
    if (round_trip == Duration::zero()) return !pace->second.near_stalls.is_stalled(now);
    // Under load the answers follow each other closely, so the usual silence may not include the round trip.
    return !pace->second.far_stalls.is_stalled(now - round_trip);
  };
  // (It would allocate.)
  if (!std::all_of(owners.begin(), owners.end(), goes_on))
    std::stable_partition(owners.begin(), owners.end(), goes_on);
}

// A near owner stays ahead of a far one even while it stalls. Most stalls end sooner than a long round trip,
// and the hedge asks the far owner soon enough.
void Gets::put_nearest_first(std::vector<NodeId>& owners) const {
  const RingView& view = environment_.view;
  const auto is_nearer = [&view](NodeId a, NodeId b) { return view.distance(a) < view.distance(b); };
  // The check saves the sort's allocation.
  if (!std::is_sorted(owners.begin(), owners.end(), is_nearer))
    std::stable_sort(owners.begin(), owners.end(), is_nearer);
}

// What was read must not go back in time when the ring is switched, or the change is called off: so many of
// the other list hold it too. Owners on both lists come first.
void Gets::plan_other_list(const GetRequest::Question& question, RequestScope scope,
                           const BucketDescription& bucket, GetRequest::Plan& plan) const {
  const RingView& view = environment_.view;
  const std::optional<RingChange>& change = view.ring().description().change;
  if (!change) return;
  const WriteLists lists = view.write_lists(question.place.partition, scope.site);
  if (lists.next.empty()) return;
  plan.other_list = change->switched ? lists.present : lists.next;
  const auto others = static_cast<uint32_t>(plan.other_list.size());
  plan.other_holders = holders_to_confirm(question, scope, bucket, others);
  if (const auto* retried = question.as<ForRetriedPut>()) {
    const Result<uint32_t> write_quorum = quorum_for("w", retried->w, scope.default_w(bucket), others);
    plan.other_holders = std::max(plan.other_holders, write_quorum.ok() ? *write_quorum : others);
  }
  std::stable_partition(plan.owners.begin(), plan.owners.end(), [&](NodeId owner) {
    return std::find(plan.other_list.begin(), plan.other_list.end(), owner) != plan.other_list.end();
  });
}

void Gets::start(const Requester& requester, GetRequest::Question&& question, Moment moment,
                 MessageOutbox& outbox) {
  Result<GetRequest::Plan> plan = this->plan(question, moment.now);
  if (const auto* waiting = question.as<ForUpdate>(); waiting != nullptr && !plan.ok())
    return on_read_(waiting->update, plan.status(), false, moment, outbox);
  if (!plan.ok() && question.shared_read() != 0)
    return on_shared_read_(question.shared_read(), get_failure(question, plan.status()));
  if (!plan.ok()) return environment_.answer(requester, get_failure(question, plan.status()), outbox);
  hedges_.on_get();
  question.asked_at_ms = milliseconds(moment.wall_now);
  advance(insert(requester, std::move(question), std::move(*plan), moment.now), moment, outbox);
}

RequestNumber Gets::insert(const Requester& requester, GetRequest::Question&& question,
                           GetRequest::Plan&& plan, Time started) {
  const RequestNumber request = gets_.add([this] { return environment_.numbers.next(); }, requester,
                                          std::move(question), std::move(plan), started);
  const GetRequest& get = gets_.at(request);
  gets_.wake_by(request, get.question().deadline);
  environment_.held_bytes += get.held_bytes();
  return request;
}

void Gets::ask(const GetRequest& get, RequestNumber request, GetRequest::Ask ask,
               MessageOutbox& outbox) const {
  const GetRequest::Question& question = get.question();
  // While the ring changes, the confirmation may have to send the record to the other list.
  const bool takes_excerpt = !ask.digest && !ask.with_floor && get.plan().other_list.empty();
  outbox.send(ask.node, ReplicaGet{.request = request,
                                   .place = ask.node == environment_.settings.self ? question.place : Place(),
                                   .bucket = question.bucket,
                                   .key = question.key,
                                   .digest = ask.digest,
                                   .inspect = is_inspection(question.purpose),
                                   .with_floor = ask.with_floor,
                                   .deadline = question.deadline,
                                   .may_skip_audit = ask.with_floor && !ask.needs_audit,
                                   .reads = takes_excerpt ? question.reads_for_owner() : "",
                                   .now_ms = question.asked_at_ms});
}

void Gets::advance(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  GetRequest& get = gets_.at(request);
  if (!get.resolved()) {
    for (const GetRequest::Ask& next : get.next_asks(view, moment.now)) {
      if (next.node != view.self()) {
        Pace& pace = pace_of(next.node);
        stalls_of(next.node, pace).on_asked(moment.now);
        pace.load.add(moment.now);
      }
      ask(get, request, next, outbox);
    }
    const GetRequest::Progress progress = get.progress(view, moment.now);
    if (progress == GetRequest::Progress::kImpossible) {
      return finish(request, get_failure(get.question(), get.failure(view, "can't be read")), moment, outbox);
    }
    if (progress == GetRequest::Progress::kWaits) return set_alarm(request, get);
    get.resolve(view.hasher());
  }
  if (get.question().as<ForUpdate>() != nullptr) return hand_to_update(request, moment, outbox);
  if (get.is_comparison()) {
    repair(get, request, get.next_repairs(view), outbox);
    return forget(request);
  }
  if (get.plan().compared_afterwards != 0) return answer_early(request, get, moment, outbox);
  if (!advance_repair(request, get, moment, outbox)) set_alarm(request, get);
}

void Gets::answer_early(RequestNumber request, GetRequest& get, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  bool confirmed = false;
  if (planted(Plant::kConfirmNearestCopy)) confirmed = true;
  answer(get, get_reply(get, view, confirmed, milliseconds(moment.wall_now)), moment.now, outbox);
  if (!may_compare(get)) {
    repair(get, request, get.next_repairs(view), outbox);
    return forget(request);
  }
  compared_keys_.insert(get.question().place.identity);
  get.begin_comparison(moment.now + kComparisonTimeout);
  gets_.wake_by(request, get.question().deadline);
  advance(request, moment, outbox);
}

// Comparisons must not take the memory that the requests of clients need.
bool Gets::may_compare(const GetRequest& get) const {
  if (planted(Plant::kSkipLateRepair)) return false;
  return compared_keys_.size() < kComparisonsMax && !compared_keys_.contains(get.question().place.identity) &&
         environment_.held_bytes - get.held_bytes() < environment_.settings.bounds.held_bytes_max / 8;
}

// True when it was answered.
bool Gets::advance_repair(RequestNumber request, GetRequest& get, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  repair(get, request, get.next_repairs(view), outbox);
  const GetRequest::Confirmation confirmation = get.confirmation(view, moment.now);
  if (confirmation == GetRequest::Confirmation::kWaits) return false;
  const bool confirmed = confirmation == GetRequest::Confirmation::kConfirmed;
  const auto owners = static_cast<uint32_t>(get.plan().owners.size());
  if (!confirmed && get.plan().read_quorum >= majority_of(owners))
    environment_.statistics.count_unconfirmed();
  finish(request, get_reply(get, view, confirmed, milliseconds(moment.wall_now)), moment, outbox);
  return true;
}

void Gets::repair(const GetRequest& get, RequestNumber request, const std::vector<NodeId>& owners,
                  MessageOutbox& outbox) {
  if (owners.empty()) return;
  ReplicaPut copy = repair_of(get);
  copy.request = request;
  environment_.numbers.wake(request, get.question().deadline);  // A repair outlives its get.
  for (const NodeId owner : owners) {
    copy.place = owner == environment_.settings.self ? get.question().place : Place();
    repairs_.on_sent(owner, copy);
    outbox.send(owner, copy);
  }
}

Duration Gets::usual_of(NodeId node) const {
  const auto at = paces_.find(node);
  const Duration round_trip = environment_.view.round_trip(node);
  if (at != paces_.end() && at->second.answers)
    return std::max(round_trip + kHedgeAfterMin, at->second.answers->p95());
  if (round_trip > Duration::zero()) return round_trip + kHedgeAfterUnmeasured;
  const Duration of_others = usual_silence_.p95();
  return of_others == Duration() ? kHedgeAfterUnmeasured : std::max(kHedgeAfterMin, of_others);
}

void Gets::set_alarm(RequestNumber request, const GetRequest& get) {
  const std::optional<Time> alarm =
      get.next_alarm(environment_.view, [this](NodeId node) { return allowance(node); });
  if (alarm) gets_.wake_by(request, *alarm);
}

void Gets::on(ReplicaGetReply&& reply, Moment moment, MessageOutbox& outbox) {
  Pace& pace = pace_of(reply.replica);
  stalls_of(reply.replica, pace).on_heard(moment.now);
  auto* const at = gets_.find(reply.request);
  if (at == nullptr) {
    std::optional<ReplicaPut> copy = stragglers_.on(reply);
    if (!copy) return;
    copy->request = reply.request;
    repairs_.on_sent(reply.replica, *copy);
    if (reply.replica != environment_.settings.self) copy->place = Place();
    return outbox.send(reply.replica, std::move(*copy));
  }
  GetRequest& get = *at;
  const RequestNumber request = reply.request;
  const size_t held_before = get.held_bytes();
  if (const std::optional<Duration> took = get.on_reply(std::move(reply), moment.now)) {
    if (!pace.answers) pace.answers.emplace();
    pace.answers->add(*took);
  }
  environment_.held_bytes += get.held_bytes() - held_before;
  advance(request, moment, outbox);
}

void Gets::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  repairs_.on_ack(ack);
  auto* const at = gets_.find(ack.request);
  if (at == nullptr) return;
  if (ack.status.ok() && at->awaits_repair(ack.replica)) environment_.statistics.count_awaited_repair();
  at->on_repaired(ack.replica, ack.status);
  advance(ack.request, moment, outbox);
}

void Gets::finish(RequestNumber request, ClientReply&& reply, Moment moment, MessageOutbox& outbox) {
  const GetRequest& get = gets_.at(request);
  if (const auto* waiting = get.question().as<ForUpdate>()) {
    const RequestNumber update = waiting->update;
    environment_.held_bytes -= get.held_bytes();
    gets_.erase(request);
    return on_read_(update, std::move(reply.status), false, moment, outbox);
  }
  if (!get.is_comparison()) answer(get, std::move(reply), moment.now, outbox);
  forget(request);
}

void Gets::answer(const GetRequest& get, ClientReply&& reply, Time now, MessageOutbox& outbox) {
  reply.timing = {.read = now - get.started(), .last_owner = get.last_to_answer()};
  if (!reply.status.ok()) reply.timing.last_owner = get.awaited().empty() ? NodeId() : get.awaited().front();
  name_owner_at_fault(environment_.view, get.question().place.partition,
                      scope_of_read(get.question(), environment_.view).site, reply);
  if (get.question().shared_read() != 0)
    return on_shared_read_(get.question().shared_read(), std::move(reply));
  environment_.statistics.count(request_kind_of(get.question()), reply.status, now - get.started());
  environment_.answer(get.requester(), std::move(reply), outbox);
}

void Gets::forget(RequestNumber request) {
  const GetRequest& get = gets_.at(request);
  if (get.is_comparison()) compared_keys_.erase(get.question().place.identity);
  environment_.held_bytes -= get.held_bytes();
  if (get.resolved()) stragglers_.add(request, get);
  if (stragglers_.contains(request)) environment_.numbers.wake(request, get.question().deadline);
  gets_.erase(request);
}

void Gets::hand_to_update(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  const GetRequest get = gets_.take(request);
  environment_.held_bytes -= get.held_bytes();
  const bool confirmed =
      get.confirmation(environment_.view, moment.now) == GetRequest::Confirmation::kConfirmed;
  on_read_(std::get<ForUpdate>(get.question().purpose).update, get.record(), confirmed, moment, outbox);
}

void Gets::tick(Moment moment, MessageOutbox& outbox) {
  for (const RequestNumber request : gets_.take_due(moment.now)) wake(request, moment, outbox);
}

void Gets::wake(RequestNumber request, Moment moment, MessageOutbox& outbox) {
  stragglers_.expire(request, moment.now);
  repairs_.expire(request, moment.now);
  auto* const at = gets_.find(request);
  if (at == nullptr) return;
  GetRequest& get = *at;
  const RingView& view = environment_.view;
  if (moment.now < get.question().deadline) {
    gets_.wake_by(request, get.question().deadline);
    const bool hedges =
        !get.resolved() && get.mark_late(moment.now, [this](NodeId node) { return allowance(node); });
    if (hedges && !get.is_comparison()) {
      environment_.statistics.count_hedged();
      hedges_.on_hedge();
    }
    return advance(request, moment, outbox);
  }
  if (get.is_comparison()) return forget(request);
  if (!get.readable()) {
    return finish(request, get_failure(get.question(), get.failure(view, "timed out")), moment, outbox);
  }
  if (!get.resolved()) get.resolve(view.hasher());
  if (get.question().as<ForUpdate>() != nullptr) return hand_to_update(request, moment, outbox);
  finish(request, get_reply(get, view, false, milliseconds(moment.wall_now)), moment, outbox);
}

// A copy for an owner of the old ring isn't sent to it any more.
void Gets::on_ring(Moment moment, MessageOutbox& outbox) {
  stragglers_.clear();
  const RingDescription& ring = environment_.view.ring().description();
  std::erase_if(paces_, [&](const auto& pace) { return ring.find_member(pace.first) == nullptr; });
  for (const RequestNumber old : gets_.numbers()) {
    const GetRequest& get = gets_.at(old);
    if (get.is_comparison()) {
      forget(old);
      continue;
    }
    Result<GetRequest::Plan> plan = this->plan(get.question(), moment.now);
    if (!plan.ok()) {
      finish(old, get_failure(get.question(), plan.status()), moment, outbox);
      continue;
    }
    const RequestNumber request =
        insert(get.requester(), GetRequest::Question(get.question()), std::move(*plan), get.started());
    environment_.held_bytes -= get.held_bytes();
    gets_.erase(old);
    advance(request, moment, outbox);
  }
}

void Gets::on_view(Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  for (const RequestNumber request : gets_.numbers()) {
    GetRequest& get = gets_.at(request);
    for (const std::vector<NodeId>& list : {get.plan().owners, get.plan().other_list}) {
      for (const NodeId owner : list) {
        if (!view.is_reachable(owner)) get.on_failure(owner, unavailable("can't be reached"));
      }
    }
    advance(request, moment, outbox);
  }
}

void Gets::on_link_restored(NodeId node, MessageOutbox& outbox) {
  for (const RequestNumber request : gets_.numbers()) {
    const GetRequest& get = gets_.at(request);
    if (const std::optional<GetRequest::Ask> again = get.unanswered(node)) ask(get, request, *again, outbox);
    if (get.awaits_repair(node)) repair(get, request, {node}, outbox);
  }
}

void Gets::fail_all(const Status& why, MessageOutbox& outbox) {
  for (const RequestNumber request : gets_.numbers()) {
    const GetRequest& get = gets_.at(request);
    // Updates and the waiters of shared reads are failed by those who hold them.
    if (get.question().as<ForUpdate>() == nullptr && get.question().shared_read() == 0 &&
        !get.is_comparison())
      environment_.answer(get.requester(), get_failure(get.question(), unavailable(why.message())), outbox);
    environment_.held_bytes -= get.held_bytes();
    gets_.erase(request);
  }
  compared_keys_.clear();
  stragglers_.clear();
}

}  // namespace ringkv
