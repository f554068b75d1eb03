#include "replication/convergence/rounds.h"

#include <algorithm>
#include <utility>

#include "base/environment/random.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "replication/convergence/fullest_group.h"

namespace ringkv {
namespace {

constexpr Duration kRetryAfter = std::chrono::seconds(1);
constexpr Duration kSoon = std::chrono::milliseconds(100);
constexpr Duration kPullRestMax = std::chrono::minutes(10);
constexpr size_t kRepairsMax = 16;

// A round with a source that is being filled reads all that it lacks still, to learn whether it has let any
// of it go. One after the other they would keep disk and core busy for as long as the filling lasts.
// A large group that is written all the time is likewise read in full by each round.
Duration rest_after(const Pull& pull) {
  constexpr Duration kRestPerKey = std::chrono::microseconds(20);  // some eight times what reading it takes
  constexpr uint64_t kBytesOfKey = 200;                            // So many bytes count as one more key.
  const PartitionRound::Counts& counts = pull.counts();
  const uint64_t keys =
      std::max({counts.keys_ahead, counts.bytes_ahead / kBytesOfKey, counts.keys_in_windows});
  return std::min(kPullRestMax, kRestPerKey * static_cast<int64_t>(keys));
}

// The own replica would refuse the records of a partition that this node doesn't own.
void drop_foreign(const RingView& view, std::vector<Partition>& partitions) {
  std::erase_if(partitions, [&view](Partition partition) {
    return partition >= view.ring().partitions() || !view.ring().is_owner(view.self(), partition);
  });
}

void add_fullest_group(const ConvergenceEnvironment& environment, TransferReport& report) {
  const FullLeaf fullest =
      fullest_own_leaf(environment.view, environment.store, environment.settings.leaf_limits);
  report.fullest_group_percent = fullest.percent;
  report.fullest_group_partition = fullest.leaf / kLeavesPerPartition;
  const GroupsByLeaf* names = environment.settings.group_names;
  if (fullest.percent == 0 || names == nullptr || !names->contains(fullest.leaf)) return;
  const GroupName& name = names->at(fullest.leaf);
  report.fullest_group_bucket = name.bucket;
  // The role `monitor` gets this report, and must not see a part of a key.
  if (!name.bucket.empty() && !environment.view.ring().description().security.is_on())
    report.fullest_group = display_key(name.group);
}

void add_limited_buckets(const ConvergenceEnvironment& environment, TransferReport& report) {
  if (environment.settings.bucket_sizes == nullptr) return;
  for (const auto& [stored_name, bytes] : *environment.settings.bucket_sizes) {
    if (const BucketDescription* bucket =
            environment.view.ring().description().find_stored_bucket(stored_name))
      report.limited_buckets.push_back({bucket->name, bytes});
  }
}

}  // namespace

// Not all nodes at one time, nor one node from all others.
Duration Rounds::jittered(NodeId source) {
  const Duration interval = environment_.settings.round_interval;
  SeededRandom random(environment_.settings.boot.value ^ source.value ^ ++last_pull_);
  return interval * 3 / 4 +
         Duration(static_cast<int64_t>(random.next() % (static_cast<uint64_t>(interval.count()) / 2 + 1)));
}

void Rounds::learn_sources(Moment moment) {
  const RingView& view = environment_.view;
  if (sources_epoch_ == view.ring().epoch()) return;
  sources_epoch_ = view.ring().epoch();
  starts_at_ = {};
  std::map<NodeId, Source> before = std::exchange(sources_, {});
  for (const Member& member : view.ring().description().members) {
    if (member.node == view.self()) continue;
    Source& source = sources_[member.node];
    if (const auto known = before.find(member.node); known != before.end()) source = known->second;
    source.shares = !view.shared_with(member.node).empty();
    source.last_complete.reset();
    SeededRandom random(environment_.settings.boot.value ^ member.node.value);
    // New rings must not put a round off for ever.
    const Time spread_at = moment.now + kSoon + Duration(static_cast<int64_t>(random.next() % 900'000));
    const bool is_planned = before.contains(member.node) && source.next_at > moment.now;
    source.next_at = is_planned ? std::min(source.next_at, spread_at) : spread_at;
  }
}

void Rounds::tick(Moment moment, MessageOutbox& outbox) {
  learn_sources(moment);
  for (auto& [id, pull] : pulls_) pull.tick(moment, outbox);
  take_ended(moment, outbox);
  // Without an interval, too, a change of the ring takes over what it must.
  const bool is_wanted = environment_.settings.round_interval > Duration() ||
                         environment_.takeover.partitions() > 0 || is_requested_;
  if (is_wanted && moment.now >= starts_at_) start_due(moment, outbox);
  poll_neighbours(moment, outbox);
  for (const NodeId member : environment_.hints_first.poll(moment.now)) poll(member, outbox);
  answer_repairs(moment, outbox);
}

void Rounds::start_due(Moment moment, MessageOutbox& outbox) {
  const bool is_periodic = environment_.settings.round_interval > Duration();
  const bool is_in_need = environment_.takeover.partitions() > 0 || environment_.wholeness.incomplete() > 0;
  starts_at_ = Time::max();
  for (auto& [node, source] : sources_) {
    if (moment.now >= source.next_at && environment_.view.is_reachable(node)) {
      const bool rests = moment.now < source.rests_until && !is_in_need;
      source.next_at = moment.now + (is_periodic ? jittered(node) : kRetryAfter);
      if (!rests && !pulls_all_of(node)) pulls_.at(start(node, {}, moment, outbox)).set_periodic();
      ask_to_vouch(node, moment, outbox);
    }
    starts_at_ = std::min(starts_at_, source.next_at);
  }
}

// The answer to a question about no partition has only the reports (site_refill.h, hints_first.h).
void Rounds::poll(NodeId member, MessageOutbox& outbox) {
  if (poll_number_ == 0) poll_number_ = environment_.next_number();
  outbox.send(member, RoundCompare{.round = poll_number_, .level = DigestLevel::kPartitions, .ids = {}});
}

void Rounds::poll_neighbours(Moment moment, MessageOutbox& outbox) {
  if (moment.now < polls_at_) return;
  for (const NodeId neighbour : environment_.refill.poll()) {
    polls_at_ = moment.now + SiteRefill::kPollPause;
    poll(neighbour, outbox);
  }
}

void Rounds::pull_from_neighbour(NodeId neighbour, Moment moment, MessageOutbox& outbox) {
  const auto is_from_there = [neighbour](const auto& pull) { return pull.second.source() == neighbour; };
  if (!environment_.puts_refused.empty() || std::any_of(pulls_.begin(), pulls_.end(), is_from_there)) return;
  std::vector<Partition> partitions = environment_.refill.to_pull_from(neighbour);
  if (!partitions.empty()) start(neighbour, std::move(partitions), moment, outbox);
}

// A periodic comparison goes on by its answers, and waits seconds for each.
bool Rounds::is_idle() const {
  return repairs_.empty() && std::all_of(pulls_.begin(), pulls_.end(), [](const auto& entry) {
           const Pull& pull = entry.second;
           return pull.is_of_all() && pull.differing() == 0 && pull.to_do() == 0;
         });
}

bool Rounds::pulls_all_of(NodeId source) const {
  return std::any_of(pulls_.begin(), pulls_.end(), [source](const auto& pull) {
    return pull.second.source() == source && pull.second.is_of_all();
  });
}

void Rounds::ask_to_vouch(NodeId source, Moment moment, MessageOutbox& outbox) {
  const bool is_asked = std::any_of(pulls_.begin(), pulls_.end(), [source](const auto& pull) {
    return pull.second.source() == source && pull.second.is_for_vouching();
  });
  auto unvouched = environment_.unvouched.extract(source);
  if (is_asked || unvouched.empty()) return;
  std::vector<Partition> named;
  for (const auto& [partition, wanted] : unvouched.mapped()) named.push_back(partition);
  start(source, std::move(named), moment, outbox, std::move(unvouched.mapped()));
}

uint64_t Rounds::start(NodeId source, std::vector<Partition> named, Moment moment, MessageOutbox& outbox,
                       Pull::Vouched vouched) {
  const uint64_t id = ++last_pull_;
  Pull& pull =
      pulls_.try_emplace(id, environment_, open_, source, std::move(named), moment, std::move(vouched))
          .first->second;
  pull.start(moment, outbox);
  return id;
}

void Rounds::soon(NodeId source, Moment moment) {
  const auto at = sources_.find(source);
  if (at == sources_.end()) return;
  at->second.next_at = std::min(at->second.next_at, moment.now + kSoon);
  starts_at_ = std::min(starts_at_, at->second.next_at);
}

void Rounds::void_pulls_of(NodeId source, const Status& why) {
  for (auto& [id, pull] : pulls_) {
    if (pull.source() == source) pull.make_void(why);
  }
}

void Rounds::set_ring(Moment, MessageOutbox&) { make_void(unavailable("the ring has changed")); }

void Rounds::make_void(const Status& why) {
  for (auto& [id, pull] : pulls_) pull.make_void(why);
}

void Rounds::set_reachable(NodeId node, bool reachable, Moment moment, MessageOutbox&) {
  if (reachable) return soon(node, moment);
  for (auto& [id, pull] : pulls_) {
    if (pull.source() == node) pull.fail(unavailable("can't be reached"));
  }
}

void Rounds::on_link_restored(NodeId node, Moment moment, MessageOutbox&) {
  void_pulls_of(node, unavailable("the connection was interrupted"));
  soon(node, moment);
}

void Rounds::on_boot(NodeId node, Moment moment, MessageOutbox&) {
  void_pulls_of(node, unavailable("has restarted"));
  if (const auto at = sources_.find(node); at != sources_.end()) at->second.last_complete.reset();
  soon(node, moment);
}

void Rounds::on(NodeId from, RoundDigests digests, Moment moment, MessageOutbox& outbox) {
  environment_.refill.on_report(from, digests);
  environment_.hints_first.on_report(from, digests, moment.now);
  if (digests.round == poll_number_) return pull_from_neighbour(from, moment, outbox);
  for (auto& [id, pull] : pulls_) {
    if (pull.source() == from && pull.on(digests, moment, outbox)) return;
  }
}

void Rounds::on(NodeId from, RoundLeaves leaves, Moment moment, MessageOutbox& outbox) {
  for (auto& [id, pull] : pulls_) {
    if (pull.source() == from && pull.on(leaves, moment, outbox)) return;
  }
}

void Rounds::on(NodeId from, RoundSlice slice, Moment moment, MessageOutbox& outbox) {
  for (auto& [id, pull] : pulls_) {
    if (pull.source() == from && pull.on(slice, moment, outbox)) return;
  }
}

bool Rounds::on(RangeRead& read, Moment moment, MessageOutbox& outbox) {
  return std::any_of(pulls_.begin(), pulls_.end(),
                     [&](auto& pull) { return pull.second.on(read, moment, outbox); });
}

bool Rounds::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  return std::any_of(pulls_.begin(), pulls_.end(),
                     [&](auto& pull) { return pull.second.on(ack, moment, outbox); });
}

void Rounds::on_committed(BatchNumber batch, MessageOutbox& outbox) {
  for (auto& [id, pull] : pulls_) pull.on_committed(batch, outbox);
}

void Rounds::take_ended(Moment moment, MessageOutbox& outbox) {
  for (auto at = pulls_.begin(); at != pulls_.end();) {
    if (!at->second.ended()) {
      ++at;
      continue;
    }
    take(at->first, at->second, moment, outbox);
    at = pulls_.erase(at);
    const auto has_work = [](const auto& pull) { return pull.second.to_do() > 0; };
    if (std::none_of(pulls_.begin(), pulls_.end(), has_work)) open_.forecast = {};
  }
}

void Rounds::take(uint64_t id, const Pull& pull, Moment moment, MessageOutbox& outbox) {
  const PartitionRound::Counts& counts = pull.counts();
  if (!pull.is_void()) count(pull, moment);
  environment_.missing.on_pull_ended(pull.source());
  end_offer(id, pull, outbox);
  for (Repair& repair : repairs_) {
    if (std::find(repair.pulls.begin(), repair.pulls.end(), id) == repair.pulls.end()) continue;
    repair.report.differences += counts.differences;
    repair.report.keys_sent += counts.keys;
    repair.report.bytes_sent += counts.bytes;
  }
  if (pull.is_void() && sources_.contains(pull.source()) && environment_.view.is_reachable(pull.source())) {
    return begin_anew(id, pull, moment, outbox);
  }
  for (Repair& repair : repairs_) {
    if (std::erase(repair.pulls, id) == 0) continue;
    repair.report.partitions += pull.partitions();
    for (const Partition partition : pull.pulled()) {
      if (const auto at = repair.to_accept.find(partition); at != repair.to_accept.end())
        at->second.push_back(pull.source());
    }
    if (pull.status().ok()) continue;
    repair.report.partial = true;
    repair.report.problems.push_back(
        cat(environment_.view.name_of(pull.source()), ": ", pull.status().message()));
  }
}

// Its sender offers again what it isn't told of.
void Rounds::on(NodeId from, RangesOffered offered, Moment moment, MessageOutbox& outbox) {
  drop_foreign(environment_.view, offered.partitions);
  if (offered.partitions.empty() || offers_.contains(from)) return;
  offers_[from] = {start(from, std::move(offered.partitions), moment, outbox), offered.epoch};
}

// Its sender lets go of them: they must be on disk here.
void Rounds::end_offer(uint64_t id, const Pull& pull, MessageOutbox& outbox) {
  const auto offer = offers_.find(pull.source());
  if (offer == offers_.end() || offer->second.pull != id) return;
  RangesTaken taken{.epoch = offer->second.epoch, .partitions = pull.pulled()};
  offers_.erase(offer);
  if (pull.is_void() || taken.partitions.empty()) return;
  std::sort(taken.partitions.begin(), taken.partitions.end());
  environment_.store.require_sync();
  outbox.staged();
  outbox.send(pull.source(), std::move(taken));
}

void Rounds::count(const Pull& pull, Moment moment) {
  ConvergenceStatistics& statistics = environment_.statistics;
  ++(pull.status().ok() ? statistics.rounds : statistics.rounds_failed);
  if (pull.status().ok() && pull.was_equal()) ++statistics.rounds_equal;
  const auto at = sources_.find(pull.source());
  if (at == sources_.end() || !pull.is_of_all()) return;
  Source& source = at->second;
  source.differing_partitions = pull.differing();
  if (pull.status().ok()) {
    source.failures = 0;
    source.problem.clear();
    source.last_complete = pull.began();
    if (const auto& on_completed = environment_.settings.on_round_completed)
      on_completed(pull.source(), pull.began());
    if (pull.partitions() > 0) source.was_pulled = true;
    source.counter = pull.source_counter();
    source.life = pull.source_life();
    source.rests_until = moment.now + rest_after(pull);
  } else {
    source.problem = pull.status().message();
    // With tokens, the role monitor may read this.
    if (environment_.view.ring().description().security.is_on())
      source.problem = without_keys(std::move(source.problem));
    const Duration pause = kRetryAfter * (1U << std::min(source.failures++, 10U));
    source.next_at = std::min(source.next_at, moment.now + pause);
    starts_at_ = std::min(starts_at_, source.next_at);
  }
}

// Who asked for a repair still waits; what goes on by itself comes again by itself.
void Rounds::begin_anew(uint64_t id, const Pull& pull, Moment moment, MessageOutbox& outbox) {
  if (!serves_a_repair(id)) return;
  std::vector<Partition> named = pull.named();
  drop_foreign(environment_.view, named);
  if (named.empty() && !pull.is_of_all()) {
    for (Repair& repair : repairs_) std::erase(repair.pulls, id);
    return;
  }
  const uint64_t anew = start(pull.source(), std::move(named), moment, outbox);
  for (Repair& repair : repairs_) std::replace(repair.pulls.begin(), repair.pulls.end(), id, anew);
}

bool Rounds::serves_a_repair(uint64_t id) const {
  return std::any_of(repairs_.begin(), repairs_.end(), [id](const Repair& repair) {
    return std::find(repair.pulls.begin(), repair.pulls.end(), id) != repair.pulls.end();
  });
}

Status Rounds::check_partition(std::optional<Partition> partition) const {
  const RingView& view = environment_.view;
  if (!partition) return {};
  if (*partition >= view.ring().partitions()) {
    return invalid_argument(cat("there is no partition ", *partition, ": the ring has ",
                                view.ring().partitions(), ", numbered from 0"));
  }
  const std::vector<NodeId> owners = view.holders_of(*partition);
  if (std::find(owners.begin(), owners.end(), view.self()) != owners.end()) return {};
  return invalid_argument(cat(view.name_of(view.self()), " doesn't own partition ", *partition, ": ",
                              view.names_of(owners), " do"));
}

void Rounds::on(const Arrival& arrival, const ClientRepair& repair, MessageOutbox& outbox) {
  const Moment moment{arrival.now, arrival.wall_now};
  const RingView& view = environment_.view;
  learn_sources(moment);
  Status status = check_partition(repair.partition);
  if (status.ok() && repairs_.size() >= kRepairsMax)
    status = overloaded("too many repairs are running on this node");
  if (!status.ok()) return environment_.answer(arrival.requester, refusal(std::move(status)), outbox);

  Repair begun{.requester = arrival.requester, .deadline = arrival.deadline, .pulls = {}, .report = {}};
  if (repair.accept_loss) {
    begin_accepting_loss(begun, moment, outbox);
    repairs_.push_back(std::move(begun));
    return answer_repairs(moment, outbox);
  }
  for (const NodeId source : sources()) {
    if (repair.partition) {
      const std::vector<NodeId> owners = view.holders_of(*repair.partition);
      if (std::find(owners.begin(), owners.end(), source) == owners.end()) continue;
    }
    if (view.is_reachable(source)) {
      if (!repair.partition) forget_periodic_pull_of(source);
      std::vector<Partition> named;
      if (repair.partition) named.push_back(*repair.partition);
      begun.pulls.push_back(start(source, std::move(named), moment, outbox));
    } else {
      begun.report.partial = true;
      begun.report.problems.push_back(cat(view.name_of(source), " can't be reached"));
    }
  }
  // The copies may be equal, but this node doesn't serve them yet.
  if (environment_.awaits_new_epoch())
    begun.report.problems.emplace_back("it waits for a new epoch before it catches up; see `kvctl health`");
  // Without periodic rounds, nothing else would ask these members which boots they run (boot_retirement.h).
  for (const auto& [node, source] : sources_) {
    if (!source.shares && !repair.partition && view.is_reachable(node) && !pulls_all_of(node))
      start(node, {}, moment, outbox);
  }
  repairs_.push_back(std::move(begun));
  answer_repairs(moment, outbox);
}

// The repair's does the same, and begins now.
void Rounds::forget_periodic_pull_of(NodeId source) {
  std::erase_if(pulls_, [&](const auto& pull) {
    return pull.second.source() == source && pull.second.is_of_all() && !serves_a_repair(pull.first);
  });
}

// What is merely being refilled must not count for reads while it is empty: all in reach give theirs first.
void Rounds::begin_accepting_loss(Repair& repair, Moment moment, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  std::map<NodeId, std::vector<Partition>> wanted;
  for (const Partition partition : environment_.wholeness.incomplete_partitions()) {
    repair.to_accept[partition];
    for (const NodeId owner : view.owners_of(partition)) {
      if (owner != view.self() && view.is_reachable(owner)) wanted[owner].push_back(partition);
    }
  }
  for (auto& [owner, partitions] : wanted) {
    repair.in_reach.insert(owner);
    repair.pulls.push_back(start(owner, std::move(partitions), moment, outbox));
  }
}

void Rounds::accept_loss(Repair& repair) {
  const RingView& view = environment_.view;
  const auto could_give = [&](NodeId owner) {
    return view.is_reachable(owner) || repair.in_reach.contains(owner);
  };
  size_t refilling = 0;
  for (const auto& [partition, pulled_from] : repair.to_accept) {
    if (environment_.wholeness.is_whole(partition)) continue;
    std::vector<NodeId> awaited = view.owners_of(partition);
    std::erase(awaited, view.self());
    for (const NodeId source : pulled_from) std::erase(awaited, source);
    if (std::any_of(awaited.begin(), awaited.end(), could_give)) {
      ++refilling;
      continue;
    }
    environment_.wholeness.make_whole(partition);
    repair.report.accepted_loss.push_back(partition);
  }
  repair.report.partial = refilling > 0;
  if (refilling == 0) return;
  repair.report.problems.push_back(
      cat("no loss is accepted in ", refilling,
          " partitions yet, because a reachable owner has not sent its copies: try again"));
}

void Rounds::answer_repairs(Moment moment, MessageOutbox& outbox) {
  std::erase_if(repairs_, [&](Repair& repair) {
    if (!repair.pulls.empty() && moment.now < repair.deadline) return false;
    if (!repair.to_accept.empty()) {
      accept_loss(repair);
    } else if (!repair.pulls.empty()) {
      environment_.answer(repair.requester,
                          refusal(unavailable("repair: timed out; it continues in the background")), outbox);
      return true;
    }
    ClientReply reply;
    reply.body = std::move(repair.report);
    environment_.answer(repair.requester, std::move(reply), outbox);
    return true;
  });
}

void Rounds::on(const Arrival& arrival, const ClientLag&, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  std::vector<LagInfo> infos;
  for (const auto& [node, source] : sources_) {
    if (!source.shares) continue;
    LagInfo& info = infos.emplace_back();
    info.from = view.name_of(node);
    info.to = view.name_of(view.self());
    info.lag_seconds =
        std::chrono::duration<double>(environment_.missing.lag_behind(node, arrival.now)).count();
    if (source.last_complete)
      info.compared_seconds = std::chrono::duration<double>(arrival.now - *source.last_complete).count();
    info.differing_partitions = source.differing_partitions;
    for (const Partition partition : view.shared_with(node)) {
      if (environment_.store.floor_covers(partition, {source.life, source.counter})) continue;
      const uint64_t merged = environment_.store.floors().floor(partition).counter_of(source.life);
      info.behind = std::max(info.behind, source.counter - std::min(source.counter, merged));
    }
    info.problem = problem_with(node);
  }
  ClientReply reply;
  reply.body = std::move(infos);
  environment_.answer(arrival.requester, std::move(reply), outbox);
}

void Rounds::on(const Arrival& arrival, const ClientTransfers&, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const TransferPace& pace = environment_.pace;
  TransferReport report{.node = view.name_of(view.self()),
                        .bytes_per_second = pace.bytes_per_second(),
                        .limit = pace.limit(),
                        .is_strained = pace.is_strained(),
                        .taken_in = pace.taken_in(),
                        .paused = environment_.puts_refused,
                        .to_take_over = environment_.takeover.partitions(),
                        .taken_over = environment_.takeover.ready(view, environment_.wholeness),
                        .to_refill = environment_.wholeness.incomplete(),
                        .to_let_go = environment_.former.size(),
                        .partitions_to_refill = environment_.wholeness.incomplete_partitions()};
  for (const NodeId node : view.cut_off()) report.cut_off_from.push_back(node.value);
  add_fullest_group(environment_, report);
  add_limited_buckets(environment_, report);
  if (environment_.settings.complete_report) environment_.settings.complete_report(report);
  TransferForecast::Unfinished unfinished;
  for (const auto& [id, pull] : pulls_) pull.add_unfinished(unfinished);
  const std::optional<double> seconds_left = open_.forecast.seconds_left(unfinished, arrival.now);
  for (const auto& [id, pull] : pulls_) {
    if (pull.differing() == 0) continue;
    report.transfers.push_back({.from = view.name_of(pull.source()),
                                .to = report.node,
                                .partitions = pull.differing(),
                                .partitions_done = pull.differing() - pull.to_do(),
                                .keys = pull.counts().keys,
                                .bytes = pull.counts().bytes,
                                .seconds = std::chrono::duration<double>(arrival.now - pull.began()).count(),
                                .seconds_left = seconds_left});
  }
  ClientReply reply;
  reply.body = std::move(report);
  environment_.answer(arrival.requester, std::move(reply), outbox);
}

std::vector<NodeId> Rounds::sources() const {
  std::vector<NodeId> nodes;
  for (const auto& [node, source] : sources_) {
    if (source.shares) nodes.push_back(node);
  }
  return nodes;
}

std::vector<NodeId> Rounds::never_pulled() const {
  std::vector<NodeId> nodes = sources();
  std::erase_if(nodes, [this](NodeId node) { return sources_.at(node).was_pulled; });
  return nodes;
}

void Rounds::forget_pulled() {
  for (auto& [node, source] : sources_) source.was_pulled = false;
}

std::string Rounds::problem_with(NodeId source) const {
  if (!environment_.view.is_reachable(source)) return "can't be reached";
  const auto at = sources_.find(source);
  return at == sources_.end() ? "" : at->second.problem;
}

std::optional<Time> Rounds::last_complete(NodeId source) const {
  const auto at = sources_.find(source);
  return at == sources_.end() ? std::nullopt : at->second.last_complete;
}

void Rounds::fail_all(const Status& why, MessageOutbox& outbox) {
  for (const Repair& repair : std::exchange(repairs_, {}))
    environment_.answer(repair.requester, refusal(unavailable(why.message())), outbox);
  pulls_.clear();
  offers_.clear();
}

}  // namespace ringkv
