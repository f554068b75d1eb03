// One life of a node's store: from the moment it is open until it is closed or has failed. Holds the cores of
// that life, and passes events and messages between them, the disk and the other nodes.
//
// Routes, never decides. Loop thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "base/environment/time_slice.h"
#include "base/requests/request_kinds.h"
#include "base/ring/cluster_view.h"
#include "node/data_plane/committer.h"
#include "node/data_plane/corrected_clock.h"
#include "node/data_plane/costly_replies.h"
#include "node/data_plane/data_plane.h"
#include "node/data_plane/disk_stall_watch.h"
#include "node/data_plane/environment.h"
#include "node/data_plane/group_names.h"
#include "node/data_plane/hint_overflow_log.h"
#include "node/data_plane/idleness.h"
#include "node/data_plane/life_reads.h"
#include "node/data_plane/local_reader.h"
#include "node/data_plane/map_builder.h"
#include "node/data_plane/map_saver.h"
#include "node/data_plane/pins.h"
#include "node/data_plane/store_opener.h"
#include "replication/atomic/atomic_writes.h"
#include "replication/consistent/registers.h"
#include "replication/convergence/convergence.h"
#include "replication/coordinator/coordinator.h"
#include "replication/cuts/cut_keeper.h"
#include "replication/index/index_check.h"
#include "replication/index/index_reader.h"
#include "replication/index/index_scans.h"
#include "replication/replica/replica.h"
#include "replication/ring/ring.h"
#include "replication/tasks/scrubber.h"
#include "replication/tasks/tasks.h"
#include "replication/watch/subscribers.h"
#include "replication/watch/watches.h"
#include "ringkv/options.h"
#include "storage/record_store.h"
#include "wire/peer/peer_message.h"

namespace ringkv {

class Life final : public DataPlane, private Committer::Observer {
 public:
  struct Settings {
    uint64_t cache_bytes = 0;  // for heads of records
    uint64_t record_cache_bytes = 0;
    TokenFunction token = &token_of;
    CoordinatorBounds bounds = {};
    LocalReader* local_reader = nullptr;  // If there is one, it outlives the life.
    LeafLimits leaf_limits = {};
    ProgramRunner* programs = nullptr;  // It outlives the life.
    MapLimits map_limits = {};
    uint64_t erasures_of_index_gap = IndexReader::kErasuresOfGap;  // Only tests change it.
    AdmissionPlaces* admission = nullptr;                          // If there is one, it outlives the life.
    std::function<std::vector<std::string>()> client_warnings = {};
  };
  // What a life tells its node.
  struct Callbacks {
    std::function<void(const Requester&, ClientReply&&)> answer;
    std::function<void(const Requester&, const ClientReply&)> answer_watch;  // Many may share the reply.
    std::function<void(NodeId, const PeerMessage&)> send;                    // to another node
    std::function<void(GossipMessage)> gossip;                               // to this one
    // What only the node itself can answer, for another one.
    std::function<void(const Requester&, ClientRequest)> serve;
    // A file of the store is damaged; true: this life ends, so that it can be set aside.
    std::function<bool(const Status&)> damaged;
    std::function<void(Status)>
        failed;  // the disk refused a write, or lost records: nothing more is acknowledged in this life
    std::function<void(Duration took, bool is_synced)> committed;  // A batch is written.
    std::function<void(WatchRead)> read_for_watch;                 // The reply goes to on_watch_read().
  };

  // The options outlive it.
  Life(Environment& environment, NodeId self, const Options& options, const Settings& settings,
       OpenedStore opened, Callbacks callbacks);
  ~Life() override;
  Life(const Life&) = delete;
  Life& operator=(const Life&) = delete;

