#include "node/membership/newcomers.h"

#include <utility>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/join_batch.h"
#include "replication/topology/labels.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/ring_keys.h"
#include "replication/topology/ring_plans.h"
#include "replication/topology/site_edits.h"
#include "storage/engine/data_directory.h"
#include "wire/client/wire_codec.h"

namespace ringkv {
namespace {

constexpr Duration kReachBackWithin = std::chrono::seconds(1);
// A large cluster proposes a ring once no further node has come for this long. With data it waits for those
// that ask only every second, because a node that misses this change must wait until its data has moved.
constexpr Duration kQuietWithoutData = std::chrono::milliseconds(200);
constexpr Duration kQuietWithData = std::chrono::milliseconds(1500);

std::string_view name_of(PlacerKind placer) { return placer == PlacerKind::kHashed ? "hashed" : "balanced"; }

template <class Given, class Text>
Status check_setting(std::string_view flag, const std::optional<Given>& given, const Given& of_ring,
                     Text text) {
  if (!given || *given == of_ring) return {};
  return invalid_argument(cat("--", flag, " ", text(*given), " does not match this cluster, which has ",
                              text(of_ring), ": leave the flag out, or join another cluster"));
}

std::string setting_text(uint32_t value) { return std::to_string(value); }

// --replicas counts the copies in the joiner's site.
Status check_joiners_replicas(const JoinRequest& request, const std::string& site,
                              const RingDescription& ring) {
  if (!request.replicas) return {};
  uint32_t copies = site_named(ring, site).replicas;
  if (copies == 0 && ring.change) copies = site_named(*ring.change, site).replicas;
  if (copies == *request.replicas) return {};
  if (copies == 0) {
    // The plan that creates the site decides, and the node is checked when it asks again after that.
    if (ring.open || request.plan_only || *request.replicas == ring.replicas) return {};
    return invalid_argument(cat("--replicas ", *request.replicas, " does not match the ", ring.replicas,
                                " copies with which the new site ", site,
                                " begins: leave the flag out, and then use `kvctl plan replicas ",
                                *request.replicas, " --site ", site, "`"));
  }
  if (all_sites(ring).size() == 1) return check_setting("replicas", request.replicas, copies, &setting_text);
  return invalid_argument(cat("--replicas ", *request.replicas, " does not match site ", site, ", which has ",
                              copies, ": leave the flag out"));
}

// What was given to the joiner must be the ring's: nobody should find out later that he got something else.
Status check_settings(const JoinRequest& request, const std::string& site, const RingDescription& ring) {
  if (Status status = check_joiners_replicas(request, site, ring); !status.ok()) return status;
  if (Status status = check_setting("partitions", request.partitions, ring.partitions(), &setting_text);
      !status.ok())
    return status;
  return check_setting("placer", request.placer, ring.placer,
                       [](PlacerKind placer) { return std::string(name_of(placer)); });
}

Status check_versions(const JoinRequest& request) {
  if (request.protocol != kProtocolVersion || request.format != kFormatVersion) {
    return invalid_argument(cat("the joining node has protocol ", request.protocol, " and data format ",
                                request.format, ", but this cluster has protocol ", kProtocolVersion,
                                " and data format ", kFormatVersion, ": use the same release"));
  }
  if (Status status = check_name("node name", request.name); !status.ok()) return status;
  if (Status status = check_name("rack", request.rack); !status.ok()) return status;
  if (Status status = check_site_and_host(request.site, request.host); !status.ok()) return status;
  if (!(request.weight > 0 && request.weight <= 100))
    return invalid_argument(cat("weight must be above 0 and at most 100, not ", request.weight));
  return {};
}

JoinAnswer refusal(Status why) {
  JoinAnswer answer;
  answer.status = std::move(why);
  return answer;
}

// The ring can't take it now: another change, or a plan, comes first.
JoinAnswer refusal_by_ring(Status why) {
  JoinAnswer answer = refusal(std::move(why));
  answer.not_yet = answer.status.code() == StatusCode::kUnavailable;
  return answer;
}

JoinAnswer told_to_wait(const JoinRequest& request, const RingDescription& ring) {
  const std::string& name = request.name;
  if (const Member* waiting = ring.find_waiting(name); waiting != nullptr && founds_site(ring, *waiting)) {
    return refusal_by_ring(
        unavailable(cat("a plan must create its site ", waiting->site, ", because the cluster has only ",
                        names_of_sites(ring), ": run `kvctl plan join ", name,
                        "` and the same for the site's other nodes, `kvctl plan replicas ",
                        request.replicas.value_or(ring.replicas), " --site ", waiting->site,
                        "`, and then `kvctl plan commit`")));
  }
  return refusal_by_ring(
      unavailable(cat("a plan must add it: run `kvctl plan join ", name, "` or `kvctl plan replace OLD ",
                      name, "`, and then `kvctl plan commit`")));
}

// A feature may be recorded while the join is under way, so the ring that the edit is tried on decides.
RingEdit if_it_has_the_features(const JoinRequest& request, RingEdit edit) {
  return [name = request.name, features = request.features,
          edit = std::move(edit)](const RingDescription& ring) -> Result<RingDescription> {
    if (Status status = check_features(ring, name, features); !status.ok()) return status;
    return edit(ring);
  };
}

// A node that gives no site keeps the one that the ring lists it with, or else gets the ring's only one. The
// result therefore holds only for this ring.
Result<JoinCandidate> candidate_of(const JoinRequest& request, const RingDescription& ring) {
  const Member* listed = ring.find_member(request.name);
  if (listed == nullptr) listed = ring.find_waiting(request.name);
  const Result<std::string> site =
      site_of_joiner(ring, request.site.empty() && listed != nullptr ? listed->site : request.site);
  if (!site.ok()) return site.status();
  Member member{.node = request.node,
                .disk = request.disk,
                .name = request.name,
                .rack = request.rack,
                .weight = request.weight};
  set_site_and_host(member, *site, request.host);
  const bool plan_only = request.plan_only || (ring.open && founds_site(ring, member));
  return JoinCandidate{std::move(member), plan_only, nullptr};
}

// Admits only this node, or lists it as waiting.
RingEdit admitted_alone(const JoinRequest& request) {
  return [request](const RingDescription& ring) -> Result<RingDescription> {
    const Result<JoinCandidate> joiner = candidate_of(request, ring);
    if (!joiner.ok()) return joiner.status();
    const Member& member = joiner->member;
    return (joiner->plan_only ? waits(member) : ring.open ? queued_join(member) : joined(member))(ring);
  };
}

Status check_joiners_host(const Member& joiner, std::vector<Member> members) {
  members.push_back(joiner);
  return check_hosts(members);
}

Applicant applicant_of(const JoinRequest& request) {
  return {request.name, request.disk, request.proved, request.token, request.proven_authority};
}

PeerState state_of(const JoinRequest& request, NodeId node) {
  PeerState state;
  state.node = node;
  state.boot = request.boot;
  state.peer_address = request.peer_address;
  state.client_address = request.client_address;
  return state;
}

}  // namespace

Status Newcomers::check_proof(const JoinRequest& request) const {
  return check_applicant(member_.ring().description(), applicant_of(request), member_.wall_now() / 1000);
}

RingEdit Newcomers::guarded(const JoinRequest& request, RingEdit edit) const {
  return if_it_has_the_features(
      request, with_key_of(applicant_of(request), member_.wall_now() / 1000, std::move(edit)));
}

// The proof is checked again, because the cluster may have enabled TLS since the request came.
JoinAnswer Newcomers::accepted(const JoinRequest& request) const {
  if (Status status = check_proof(request); !status.ok()) return refusal(std::move(status));
  JoinAnswer answer;
  answer.description = member_.ring().encoded();
  answer.peers = member_.states();
  // All in one message, which those lists could burst; a newcomer has no use for them yet.
  for (PeerState& peer : answer.peers) {
    peer.given_up.clear();
    peer.hint_waits.clear();
  }
  return answer;
}

void Newcomers::on_join(const JoinRequest& request, Answer answer) {
  const RingDescription& ring = member_.ring().description();
  if (Status status = check_versions(request); !status.ok()) return answer(refusal(std::move(status)));
  if (Status status = check_features(ring, request.name, request.features); !status.ok())
    return answer(refusal(std::move(status)));
  if (Status status = check_proof(request); !status.ok()) return answer(refusal(std::move(status)));
  const ringkv::Member* same_name = ring.find_member(request.name);
  if (same_name == nullptr) return on_new_name(request, answer);
  if (Status status = check_settings(request, same_name->site, ring); !status.ok())
    return answer(refusal(std::move(status)));
  // A plan has taken it in, or it has joined and the answer got lost.
  if (same_name->disk == request.disk) {
    learn_address(request);
    return answer(accepted(request));
  }
  take_place(request, *same_name, answer);
}

// These checks come before anything is waited for. The edit repeats them.
void Newcomers::on_new_name(const JoinRequest& request, const Answer& answer) {
  const RingDescription& ring = member_.ring().description();
  const Result<JoinCandidate> joiner = candidate_of(request, ring);
  if (!joiner.ok()) return answer(refusal(joiner.status()));
  if (Status status = check_settings(request, joiner->member.site, ring); !status.ok())
    return answer(refusal(std::move(status)));
  // With --plan-only, the plan may remove the member whose host is in conflict.
  if (Status status = request.plan_only ? Status() : check_joiners_host(joiner->member, ring.members);
      !status.ok())
    return answer(refusal(std::move(status)));
  if (joiner->plan_only) {
    const Result<RingDescription> next = waits(joiner->member)(ring);
    if (!next.ok()) return answer(refusal_by_ring(next.status()));
    if (*next == ring) return answer(told_to_wait(request, ring));
  } else if (!may_queue(ring, joiner->member)) {
    if (Status status = check_may_join(ring, joiner->member); !status.ok())
      return answer(refusal_by_ring(std::move(status)));
  }
  queue_.has(request) ? enqueue(request, answer) : reach_back(request, answer);
}

// Whoever can't be reached would only ever be DOWN; and another node at that address isn't he.
void Newcomers::reach_back(const JoinRequest& request, const Answer& answer) {
  links_.identify(
      request.peer_address, request.node, kReachBackWithin,
      [this, alive = alive_, request, answer](const Result<PeerWelcome>& found) {
        if (!*alive) return;
        if (found.ok() && found->node == request.node) return enqueue(request, answer);
        answer(refusal(unavailable(
            cat("node ", request.name, " can't be reached back at ", request.peer_address, " (",
                found.ok() ? cat("node ", found->name, " is there") : found.status().message(),
                "): the members must be able to connect to it; check --peer and --advertise-peer"))));
      },
      request.proved.name);
}

void Newcomers::enqueue(const JoinRequest& request, const Answer& answer) {
  const RingDescription& ring = member_.ring().description();
  const Result<JoinCandidate> joiner = candidate_of(request, ring);
  if (!joiner.ok()) return answer(refusal(joiner.status()));
  if (Status status = check_voters(admitted_alone(request)); !status.ok())
    return answer(refusal(std::move(status)));
  // A node that is told to wait doesn't give up. That is wrong while the members fail to agree.
  const auto answer_honestly = [this, answer](JoinAnswer given) {
    answer(given.not_yet && !undecided_.ok() ? refusal(undecided_) : std::move(given));
  };
  queue_.add(request, answer_honestly, member_.now());
  propose_if_due(member_.now());
}

void Newcomers::on_tick(Time now) {
  queue_.on_tick(now);
  propose_if_due(now);
}

void Newcomers::propose_if_due(Time now) {
  const RingDescription& ring = member_.ring().description();
  const Duration quiet = ring.open ? kQuietWithData : kQuietWithoutData;
  if (proposing_ || !queue_.is_due(ring.members.size() < kSmallClusterMembers ? Duration() : quiet, now))
    return;
  proposing_ = true;
  member_.change_ring(
      [this](const RingDescription& present) -> Result<RingDescription> {
        return with_queue_admitted(present);
      },
      [this, alive = alive_](const Status& status) {
        if (*alive) on_decided(status);
      });
}

// This runs again whenever another ring comes first, and then takes those that have come since.
RingDescription Newcomers::with_queue_admitted(const RingDescription& ring) {
  std::vector<JoinQueue::Asker> askers;
  std::vector<JoinCandidate> candidates;
  judged_.clear();
  for (const JoinQueue::Asker& asker : queue_.undecided()) {
    Result<JoinCandidate> candidate = candidate_of(asker.request, ring);
    if (!candidate.ok()) {
      judged_.emplace_back(asker, candidate.status());
      continue;
    }
    askers.push_back(asker);
    candidates.push_back(*std::move(candidate));
    candidates.back().guard = [this, request = asker.request](RingEdit edit) {
      return guarded(request, std::move(edit));
    };
  }
  JoinBatch batch = join_batch(ring, candidates);
  for (size_t i = 0; i < askers.size(); ++i) {
    if (const std::optional<Status>& outcome = batch.outcomes[i]) judged_.emplace_back(askers[i], *outcome);
  }
  return std::move(batch.ring);
}

// The next proposal waits for a tick, because the ring changer is still in its own call.
void Newcomers::on_decided(const Status& status) {
  proposing_ = false;
  undecided_ = status.code() == StatusCode::kUnknownOutcome ? status : Status();
  const auto judged = std::exchange(judged_, {});
  // Each answer must carry the addresses of all the others.
  for (const auto& [asker, outcome] : judged) learn_address(asker.request);
  for (const auto& [asker, outcome] : judged) {
    if (!outcome.ok() || !status.ok()) {
      queue_.decide(asker.ticket, refusal_by_ring(outcome.ok() ? status : outcome));
    } else {
      const JoinRequest& request = asker.request;
      const RingDescription& ring = member_.ring().description();
      const bool must_wait = request.plan_only || ring.find_member(request.name) == nullptr;
      queue_.decide(asker.ticket, must_wait ? told_to_wait(request, ring) : accepted(request));
    }
  }
}

void Newcomers::learn_address(const JoinRequest& request) {
  const ringkv::Member* member = member_.ring().description().find_member(request.name);
  if (member != nullptr && member->disk == request.disk) member_.learn(state_of(request, member->node));
}

// Without a majority the proposal would outlast the joiner's request, and the joiner would never learn why.
// Only voters that are DOWN count as missing, because one that has just joined is unreachable for a moment.
Status Newcomers::check_voters(const RingEdit& edit) const {
  const RingDescription& ring = member_.ring().description();
  size_t voters = 0;
  std::vector<ringkv::Member> down;
  for (const ringkv::Member& member : ring.members) {
    if (!member.voter) continue;
    ++voters;
    if (member.node != member_.self && member_.health(member.node) == Health::kDown) down.push_back(member);
  }
  // An edit that fails has its own reason, for which no vote is needed.
  if (2 * down.size() < voters || !edit(ring).ok()) return {};
  return unavailable(cat(
      "a join needs ", voters / 2 + 1, " of the ", voters, " voters, and these are down: ", names_of(down),
      ". Start them with their data directories, or see `kvctl ring force --help` if those are lost"));
}

// An empty directory under the name of a member: it takes that member's place if that is DOWN and nobody
// answers where it was.
void Newcomers::take_place(const JoinRequest& request, const ringkv::Member& member, const Answer& answer) {
  const Address address = member_.address(member.node);
  const Status in_use = forbidden(cat("the name ", member.name, " is used by the running node at ", address,
                                      ". Choose another name for the node at ", request.peer_address,
                                      " with --name. To replace the running node, stop it first"));
  if (member.node == member_.self) return answer(refusal(in_use));
  const auto ask = [this, alive = alive_, request, answer, in_use, member](const Result<PeerWelcome>& found) {
    if (!*alive) return;
    if (found.ok() && found->node == member.node) return answer(refusal(in_use));
    if (Status status =
            check_same_site_and_host(member, request.site, request.keep_labels ? "" : request.host);
        !status.ok())
      return answer(refusal(std::move(status)));
    if (!request.keep_labels && (member.rack != request.rack || member.weight != request.weight)) {
      return answer(refusal(invalid_argument(cat(
          "member ", member.name, " is in rack ", member.rack, " with weight ", member.weight,
          ", but the joining node has the same name with rack ", request.rack, " and weight ", request.weight,
          ". To replace that member, use its --rack and --weight. To add a node, choose another name with "
          "--name"))));
    }
    if (member_.health(member.node) != Health::kDown) {
      return answer(refusal(unavailable(cat(
          "the name ", member.name,
          " belongs to a member that doesn't answer but isn't known to be down yet. To replace that member, "
          "try again in a few seconds. To add a node, choose another name with --name"))));
    }
    links_.identify(
        request.peer_address, request.node, kReachBackWithin,
        [this, alive, request, answer, lost = member.disk](const Result<PeerWelcome>& back) {
          if (!*alive) return;
          if (back.ok()) return replace(request, lost, answer);
          answer(refusal(
              unavailable(cat("node ", request.name, " can't be reached back at ", request.peer_address, " (",
                              back.status().message(), "): check --peer and --advertise-peer"))));
        },
        request.proved.name);
  };
  if (address.empty()) return ask(unavailable("its address is not known"));
  links_.identify(address, member.node, kReachBackWithin, ask);
}

void Newcomers::replace(const JoinRequest& request, DiskId lost, const Answer& answer) {
  RingEdit edit = replaced_disk(request.name, lost, request.disk);
  if (Status status = check_voters(edit); !status.ok()) return answer(refusal(std::move(status)));
  member_.change_ring(guarded(request, std::move(edit)),
                      [this, alive = alive_, request, answer](Status status) {
                        if (!*alive) return;
                        if (!status.ok()) return answer(refusal_by_ring(std::move(status)));
                        learn_address(request);
                        answer(accepted(request));
                      });
}

}  // namespace ringkv
