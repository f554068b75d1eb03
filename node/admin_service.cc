#include "node/admin_service.h"

#include <algorithm>
#include <utility>

#include "base/ring/dropped_buckets.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "node/membership/cluster_forcing.h"
#include "node/monitoring/views.h"
#include "node/security/security_requests.h"
#include "replication/topology/plan_outline.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/ring_plans.h"
#include "replication/topology/site_edits.h"
#include "ringkv/admin_input.h"

namespace ringkv {

AdminService::AdminService(Environment& environment, Life& life, ClusterMember& member, Doors& doors,
                           Parts parts, FirstMembers first_members)
    : environment_(environment),
      life_(life),
      member_(member),
      replies_(doors, life),
      parts_(std::move(parts)),
      compactions_(life, replies_, parts_.name),
      survey_(environment.clock, doors, life, member, parts_.keyring, parts_.fill_open_use),
      health_check_(environment.clock, doors, life, member, survey_, first_members) {}

void AdminService::on_tick(Time now) {
  compactions_.on_tick(now);
  survey_.on_tick(now);
}

void AdminService::serve(const Requester& requester, const ClientSecurity& request, Time deadline) {
  const auto answer = [this, requester](Result<SecurityReport> report) {
    report.ok() ? replies_.answer(requester, {}, *std::move(report))
                : replies_.answer(requester, report.status());
  };
  serve_security({member_, parts_.links, survey_, parts_.keyring, request, deadline, answer},
                 static_cast<bool>(requester.forwarded_by));
}

void AdminService::serve(const Requester& requester, const ClientStatus& request, Time deadline) {
  const auto answer = [this, requester](ClusterStatus status) {
    // The joins that a new cluster still expects count as a change, so that `kvctl wait joined` waits for
    // them.
    if (health_check_.is_forming()) status.change_under_way = true;
    replies_.answer(requester, {}, std::move(status));
  };
  if (!request.check_health) return answer(cluster_status(life_, member_, member_.self()));
  health_check_.run(deadline, answer);
}

void AdminService::serve(const Requester& requester, const ClientRing& request, Time) {
  replies_.answer(requester, {}, ring_info(life_.ring(), request.owners));
}

void AdminService::serve(const Requester& requester, const ClientRouting& request, Time) {
  const Ring& ring = life_.ring();
  SiteNumber site = ring.find_site(request.site) != nullptr ? request.site : life_.ring_view().own_site();
  if (request.site == kNoSite && !request.site_name.empty()) {
    const auto named = std::find_if(ring.sites().begin(), ring.sites().end(),
                                    [&](const Ring::Site& one) { return one.name == request.site_name; });
    if (named == ring.sites().end())
      return replies_.answer(requester, no_such_site(ring.description(), request.site_name));
    site = named->number;
  }
  replies_.answer(requester, {}, routing_table(ring, member_.states(), site));
}

void AdminService::serve(const Requester& requester, const ClientHistory&, Time) {
  replies_.answer(requester, {}, parts_.history());
}

void AdminService::serve(const Requester& requester, const ClientSurvey& request, Time) {
  if (!request.all_buckets && life_.ring().description().find_bucket(request.bucket) == nullptr)
    return replies_.answer(requester,
                           invalid_argument(cat("there is no bucket ", display_key(request.bucket)))
                               .with_reason(StatusReason::kNoSuchBucket));
  if (request.notes_backup()) {
    member_.note_backup({.finished_ms = request.finished_backup_ms,
                         .moment_ms = request.had_moment ? request.finished_backup_ms : 0,
                         .missed_moment_ms = request.missed_moment ? request.finished_backup_ms : 0,
                         .attempt_ms = request.begins_backup ? life_.moment().wall_now / 1000 : 0});
  }
  replies_.answer(requester, {}, survey_of(life_, member_, request));
}

void AdminService::serve(const Requester& requester, const ClientCut& request, Time deadline) {
  const Arrival arrival = life_.arrival(requester, deadline);
  if (request.action != ClientCut::Action::kTake) return life_.on_cut_request(arrival, request);
  CutKeeper::Take take{.survey = survey_of(life_, member_, {})};
  for (const Member& one : life_.ring().description().members) {
    const bool has_greeted = member_.greetings().features_of(one) != nullptr;
    if (has_greeted && !one.lost && life_.ring_view().is_reachable(one.node))
      take.members.push_back(one.node);
  }
  life_.on_cut_request(arrival, std::move(take));
}

void AdminService::serve(const Requester& requester, const ClientHotKeys& request, Time deadline) {
  const Coordinator& coordinator = life_.coordinator();
  const WallMicros wall_now = life_.arrival(requester, deadline).wall_now;
  replies_.answer(requester, {}, coordinator.hot_keys().report(request, coordinator.view(), wall_now));
}

void AdminService::serve(const Requester& requester, const ClientSlowRequests& request, Time) {
  SlowReport report = parts_.slow_log.report(request);
  for (const Member& member : life_.ring().description().members) report.members.push_back(member.name);
  replies_.answer(requester, {}, std::move(report));
}

void AdminService::serve(const Requester& requester, const ClientBuckets&, Time) {
  replies_.answer(requester, {}, bucket_infos(life_.ring().description()));
}

// The second half of the time is left for the change, or for the refusal to reach the client.
void AdminService::serve(const Requester& requester, const ClientCreateBucket& request, Time deadline) {
  if (refused_for_lack_of_voters(requester)) return;
  const Time now = environment_.clock.now();
  create_bucket(requester, request, now + (deadline - now) / 2, deadline);
}

void AdminService::create_bucket(const Requester& requester, const ClientCreateBucket& request,
                                 Time asks_until, Time deadline) {
  member_.change_and_spread_ring(creation_of(request), deadline, [=, this](const Status& created) {
    if (created.reason() != StatusReason::kDropUnconfirmed || environment_.clock.now() >= asks_until)
      return replies_.answer(requester, created);
    member_.spread_ring(asks_until, [=, this](const Status& spread) {
      if (!spread.ok()) return replies_.answer(requester, created);
      const auto can_be_asked = [this](const Member& one) { return member_.view().is_reachable(one.node); };
      const bool may_ask_again =
          std::ranges::all_of(unaware_of_drop(life_.ring().description(), known_epochs()), can_be_asked);
      create_bucket(requester, request, may_ask_again ? asks_until : environment_.clock.now(), deadline);
    });
  });
}

// The name is checked at each try, because another drop may come first.
RingEdit AdminService::creation_of(const ClientCreateBucket& request) const {
  return [this, request](const RingDescription& ring) -> Result<RingDescription> {
    const std::string& name = request.bucket.name;
    Result<RingDescription> next = new_bucket(request.bucket)(ring);
    if (!next.ok() || request.force) return next;
    if (request.unless_dropped && may_have_been_dropped(ring, name))
      return invalid_argument(cat("a bucket ", name, " may have been dropped"));
    if (Status status = check_name_is_free(ring, name, known_epochs()); !status.ok()) return status;
    return next;
  };
}

EpochOfMember AdminService::known_epochs() const {
  return [this](NodeId node) { return member_.epoch_of(node); };
}

void AdminService::serve(const Requester& requester, const ClientChangeBucket& request, Time deadline) {
  change_buckets(requester, changed_bucket(request.name, request.change), deadline);
}

// The call returns when the other members have the name too, because clients may ask any of them for it.
void AdminService::serve(const Requester& requester, const ClientRenameSite& request, Time deadline) {
  change_buckets(requester, renamed_site(request.name, request.new_name), deadline);
}

void AdminService::serve(const Requester& requester, const ClientDropBucket& request, Time deadline) {
  if (life_.ring().description().find_bucket(request.name) != nullptr)
    environment_.log.info("node", cat("an operator asks to drop bucket ", display_key(request.name)));
  change_buckets(requester, dropped_bucket(request.name), deadline);
}

void AdminService::serve(const Requester& requester, const ClientCompact&, Time deadline) {
  compactions_.add(requester, deadline);
}

void AdminService::serve(const Requester& requester, const ClientPartitionSizes&, Time) {
  replies_.answer(requester, {}, partition_sizes(life_.store().leaves()));
}

void AdminService::serve(const Requester& requester, const ClientPlanShow&, Time) {
  const PlanSight sight{.is_reachable = [this](NodeId node) { return member_.view().is_reachable(node); },
                        .state_of =
                            [this](NodeId node) {
                              return node == member_.self() ? &member_.states().own()
                                                            : member_.states().find(node);
                            }};
  PlanOutline outline = plan_outline(life_.ring().description(), sight);
  outline.report.bytes_per_second = life_.convergence().pace().bytes_per_second();
  replies_.answer(requester, {}, std::move(outline));
}

void AdminService::serve(const Requester& requester, const ClientPlan& request, Time deadline) {
  change_ring(requester, planned(request.steps), deadline);
}

// Who is up is asked at each try, of the ring that the commit is then tried on.
void AdminService::serve(const Requester& requester, const ClientCommitPlan& request, Time deadline) {
  change_ring(
      requester,
      [this, request](const RingDescription& ring) -> Result<RingDescription> {
        const CommitSight sight{
            .is_reachable = [this](NodeId node) { return member_.is_up(node); },
            .is_down = [this](NodeId node) { return member_.detector().health(node) == Health::kDown; }};
        if (ring.epoch == request.epoch) {
          if (Status status = check_commit(ring, sight); !status.ok()) return status;
        }
        return committed(request.epoch, request.commit_id)(ring);
      },
      deadline);
}

void AdminService::serve(const Requester& requester, const ClientCancelPlan& request, Time deadline) {
  change_ring(requester, withdrawn(request.epoch), deadline);
}

// A member that is down could not take its share, and the change would then hold up all others.
void AdminService::serve(const Requester& requester, const ClientLeave&, Time deadline) {
  const RingDescription& ring = life_.ring().description();
  const Member* self = ring.find_member(member_.self());
  if (self == nullptr || self->status == MemberStatus::kLeaving) {
    return replies_.answer(requester, unavailable(cat(parts_.name, " is handing over its data, and ",
                                                      "`kvctl plan show` says what it waits for")));
  }
  if (Status status = check_own_leave(ring, *self); !status.ok()) return replies_.answer(requester, status);
  for (const Member& other : ring.members) {
    if (!member_.is_up(other.node))
      return replies_.answer(requester, unavailable(cat(other.name, " is down, so it can't take over data")));
  }
  change_ring(requester, begun_own_leave(parts_.name), deadline);
}

void AdminService::serve(const Requester& requester, const ClientThrottle& request, Time) {
  const uint64_t limit = request.bytes_per_second;
  if (limit != 0 && (limit < TransferPace::kLeastLimit || limit > TransferPace::kMost)) {
    return replies_.answer(requester,
                           invalid_argument(cat("the throttle must be ", TransferPace::kLeastLimit, " to ",
                                                TransferPace::kMost, " bytes a second, or none")));
  }
  member_.limit_transfers(limit);
  environment_.log.info(
      "node",
      request.bytes_per_second == 0
          ? std::string("throttle set to auto: the transfer rate adapts to the client load")
          : cat("throttle set: each member receives at most ", request.bytes_per_second, " bytes a second"));
  replies_.answer(requester, {});
}

void AdminService::serve(const Requester& requester, const ClientPauseTasks& request, Time) {
  member_.pause_tasks(request.pause ? kTaskPause : Duration());
  environment_.log.info("node", request.pause ? "an operator pauses the members' tasks for an hour"
                                              : "an operator resumes the members' tasks");
  replies_.answer(requester, {});
}

void AdminService::serve(const Requester& requester, const ClientForceRing& request, Time deadline) {
  if (request.apply) {
    std::string names;
    for (const std::string& name : request.lost) names += " " + display_key(name);
    environment_.log.warning("node", cat("an operator forces the ring without", names));
  }
  force_ring(member_, environment_, request, deadline, [this, requester](Result<ForceReport> report) {
    if (!report.ok()) return replies_.answer(requester, report.status());
    replies_.answer(requester, {}, *std::move(report));
  });
}

// What can't be agreed on isn't proposed: what became of it would be unknown.
bool AdminService::refused_for_lack_of_voters(const Requester& requester) {
  const Status status = member_.check_voters_reachable();
  if (!status.ok()) replies_.answer(requester, status);
  return !status.ok();
}

void AdminService::change_ring(const Requester& requester, RingEdit edit, Time deadline) {
  if (refused_for_lack_of_voters(requester)) return;
  member_.change_ring(std::move(edit), deadline,
                      [this, requester](Status status) { replies_.answer(requester, std::move(status)); });
}

void AdminService::change_buckets(const Requester& requester, RingEdit edit, Time deadline) {
  if (refused_for_lack_of_voters(requester)) return;
  member_.change_and_spread_ring(std::move(edit), deadline, [this, requester](Status status) {
    replies_.answer(requester, std::move(status));
  });
}

void AdminService::serve(const Requester& requester, const ClientFault& request, Time deadline) {
  if (!parts_.enable_faults) {
    return replies_.answer(
        requester,
        forbidden(
            cat(parts_.name, " does not allow fault injection; for tests, start it with --enable-faults")));
  }
  const Member* peer = life_.ring().description().find_member(request.peer);
  const bool cuts_traffic = request.kind == ClientFault::Kind::kDrop ||
                            request.kind == ClientFault::Kind::kDelay ||
                            request.kind == ClientFault::Kind::kDropOutgoing;
  if ((cuts_traffic || request.kind == ClientFault::Kind::kClock) && peer == nullptr) {
    return replies_.answer(
        requester, invalid_argument(cat(display_key(request.peer), " is not a member of the cluster")));
  }
  if (request.kind == ClientFault::Kind::kClock && peer->node != member_.self()) {
    return life_.forward(life_.arrival(requester, deadline), {.body = request, .timeout = {}}, peer->node);
  }
  if (cuts_traffic && peer->node == member_.self()) {
    return replies_.answer(requester,
                           invalid_argument(cat(display_key(request.peer),
                                                " is not a member of the cluster, or is this node itself")));
  }
  replies_.answer(requester, {});
  apply(request, peer);
}

void AdminService::apply(const ClientFault& fault, const Member* peer) {
  const auto warn = [this](const std::string& what) { environment_.log.warning("node", what); };
  switch (fault.kind) {
    case ClientFault::Kind::kHeal:
      parts_.faults.heal();
      return warn("injected faults cleared");
    case ClientFault::Kind::kDrop:
      parts_.faults.drop(peer->node);
      return warn(cat("injected fault: traffic with ", peer->name, " is dropped"));
    case ClientFault::Kind::kDropOutgoing:
      parts_.faults.drop_outgoing(peer->node);
      return warn(cat("injected fault: messages to ", peer->name, " are dropped"));
    case ClientFault::Kind::kDelay:
      parts_.faults.delay(peer->node, std::chrono::milliseconds(fault.delay_ms));
      return warn(cat("injected fault: traffic with ", peer->name, " is delayed"));
    case ClientFault::Kind::kClock:
      parts_.clock.skew(fault.offset_ms * 1000);
      return warn(cat("injected fault: the clock is shifted by ", fault.offset_ms, " ms"));
    case ClientFault::Kind::kDiskFull:
    case ClientFault::Kind::kDiskFree:
      return parts_.disk_space.simulate_full(life_, fault.kind == ClientFault::Kind::kDiskFull);
  }
}

void AdminService::serve(const Requester& requester, const ClientStatistics& request, Time) {
  Statistics statistics = parts_.metrics().statistics();
  if (request.reset_latencies) life_.coordinator().statistics().reset_latencies();
  replies_.answer(requester, {}, std::move(statistics));
}

}  // namespace ringkv