  // Requests that need the cores of this life.
  template <class Request>
    requires std::is_object_v<Request>  // Only rvalues are taken.
  void on_request(const Arrival& arrival, Request&& request) {
    if constexpr (requires { idleness_.on_request(request, arrival.now); })
      idleness_.on_request(request, arrival.now);
    MessageOutbox outbox;
    if constexpr (std::is_same_v<Request, ClientScrub>) {
      scrubber_.on(arrival, request, outbox);
      run_tasks(outbox);
    } else if constexpr (Request::kTraits.served_by == ServedBy::kConvergence) {
      convergence_.on(arrival, request, outbox);
    } else if constexpr (std::is_same_v<Request, ClientScan>) {
      request.reads_index() ? index_scans_.on(arrival, std::forward<Request>(request), outbox)
                            : coordinator_.on(arrival, request, outbox);
    } else {
      coordinator_.on(arrival, std::forward<Request>(request), outbox);
    }
    perform(outbox);
  }
  // See read_sole_copies().
  std::optional<UpdateOutcome> read_at_once(const KeyReads& reads, Moment moment) {
    idleness_.on_request(reads, moment.now);
    return failed_ ? std::nullopt : coordinator_.read_at_once(reads, moment.wall_now);
  }
  bool is_cluster_idle() const { return idleness_.is_cluster_idle(environment_.clock.now()); }
  // Requests for the CutKeeper.
  template <class Request>
  void on_cut_request(const Arrival& arrival, Request request) {
    MessageOutbox outbox;
    cuts_.on(arrival, std::move(request), outbox);
    perform(outbox);
  }
  // Describes a request that arrives now.
  Arrival arrival(const Requester& requester, Time deadline) const;

  // These are as in Watches.
  void add_wait(const Requester& requester, const ClientRequest& request);
  void on_watch_read(uint64_t query, ClientReply reply);
  void end_waits(const WaitName& first, const WaitName& last, const Status& why);
  // The waits get UNAVAILABLE, so that their clients resume them at another node.
  void end_all_waits(const std::string& why);

  // To who asked for it, by whatever way it came.
  void answer(const Requester& requester, ClientReply reply);

  // While the disk is nearly full puts are refused with this reason; deletes are taken.
  void refuse_puts(const std::string& reason);
  void take_puts();
  void set_bucket_sizes(BucketSizes sizes) { replica_.set_bucket_sizes(std::move(sizes)); }

  // To another node, which serves it in this one's place.
  void forward(const Coordinator::Arrival& arrival, ClientRequest request, NodeId to);

  // From another node: requests under this ring's epoch, answers of whatever epoch. Gossip isn't for here.
  void on_peer_message(NodeId from, PeerMessage&& message);

  void record(const MetaRecord& record, std::function<void()> then) override;
  void perform(GossipOutbox& outbox) override;
  const RingView& ring_view() const override { return coordinator_.view(); }
  const Ring& ring() const override { return *ring_; }
  void adopt_ring(RingDescription ring, std::function<void()> on_disk) override;
  void set_view(const ClusterView& view) override;
  void on_link_restored(NodeId node) override;
  void on_boot(NodeId node) override;
  void set_boots(BootClosing::Boots boots) override;
  void retire_boots_alone() override;
  void set_clock(int64_t correction_micros, Duration doubt, bool is_confirmed) override;
  void pace_transfers(TransferPace::Second second) override;
  void set_cluster_backlog(uint32_t percent) override { cluster_backlog_percent_ = percent; }
  uint32_t cluster_backlog() const { return cluster_backlog_percent_; }
  bool has_stalled_disk() const { return ringkv::has_stalled_disk(disk_stalls_.fitness()); }
  void pause_tasks(WallMicros until) override;
  void lose_all() override;
  PeerState summary() const override;
  Fitness disk_fitness() const override;
  uint32_t own_backlog() const override { return engine_->load().backlog_percent; }
  bool has_forwarded_to(NodeId node) const override { return coordinator_.has_forwarded_to(node); }
  const BootRetirement& retirement() const override { return convergence_.retirement(); }
  bool awaits_new_epoch() const override { return convergence_.awaits_new_epoch(); }

  // Lets the local reader answer gets, if the node `serves` and the state of its ring and copies allows that.
  void update_local_reader(bool serves);

  void on_tick(Time now);
  // See LoopHandler.
  Time tick_due_at() const;
  void on_turn_end();  // hands reads over, and the open batch if none is under way

  bool has_requests() const {
    return coordinator_.under_way() > 0 || index_scans_.size() > 0 || reads_.has_waiting_clients();
  }
  // Nothing is under way any more and all that was staged is on disk.
  bool idle() const { return !has_requests() && committer_.is_idle(); }
  bool off_loop() const { return jobs_.running() > 0; }  // something still uses the engine
  bool off_loop_but_for_reclaims() const { return jobs_.running() > reclaims_; }
  // Makes the reclaims end soon. Nothing can be flushed afterwards.
  void end_compactions();

