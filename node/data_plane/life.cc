#include "node/data_plane/life.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "node/data_plane/ring_difference.h"
#include "ringkv/admin_input.h"
#include "storage/buckets/saved_rows.h"
#include "storage/compaction.h"

namespace ringkv {
namespace {

// The pace is set every second. After a longer gap this node has stood still, and has missed writes.
constexpr Duration kPaceGapOfAbsence = std::chrono::seconds(3);
// These are percentages. RocksDB begins to delay writes at 80.
constexpr uint32_t kBacklogToBeLeftBehind = 60;
constexpr uint32_t kBacklogAheadOfOthers = 30;
// A hash of this size takes the coordinator and a port a few milliseconds.
constexpr size_t kReplicaStepBytes = size_t{64} << 10;

bool has_unreachable_member(const RingView& view) {
  const std::vector<Member>& members = view.ring().description().members;
  return std::any_of(members.begin(), members.end(),
                     [&](const Member& member) { return !view.is_reachable(member.node); });
}

// Restored members can retire the boot of a node that their ring doesn't have yet. A mark would cover
// whatever that boot still writes, so the store must be opened again with a new one.
bool has_retired_boot(const RecordStore& store) {
  if (planted(Plant::kRetireLiveBoot) || planted(Plant::kCoverUnlistedBoot)) return false;
  return store.retired().head() && store.retired().covers(store.retired().head(), store.actor());
}

bool votes_alone(const Ring& ring, NodeId self) {
  const std::vector<Member>& members = ring.description().members;
  return std::none_of(members.begin(), members.end(),
                      [self](const Member& member) { return member.voter && member.node != self; });
}

// Another member sends these messages while it serves clients.
template <class Body>
constexpr bool kIsForClients = std::is_same_v<Body, ReplicaGet> || std::is_same_v<Body, ReplicaPut> ||
                               std::is_same_v<Body, ReplicaScan> || std::is_same_v<Body, RegisterPrepare> ||
                               std::is_same_v<Body, RegisterAccept> || std::is_same_v<Body, RegisterRead> ||
                               std::is_same_v<Body, IndexRead> || std::is_same_v<Body, RunPut>;

template <class Core, class Body>
concept TakesWithSender = requires(Core& core, Body body, MessageOutbox& outbox) {
  core.on(NodeId(), std::move(body), Moment(), outbox);
};

// A message that none of the cores takes doesn't compile.
template <class Body, class Core, class... Others>
void deliver_to_core(NodeId from, Body&& body, Moment moment, MessageOutbox& outbox, Core& core,
                     Others&... others) {
  if constexpr (TakesWithSender<Core, Body>) {
    core.on(from, std::forward<Body>(body), moment, outbox);
  } else if constexpr (requires { core.on(std::forward<Body>(body), moment, outbox); }) {
    core.on(std::forward<Body>(body), moment, outbox);
  } else {
    deliver_to_core(from, std::forward<Body>(body), moment, outbox, others...);
  }
}

}  // namespace

Life::Life(Environment& environment, NodeId self, const Options& options, const Settings& settings,
           OpenedStore opened, Callbacks callbacks)
    : environment_(environment),
      self_(self),
      options_(options),
      settings_(settings),
      callbacks_(std::move(callbacks)),
      engine_(std::move(opened.engine)),
      ring_(std::make_unique<Ring>(std::move(opened.ring), settings.token)),
      wholeness_(std::move(opened.wholeness)),
      store_(*engine_, std::move(opened.recovered),
             {.secret = ring_->description().secret,
              .cache_bytes = settings.cache_bytes,
              .record_cache_bytes = settings.record_cache_bytes}),
      hints_(*engine_, store_, std::move(opened.hints)),
      replica_({.self = self,
                .placement = {ring_->partitions(), settings.token},
                .damage = std::move(opened.damage),
                .leaf_limits = settings.leaf_limits,
                .step_bytes_max = kReplicaStepBytes},
               *ring_, store_, hints_, wholeness_),
      coordinator_({.self = self,
                    .boot = store_.actor().boot,
                    .durability = options.durability,
                    .bounds = settings.bounds,
                    .hints = options.hint_budget_bytes > 0,
                    .token = settings.token,
                    .coalesce_gets = options.coalesce_gets,
                    .spread_gets = options.spread_gets,
                    .retired = &store_.retired(),
                    .programs = settings.programs,
                    .replica = &replica_,
                    .admission = settings.admission},
                   *ring_),
      registers_(coordinator_, {replica_, store_, wholeness_, settings.leaf_limits}, opened.ballot_ceiling),
      convergence_({.self = self,
                    .boot = store_.actor().boot,
                    .round_interval = options.round_interval,
                    .hint_budget_bytes = options.hint_budget_bytes,
                    .drop_grace = options.drop_grace,
                    .token = settings.token,
                    .leaf_limits = settings.leaf_limits,
                    .is_first_boot = opened.generation <= 1,
                    .raise_fence = [this](Partition partition) { registers_.raise_fence(partition); },
                    .on_round_completed =
                        std::bind_front(&ReplicaGaps::on_round_completed, &coordinator_.environment().gaps),
                    .bucket_sizes = &replica_.bucket_sizes(),
                    .group_names = &group_names_.known(),
                    .complete_report =
                        [this](TransferReport& report) {
                          report.has_stuck_intents = atomic_writes_.has_stuck_intents();
                          report.indexes = index_check_.progress();
                          report.background = tasks_.report(environment_.clock.now());
                          report.cluster_is_idle = is_cluster_idle();
                          if (settings_.client_warnings) report.client_warnings = settings_.client_warnings();
                        }},
                   *ring_, store_, hints_, wholeness_, opened.buckets_erased_record),
      index_check_({coordinator_.view(), store_, coordinator_.puts_refused(), options.scrub_interval},
                   std::move(opened.indexes)),
      reads_(
          environment.clock,
          [this](std::function<void(Engine&)> work, std::function<void()> then) {
            disk_stalls_.on_read_begun();
            jobs_.run(Lane::kRead, std::move(work), [this, then = std::move(then)] {
              disk_stalls_.on_read_ended();
              then();
            });
          },
          [this](LifeReads::Found&& found) {
            std::visit([this](auto& read) { on_read(std::move(read)); }, found);
          },
          [this](const DiskWork& work) {
            return is_cluster_idle() ? Duration() : convergence_.environment().pace.charge_task(work);
          }),
      pins_({store_.actor(), settings.token, settings.leaf_limits},
            {environment.clock, *engine_, store_, hints_, wholeness_, committer_, jobs_, reads_,
             coordinator_.puts_refused(),
             [this](MessageOutbox& outbox) {
               if (!failed_) perform(outbox);
             },
             [this](const Status& damage) {
               if (!failed_) callbacks_.damaged(damage);
             }}) {
  // Hints may arrive before the first tick has set the pace.
  convergence_.pace_transfers({.has_just_returned = true});
  coordinator_.on_start(environment_.clock.now());
}

Life::~Life() { withdraw_from_local_reader(); }

void Life::update_local_reader(bool serves) {
  LocalReader* reader = settings_.local_reader;
  if (reader == nullptr) return;
  const RingDescription& ring = ring_->description();
  if (!serves || failed_ || !ring.open || ring.change ||
      !wholeness_.is_all_readable(store_.last_committed()) || store_.has_noted_loss() ||
      ring_view().is_passed_over(self_))
    return reader->withdraw();
  if (reader->is_published()) return;
  LocalReader::Snapshot snapshot{.engine = engine_.get(),
                                 .marks = &store_.changes(),
                                 .past_boots = store_.past_boots(),
                                 .placement = {ring_->partitions(), settings_.token},
                                 .epoch = ring.epoch,
                                 .owners = ring_->read_list(0).size(),
                                 .buckets = ring.buckets,
                                 .retired = &store_.retired(),
                                 .floor_marks = store_.committed_marks()};
  for (Partition partition = 0; partition < ring_->partitions(); ++partition) {
    const std::vector<NodeId> owners = ring_view().owners_of(partition);
    snapshot.owned.push_back(std::find(owners.begin(), owners.end(), self_) != owners.end());
    if (owners.size() == 1 && snapshot.owned.back())
      snapshot.sole_owner_mark = RegisterQuorum(ring_view(), partition).owner_mark();
  }
  reader->set_time(moment());
  reader->publish(std::move(snapshot));
}

void Life::withdraw_from_local_reader() const {
  if (settings_.local_reader != nullptr) settings_.local_reader->withdraw();
}

// The keys of other nodes are left out, because the reader doesn't serve them and has limited room.
void Life::note_if_forwarded(const Message& message) const {
  const auto* forwarded = std::get_if<ForwardedRequest>(&message);
  const auto* put = forwarded == nullptr ? nullptr : std::get_if<ClientPut>(&forwarded->body.body);
  const BucketDescription* bucket = put == nullptr ? nullptr : ring_->description().find_bucket(put->bucket);
  if (bucket == nullptr) return;
  const Place place = ring_view().place(bucket->stored_name(), put->key);
  const std::vector<NodeId> owners = ring_view().owners_of(place.partition);
  if (std::find(owners.begin(), owners.end(), self_) != owners.end())
    settings_.local_reader->note_forwarded(put->bucket, put->key);
}

template <class AnyMessage>
void Life::perform_any(Outbox<AnyMessage>& outbox) {
  for (const MetaRecord& record : outbox.meta_records()) {
    store_.stage(record);
    store_.require_sync();
  }
  const auto waits = [](const auto& envelope) -> bool {
    if (planted(Plant::kAcknowledgeBeforeCommit)) return false;
    return envelope.after_records;
  };
  // If no message is ahead of them, they are dispatched where they are, because moving one is costly.
  const bool is_first = !running_ && ready_.empty();
  for (auto& envelope : outbox.envelopes()) {
    if (waits(envelope)) {
      committer_.hold(envelope.to, std::move(envelope.message));
    } else if (!is_first) {
      ready_.emplace_back(envelope.to, std::move(envelope.message));
    }
  }
  if (is_first) {
    running_ = true;
    for (auto& envelope : outbox.envelopes()) {
      if (!waits(envelope)) dispatch(envelope.to, envelope.message);
    }
    running_ = false;
  }
  run_ready();
}

void Life::perform(GossipOutbox& outbox) { perform_any(outbox); }

void Life::record(const MetaRecord& record, std::function<void()> then) {
  store_.stage(record);
  store_.require_sync();
  committer_.after_commit(std::move(then));
}

// Messages to oneself give rise to others; a queue keeps their order and the stack flat.
void Life::run_ready() {
  if (running_) return;
  running_ = true;
  while (!ready_.empty() || resume_backlog()) {
    dispatching_.swap(ready_);
    for (Outgoing& outgoing : dispatching_)
      std::visit([&](auto& message) { dispatch(outgoing.to, message); }, outgoing.message);
    dispatching_.clear();
  }
  running_ = false;
}

// All messages of the replica's last step have been dispatched. Returns false if no further step follows now.
bool Life::resume_backlog() {
  replica_.begin_step();
  const bool has_backlog = replica_.has_backlog() || !costly_replies_.empty();
  if (!has_backlog || failed_ || slice_.must_yield([this] { run_ready(); })) return false;
  MessageOutbox outbox;
  if (!costly_replies_.empty()) outbox.apart([&] { deliver(costly_replies_.take(), outbox); });
  replica_.resume(moment(), outbox);
  perform(outbox);
  return true;
}

void Life::run_tasks(MessageOutbox& outbox) {
  if (!failed_) tasks_.tick(moment(), outbox);
}

void Life::dispatch(NodeId to, GossipMessage& message) {
  if (to == self_) return callbacks_.gossip(std::move(message));
  callbacks_.send(to, peer_message(std::move(message)));
}

void Life::dispatch(NodeId to, Message& message) {
  if (to == self_) return handle(message);
  if (settings_.local_reader != nullptr) note_if_forwarded(message);
  const auto* ack = std::get_if<ReplicaPutAck>(&message);
  if (ack != nullptr && converging_ && convergence_.hint_pacer().delays(to, *ack)) return;
  callbacks_.send(to, peer_message(std::move(message)));
}

void Life::handle(Message& message) {
  MessageOutbox outbox;
  std::visit([&](auto& body) { on_message(self_, std::move(body), outbox); }, message);
  if (!outbox.empty()) perform(outbox);
}

void Life::on_peer_message(NodeId from, PeerMessage&& message) {
  if (failed_) return;
  MessageOutbox outbox;
  std::visit(
      [&](auto& body) {
        using Body = std::decay_t<decltype(body)>;
        if constexpr (kIsForClients<Body>) ++requests_of_peers_;
        if constexpr (std::is_constructible_v<Message, Body>) {
          on_message(from, std::move(body), outbox);
        }
      },
      message);
  perform(outbox);
}

Arrival Life::arrival(const Requester& requester, Time deadline) const {
  const auto [now, wall_now] = moment();
  // A node that is passed over adds nothing to its backlog, so that must not keep it from forwarding.
  return {requester, std::max(deadline, now), now, wall_now,
          ring_view().is_passed_over(self_) ? 0 : backlog_bytes()};
}

void Life::on_message(NodeId from, ReplicaPut&& put, MessageOutbox& outbox) {
  const auto [now, wall_now] = moment();
  if (put.source == Source::kHint && from != self_) {
    convergence_.pace_hint(from, put, now);
    coordinator_.environment().gaps.note_gap(self_, now);  // More hints may follow.
  }
  replica_.on(from, std::move(put), {now, wall_now}, outbox);
}

void Life::on_message(NodeId, ReplicaPutAck&& ack, MessageOutbox& outbox) {
  if (core_of(ack.request) == AskingCore::kConvergence) return convergence_.on(ack, moment(), outbox);
  coordinator_.on(ack, moment(), outbox);
}

void Life::on_message(NodeId from, ReplicaGetReply&& reply, MessageOutbox& outbox) {
  if (from == self_) costly_replies_.note(reply);
  if (from == self_ || !costly_replies_.hold(reply)) deliver(std::move(reply), outbox);
}

void Life::deliver(ReplicaGetReply&& reply, MessageOutbox& outbox) {
  if (core_of(reply.request) == AskingCore::kRegisters)
    return registers_.on(std::move(reply), moment(), outbox);
  coordinator_.on(std::move(reply), moment(), outbox);
}

void Life::on_message(NodeId from, ReplicaScan&& scan, MessageOutbox& outbox) {
  if (scan.cut == 0) return replica_.on(from, std::move(scan), moment(), outbox);
  if (pins_.serve(from, scan, moment(), outbox)) return;
  if (planted(Plant::kNoEcho)) return replica_.on(from, std::move(scan), moment(), outbox);
  outbox.send(from, ReplicaScanReply{scan.request, self_, unavailable("has lost the moment")});
}

void Life::on_message(NodeId from, ForwardedRequest request, MessageOutbox& outbox) {
  const Requester requester{.request = request.request, .forwarded_by = from};
  if (!std::holds_alternative<ClientPut>(request.body.body)) {
    request.body.timeout = std::max(Duration(), request.deadline - environment_.clock.now());
    return callbacks_.serve(requester, std::move(request.body));
  }
  bool has_waited = request.body.arrived_at.has_value();
  if (planted(Plant::kIgnoreSocketWait)) has_waited = false;
  if (has_waited) request.deadline = *request.body.arrived_at + request.body.timeout;
  const Arrival arrived = arrival(requester, request.deadline);
  coordinator_.on(arrived, std::move(request), outbox);
}

void Life::on_message(NodeId, ClientAnswer&& answer, MessageOutbox& outbox) {
  if (answer.requester.door != kDataPlaneDoor)
    return callbacks_.answer(answer.requester, std::move(answer.reply));
  switch (core_of(answer.requester.request)) {
    case AskingCore::kAtomicWrites:
      return atomic_writes_.on(answer, moment(), outbox);
    case AskingCore::kIndexScans:
      return index_scans_.on(std::move(answer), moment(), outbox);
    default:
      return coordinator_.on(answer, moment(), outbox);
  }
}

void Life::on_message(NodeId, IntentOverdue&& overdue, MessageOutbox& outbox) {
  if (!failed_) atomic_writes_.on(overdue, moment(), outbox);
}

// Takes its time, on a worker. What fails here gives back less disk, and nothing else.
void Life::on_message(NodeId, ReclaimDisk&& range, MessageOutbox&) {
  if (range.is_small && is_reclaiming()) return;  // Only one worker is set aside for compactions.
  auto status = std::make_shared<Status>();
  ++reclaims_;
  if (!range.is_small && range.family == Family::kData) ++reclaims_begun_;
  jobs_.run(
      Lane::kRead,
      [range, status](Engine& engine) { *status = engine.reclaim(range.family, range.lower, range.upper); },
      [this, status] {
        --reclaims_;
        if (!status->ok() && converging_) environment_.log.warning("storage", status->message());
      });
}

void Life::retire_boots_alone() {
  withdraw_from_local_reader();
  MessageOutbox outbox;
  convergence_.retire_boots_alone(outbox);
  perform(outbox);
}

// The batches are staged ahead of the messages that follow them, so they reach the disk no later than those.
void Life::on_message(NodeId, RetiredBatches retired, MessageOutbox& outbox) {
  withdraw_from_local_reader();  // Its threads read the list.
  for (RetiredBatch& batch : retired.batches) store_.learn(std::move(batch));
  outbox.staged();
}

void Life::on_message(NodeId from, Subscribe&& subscribe, MessageOutbox& outbox) {
  subscribers_.on_subscribe(from, subscribe, environment_.clock.now(), outbox);
  store_.keep_storage_keys(subscribers_.has_groups());
}

void Life::on_message(NodeId, WatchRead&& read, MessageOutbox&) {
  if (!failed_) callbacks_.read_for_watch(std::move(read));
}

void Life::on_message(NodeId, WatchAnswer&& answer, MessageOutbox&) {
  for (const Requester& requester : answer.requesters) callbacks_.answer_watch(requester, answer.reply);
}

template <class Body>
void Life::on_message(NodeId from, Body&& body, MessageOutbox& outbox) {
  if constexpr (requires { reads_.read(std::forward<Body>(body)); }) {
    reads_.read(std::forward<Body>(body));
  } else if constexpr (TakesWithSender<Convergence, Body>) {
    if (converging_) convergence_.on(from, std::forward<Body>(body), moment(), outbox);
  } else {
    deliver_to_core(from, std::forward<Body>(body), moment(), outbox, replica_, coordinator_, registers_,
                    watches_, cuts_, pins_, index_reader_, index_scans_);
  }
}

template <class Answer>
void Life::on_read(Answer read) {
  if (failed_) return;
  const Status damage = read.status.code() == StatusCode::kCorruption ? read.status : Status();
  // A scrub is told what it has found before this life ends of it; a client would rather ask another node.
  constexpr bool kTellsFirst = std::is_same_v<Answer, RangeRead>;
  if (!kTellsFirst && !damage.ok() && callbacks_.damaged(damage)) return;
  MessageOutbox outbox;
  if constexpr (std::is_same_v<Answer, RecordRead>) {
    replica_.on(std::move(read), moment(), outbox);
  } else if constexpr (std::is_same_v<Answer, SliceRead>) {
    replica_.on(std::move(read), outbox);
  } else if constexpr (std::is_same_v<Answer, LifeReads::JobDone>) {
    read.job.then(read.status, moment(), outbox);
    if (!read.job.deadline) run_tasks(outbox);
  } else if constexpr (std::is_same_v<Answer, RangeRead>) {
    if (core_of(read.ticket) == AskingCore::kScrubber) {
      scrubber_.on(read, moment(), outbox);
    } else if (converging_) {
      convergence_.on(std::move(read), moment(), outbox);
    }
    if (damage.ok()) run_tasks(outbox);
  } else if (converging_) {
    convergence_.on(std::move(read), moment(), outbox);
  }
  perform(outbox);
  if (kTellsFirst && !damage.ok()) callbacks_.damaged(damage);
}

void Life::on_turn_end() {
  reads_.on_turn_end();
  committer_.on_turn_end();
}

void Life::on_commit_failed(Status why) {
  failed_ = true;
  callbacks_.failed(std::move(why));
}

void Life::on_batch_written(const Commit& commit, Duration took) {
  callbacks_.committed(took, commit.sync);
  // This comes before the batch's acknowledgements.
  index_reader_.on_added(index_check_.on_committed(commit.number));
  if (!commit.marks.empty()) withdraw_from_local_reader();  // The next snapshot has the new marks.
}

void Life::on_released(Outgoing&& outgoing) { ready_.push_back(std::move(outgoing)); }

void Life::on_committed(const Commit& commit) {
  run_ready();
  MessageOutbox outbox;
  const auto [now, wall_now] = moment();
  pins_.on_committed(outbox);  // It comes first, because its answer must not wait for a paused batch.
  if (!failed_) subscribers_.on_committed(commit, outbox);
  store_.keep_storage_keys(subscribers_.has_groups());
  replica_.on_committed(commit.number, now, wall_now, outbox);
  convergence_.on_committed(commit.number, {now, wall_now}, outbox);
  if (!failed_) tasks_.tick({now, wall_now}, outbox);  // A busy store is between two batches only now.
  perform(outbox);
  if (!failed_ && !store_.loss().ok()) callbacks_.failed(store_.loss());
  if (!failed_ && has_retired_boot(store_))
    callbacks_.failed(
        unavailable("members that were restored from older copies have retired this run of the node"));
}

void Life::add_wait(const Requester& requester, const ClientRequest& request) {
  MessageOutbox outbox;
  watches_.add(requester, request, environment_.clock.now(), outbox);
  perform(outbox);
}

void Life::on_watch_read(uint64_t query, ClientReply reply) {
  MessageOutbox outbox;
  watches_.on_read(query, std::move(reply), moment(), outbox);
  perform(outbox);
}

void Life::end_waits(const WaitName& first, const WaitName& last, const Status& why) {
  MessageOutbox outbox;
  watches_.end_named(first, last, why, environment_.clock.now(), outbox);
  if (!outbox.empty()) perform(outbox);
}

void Life::end_all_waits(const std::string& why) {
  MessageOutbox outbox;
  watches_.end_all(unavailable(why), environment_.clock.now(), outbox);
  if (!outbox.empty()) perform(outbox);
}

void Life::end_cuts(const std::string& why) {
  pins_.close();
  MessageOutbox outbox;
  cuts_.fail_all(unavailable(why), environment_.clock.now(), outbox);
  if (!outbox.empty()) perform(outbox);
}

void Life::refuse_puts(const std::string& reason) {
  pins_.drop_all();  // They keep overwritten data on the disk.
  coordinator_.refuse_puts(reason);
  replica_.refuse_puts(reason);
  convergence_.refuse_puts(reason);
}

void Life::take_puts() {
  coordinator_.take_puts();
  replica_.take_puts();
  convergence_.take_puts();
}

void Life::forward(const Coordinator::Arrival& arrival, ClientRequest request, NodeId to) {
  MessageOutbox outbox;
  coordinator_.forward(arrival, std::move(request), to, outbox);
  perform(outbox);
}

void Life::adopt_ring(RingDescription description, std::function<void()> on_disk) {
  withdraw_from_local_reader();
  auto ring = std::make_unique<Ring>(std::move(description), settings_.token);
  MessageOutbox outbox;
  outbox.record({std::string(kRingKey), ring->encoded()});
  const Moment moment = this->moment();
  replica_.set_ring(*ring, outbox);
  for (ProtocolCore* core : cores_) core->set_ring(*ring, moment, outbox);
  const bool was_alone = votes_alone(*ring_, self_);
  environment_.log.info(
      "node", cat("epoch ", ring->epoch(), ": ", ring_difference(ring_->description(), ring->description()),
                  " (ring ", ring->digest(), ")"));
  ring_ = std::move(ring);
  perform(outbox);
  if (!was_alone || votes_alone(*ring_, self_)) {
    committer_.after_commit(std::move(on_disk));
  } else {
    // Into a table file: a damaged log must not make it the only voter again, who asks nobody.
    committer_.after_commit(
        [this, on_disk = std::move(on_disk)] { flush([on_disk](const Status&) { on_disk(); }); });
  }
}

void Life::answer_all(const Status& why) {
  end_all_waits(why.message());
  pins_.close();
  MessageOutbox outbox;
  for (ProtocolCore* core : cores_) core->fail_all(why, environment_.clock.now(), outbox);
  perform(outbox);
}

void Life::answer(const Requester& requester, ClientReply reply) {
  MessageOutbox outbox;
  coordinator_.environment().answer(requester, std::move(reply), outbox);
  perform(outbox);
}

template <class Event, class Subject>
void Life::tell_cores(Event event, const Subject& subject) {
  if (failed_) return;
  MessageOutbox outbox;
  const Moment moment = this->moment();
  for (ProtocolCore* core : cores_) (core->*event)(subject, moment, outbox);
  perform(outbox);
}

void Life::set_view(const ClusterView& view) { tell_cores(&ProtocolCore::set_view, view); }
void Life::on_link_restored(NodeId node) { tell_cores(&ProtocolCore::on_link_restored, node); }
void Life::on_boot(NodeId node) { tell_cores(&ProtocolCore::on_boot, node); }

void Life::set_boots(BootClosing::Boots boots) {
  if (failed_) return;
  MessageOutbox outbox;
  convergence_.set_boots(std::move(boots), moment(), outbox);
  perform(outbox);
}

void Life::set_clock(int64_t correction_micros, Duration doubt, bool is_confirmed) {
  const Moment corrected = clock_.correct(correction_micros, doubt);
  coordinator_.set_clock_doubt(doubt);
  if (settings_.local_reader != nullptr) settings_.local_reader->set_time(corrected);
  convergence_.set_time_trusted(is_confirmed);
}

void Life::pace_transfers(TransferPace::Second second) {
  const LatencyHistogram latencies = coordinator_.statistics().take_recent();
  second.most_taken_in = std::max(second.most_taken_in, convergence_.pace().load());
  second.requests = latencies.count();
  second.p99_us = latencies.quantile_us(0.99);
  const Time now = environment_.clock.now();
  second.member_is_away = has_unreachable_member(ring_view());
  second.has_just_returned = !paced_at_ || now > *paced_at_ + kPaceGapOfAbsence;
  paced_at_ = now;
  idleness_.set_others_idle(second.cluster_is_idle);
  second.cluster_is_idle = idleness_.is_cluster_idle(now);
  convergence_.pace_transfers(second);
  tasks_.on_second(second.requests + std::exchange(requests_of_peers_, 0), now);
  compare_backlogs();
}

// One slow volume must not set the pace of the whole cluster, so its node asks to be passed over. The
// cluster's backlog must already include this node's latest announcement.
void Life::compare_backlogs() {
  const uint32_t own = own_backlog();
  if (own >= kBacklogToBeLeftBehind && own >= cluster_backlog_percent_ + kBacklogAheadOfOthers)
    is_left_behind_ = true;
  if (own < kNotableBacklogPercent || planted(Plant::kKeepBusiestNode)) is_left_behind_ = false;
}

// A pause that ends much later than it could was set by a wrong clock.
void Life::pause_tasks(WallMicros until) {
  const auto [now, wall_now] = moment();
  const Duration left(until > wall_now ? static_cast<int64_t>(std::min<uint64_t>(until - wall_now, INT64_MAX))
                                       : 0);
  const bool is_paused = left > Duration() && left <= kTaskPause + std::chrono::minutes(1);
  tasks_.pause_until(is_paused ? now + left : Time::min());
}

PeerState Life::summary() const {
  const HintCount hints = hints_.total();
  return {.keys = store_.leaves().keys(),
          .bytes = store_.leaves().bytes(),
          .hints = hints.hints,
          .hint_bytes = hints.bytes,
          .lag_ms = convergence_.lag_ms(environment_.clock.now()),
          .incomplete_partitions = wholeness_.incomplete(),
          .boots_without_hints = convergence_.boots_without_hints(),
          .ready_epoch = convergence_.ready_epoch(),
          .former_partitions = convergence_.former().partitions(),
          .former_untaken = convergence_.former().untaken(),
          .takeover_partitions = static_cast<uint32_t>(convergence_.takeover().partitions()),
          .takeover_ready = static_cast<uint32_t>(convergence_.taken_over()),
          .bears = convergence_.pace().bears(),
          .taken_in = convergence_.pace().load(),
          .hint_waits = convergence_.missing_writes().longest_hint_waits(environment_.clock.now()),
          .retired_head = retirement().stored_head().digest,
          .closed_retired_head = retirement().has_closed_head(),
          .synced_batch = committer_.synced_write_batch(),
          .is_idle = idleness_.is_node_idle(environment_.clock.now()),
          .writes_former_keys = coordinator_.writes_former_keys()};
}

Fitness Life::disk_fitness() const {
  Fitness fitness = disk_stalls_.fitness();
  if (fitness == Fitness::kFit && is_left_behind_) fitness = Fitness::kDiskSlow;
  if (planted(Plant::kRefuseWhenFull)) return fitness;
  const bool is_full = !coordinator_.puts_refused().empty();
  return fitness == Fitness::kFit && is_full ? Fitness::kDiskFull : fitness;
}

void Life::lose_all() {
  pins_.drop_all();
  MessageOutbox outbox;
  convergence_.lose_all(outbox);
  perform(outbox);
}

Time Life::tick_due_at() const {
  if (pins_.is_holding() || reads_.has_paced_reads()) return Time::min();
  Time due = Time::max();
  for (const ProtocolCore* core : cores_) {
    due = std::min(due, core->tick_due_at());
    if (due == Time::min()) break;
  }
  return due;
}

void Life::on_tick(Time now) {
  disk_stalls_.tick(now, engine_->load());
  reads_.on_tick(now);
  committer_.on_tick(now);
  pins_.on_tick(now);
  coordinator_.environment().gaps.on_tick(now);
  MessageOutbox outbox;
  const Moment moment = this->moment();
  for (ProtocolCore* core : cores_) {
    if (converging_ || core != &convergence_) core->tick(moment, outbox);
  }
  coordinator_.environment().catching_up = convergence_.environment().hints_first.catching_up(now);
  if (converging_ && !failed_) group_names_.on_tick(ring_view(), jobs_, now);
  hint_overflow_log_.look(convergence_.hint_keeper().overflows(), hints_.counts(), ring_view());
  if (!outbox.empty()) perform(outbox);
}

void Life::flush(std::function<void(Status)> done) {
  auto status = std::make_shared<Status>();
  jobs_.run(
      Lane::kCommit, [status](Engine& engine) { *status = engine.flush(); },
      [status, done = std::move(done)] { done(std::move(*status)); });
}

// A nearly full disk may have no room for the map. The next start then builds it.
void Life::save_and_flush(std::function<void(Status)> done) {
  if (!coordinator_.puts_refused().empty()) return flush(std::move(done));
  auto status = std::make_shared<Status>();
  jobs_.run(
      Lane::kCommit,
      [status, rows = std::make_shared<const RowTable>(store_.bucket_map().table())](Engine& engine) {
        *status = save_rows(engine, *rows);
        if (status->ok()) *status = engine.flush();
      },
      [status, done = std::move(done)] { done(std::move(*status)); });
}

void Life::end_compactions() {
  if (!is_reclaiming()) return;
  jobs_.run(Lane::kCommit, [](Engine& engine) { engine.end_compactions(); }, [] {});
}

void Life::measure_disk(std::function<void(DiskSpace)> done) {
  auto space = std::make_shared<DiskSpace>();
  auto files = std::make_shared<Status>();
  jobs_.run(
      Lane::kRead,
      [space, files](Engine& engine) {
        std::map<std::string, uint64_t> figures = engine.statistics();
        *space = {.free_bytes = engine.disk_free_bytes(),
                  .size_bytes = engine.disk_size_bytes(),
                  .stored_bytes = figures["table_bytes"] + figures["blob_bytes"],
                  .blob_bytes = figures["blob_bytes"],
                  .blob_garbage_bytes = figures["blob_garbage_bytes"]};
        *files = engine.check_files();
      },
      [this, space, files, done = std::move(done)] {
        if (!files->ok() && !failed_) return callbacks_.failed(*files);
        done(*space);
      });
}

// Behind the deletes that are staged.
void Life::reclaim_all(std::function<void(Result<CompactReport>)> done) {
  auto report = std::make_shared<Result<CompactReport>>(CompactReport());
  auto finish = [this, report, done = std::move(done)] {
    --reclaims_;
    if (!report->ok() && converging_) environment_.log.warning("storage", report->status().message());
    if (done) done(*report);
  };
  ++reclaims_;
  ++reclaims_begun_;
  store_.require_sync();
  committer_.after_commit([this, report, finish = std::move(finish)] {
    jobs_.run(Lane::kRead, [report](Engine& engine) { *report = compact_store(engine); }, finish);
  });
}

void Life::reclaim_hints() {
  MessageOutbox outbox;
  outbox.send(self_, ReclaimDisk{.lower = "", .upper = above_all_keys(), .family = Family::kHints});
  perform(outbox);
}

void Life::fail_all(const Status& why) {
  failed_ = true;
  withdraw_from_local_reader();
  engine_->stop_reclaiming();
  committer_.abandon();
  reads_.clear();
  pins_.close();
  MessageOutbox outbox;
  watches_.end_all(unavailable(why.message()), environment_.clock.now(), outbox);
  for (ProtocolCore* core : cores_) core->fail_all(why, environment_.clock.now(), outbox);
  for (MessageOutbox::Envelope& envelope : outbox.envelopes()) {
    if (auto* answer = std::get_if<ClientAnswer>(&envelope.message)) {
      if (answer->requester.door != kDataPlaneDoor)
        callbacks_.answer(answer->requester, std::move(answer->reply));
    } else if (auto* ended = std::get_if<WatchAnswer>(&envelope.message)) {
      on_message(self_, std::move(*ended), outbox);
    } else if (envelope.to != self_) {
      callbacks_.send(envelope.to, peer_message(std::move(envelope.message)));
    }
  }
}

}  // namespace ringkv