  // Nothing in the background begins any more, or takes long. For a clean end.
  void stop_converging() {
    converging_ = false;
    atomic_writes_.stop_repeating();
    index_check_.stop();
    tasks_.stop();
    engine_->stop_reclaiming();
  }

  // Drops this node's cuts and pins, and refuses further holds. A stop must not wait for a hold.
  void end_cuts(const std::string& why);

  // Answers everything under way, and goes on.
  void answer_all(const Status& why);
  // Answers everything under way as of unknown outcome, or failed. For a life that ends.
  void fail_all(const Status& why);

  // Saves the bucket map, and puts everything written so far into synced tables. For a clean end.
  void save_and_flush(std::function<void(Status)> done);

  struct DiskSpace {
    uint64_t free_bytes = 0;
    uint64_t size_bytes = 0;
    // What the store takes of it:
    uint64_t stored_bytes = 0;
    uint64_t blob_bytes = 0;
    uint64_t blob_garbage_bytes = 0;
  };
  // If the files are gone, the store fails instead.
  void measure_disk(std::function<void(DiskSpace)> done);
  // All that was deleted gives its disk back; takes as long as rewriting the store.
  // `done` may be empty. It is not called if the store fails first.
  void reclaim_all(std::function<void(Result<CompactReport>)> done = nullptr);
  void reclaim_hints();
  bool is_reclaiming() const { return reclaims_ > 0; }
  uint64_t reclaims_begun() const { return reclaims_begun_; }

  // What the store holds for its disk.
  const Replica::Statistics& replica_statistics() const { return replica_.statistics(); }
  size_t backlog_bytes() const { return store_.staged_bytes() + replica_.latched_bytes(); }

  // The engine goes off the loop to be closed. Only when !off_loop(); the life is over.
  std::unique_ptr<Engine> release_engine() {
    withdraw_from_local_reader();
    pins_.clear();
    map_builder_.release_pin();
    return std::move(engine_);
  }

  Moment moment() const { return clock_.moment(); }
  Duration clock_doubt() const { return coordinator_.clock_doubt(); }

  Boot boot() const { return store_.actor().boot; }
  const RecordStore& store() const { return store_; }
  BucketMap& bucket_map() { return store_.bucket_map(); }
  const MapBuilder& map_builder() const { return map_builder_; }
  const Scrubber& scrubber() const { return scrubber_; }
  const Engine& engine() const { return *engine_; }
  Coordinator& coordinator() { return coordinator_; }
  const Coordinator& coordinator() const { return coordinator_; }
  const Convergence& convergence() const { return convergence_; }
  CatchUp& catch_up() { return convergence_.catch_up(); }
  const Registers& registers() const { return registers_; }
  Registers& registers() { return registers_; }
  const AtomicWrites& atomic_writes() const { return atomic_writes_; }
  const CutKeeper& cuts() const { return cuts_; }
  const Pins& pins() const { return pins_; }
  const IndexCheck& index_check() const { return index_check_; }
  const Watches& watches() const { return watches_; }
  const Subscribers& subscribers() const { return subscribers_; }
  const HintStore& hints() const { return hints_; }
  const Wholeness& wholeness() const { return wholeness_; }
  uint64_t commits() const { return committer_.commits(); }

 private:
  using Outgoing = Committer::Outgoing;

  template <class Event, class Subject>
  void tell_cores(Event event, const Subject& subject);
  template <class AnyMessage>
  void perform_any(Outbox<AnyMessage>& outbox);
  void perform(MessageOutbox& outbox) { perform_any(outbox); }
  void dispatch(NodeId to, GossipMessage& message);
  void dispatch(NodeId to, Message& message);
  void handle(Message& message);
  void run_ready();
  bool resume_backlog();
  void compare_backlogs();
  void deliver(ReplicaGetReply&& reply, MessageOutbox& outbox);
  void run_tasks(MessageOutbox& outbox);
  void flush(std::function<void(Status)> done);
  void withdraw_from_local_reader() const;
  void note_if_forwarded(const Message& message) const;

  // `from`: the node that sent it; this one for what stays here.
  void on_message(NodeId from, ReplicaPut&& put, MessageOutbox& outbox);
  void on_message(NodeId from, ReplicaPutAck&& ack, MessageOutbox& outbox);
  void on_message(NodeId from, ReplicaGetReply&& reply, MessageOutbox& outbox);
  void on_message(NodeId from, ReplicaScan&& scan, MessageOutbox& outbox);
  void on_message(NodeId from, ForwardedRequest request, MessageOutbox& outbox);
  void on_message(NodeId from, ClientAnswer&& answer, MessageOutbox& outbox);
  void on_message(NodeId from, IntentOverdue&& overdue, MessageOutbox& outbox);
  void on_message(NodeId from, ReclaimDisk&& range, MessageOutbox& outbox);
  void on_message(NodeId from, RetiredBatches retired, MessageOutbox& outbox);
  void on_message(NodeId from, Subscribe&& subscribe, MessageOutbox& outbox);
  void on_message(NodeId from, WatchRead&& read, MessageOutbox& outbox);
  void on_message(NodeId from, WatchAnswer&& answer, MessageOutbox& outbox);
  // Every other message goes to the core that declares on() for it.
  template <class Body>
  void on_message(NodeId from, Body&& body, MessageOutbox& outbox);
  template <class Answer>
  void on_read(Answer read);

  void on_batch_closed(Commit& commit) override { index_check_.on_batch_closed(commit); }
  void on_batch_written(const Commit& commit, Duration took) override;
  void on_released(Outgoing&& outgoing) override;
  void on_committed(const Commit& commit) override;
  void on_commit_failed(Status why) override;

  Environment& environment_;
  const NodeId self_;
  const Options& options_;
  const Settings settings_;
  const Callbacks callbacks_;

  std::unique_ptr<Engine> engine_;
  std::unique_ptr<Ring> ring_;
  Wholeness wholeness_;
  RecordStore store_;
  HintStore hints_;
  Replica replica_;
  Coordinator coordinator_;
  Registers registers_;
  AtomicWrites atomic_writes_{coordinator_};
  GroupNames group_names_{environment_.log, store_, settings_.leaf_limits};
  Convergence convergence_;
  Watches watches_{coordinator_.view(), boot()};
  Subscribers subscribers_;
  CutKeeper cuts_{coordinator_};
  IndexCheck index_check_;
  IndexReader index_reader_{{coordinator_.view(), store_, wholeness_, index_check_,
                             [this] { return pins_.size() > 0; }, settings_.erasures_of_index_gap}};
  IndexScans index_scans_{coordinator_, settings_.admission};
  // A hold pauses the batches, and gets with floors would wait for the saved rows.
  MapSaver map_saver_{store_, [this] { return coordinator_.puts_refused().empty() && !pins_.is_holding(); }};
  MapBuilder map_builder_{self_, *engine_, store_, map_saver_};
  Scrubber scrubber_{convergence_.environment(), index_check_, options_.scrub_interval};
  Tasks tasks_{convergence_.environment().pace,
               {&map_builder_, &map_saver_, &index_check_.builds(), &convergence_.eraser(), &index_check_,
                &scrubber_}};
  // The keeper comes first, because a release must not wait behind records that a hold keeps from the disk.
  // The coordinator comes next, because the registers and the watches share its view.
  const std::array<ProtocolCore*, 12> cores_ = {&cuts_,        &coordinator_, &registers_,   &atomic_writes_,
                                                &watches_,     &subscribers_, &index_check_, &index_reader_,
                                                &index_scans_, &scrubber_,    &convergence_, &tasks_};
  bool converging_ = true;
  HintOverflowLog hint_overflow_log_{environment_.log, options_.hint_budget_bytes};
  Idleness idleness_;
  uint32_t cluster_backlog_percent_ = 0;
  bool is_left_behind_ = false;  // Its compaction is far behind that of all other members.
  std::optional<Time> paced_at_;
  uint64_t requests_of_peers_ = 0;  // since then
  CorrectedClock clock_{environment_.clock, environment_.log};

  // In order; what is dispatched may add to what is ready. (A std::deque would allocate for each.)
  std::vector<Outgoing> ready_;  // to be dispatched in this turn
  std::vector<Outgoing> dispatching_;
  bool running_ = false;
  CostlyReplies costly_replies_;
  TimeSlice slice_{environment_.turns};  // for those replies and the replica's backlog
  EngineJobs jobs_{environment_.executor, *engine_};
  DiskStallWatch disk_stalls_;
  Committer committer_{environment_.clock, store_, jobs_, disk_stalls_, *this};
  LifeReads reads_;
  Pins pins_;
  size_t reclaims_ = 0;  // under way, or waiting for a commit
  uint64_t reclaims_begun_ = 0;
  bool failed_ = false;
};

}  // namespace ringkv
