// One Node with the machine around it: its end of the network, its disk, its clock. The machine stays when
// the process is killed or the power fails.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "node/node.h"
#include "storage/engine/memory_engine.h"
#include "tools/simulation/checkers/cluster_watch.h"
#include "tools/simulation/checkers/map_checker.h"
#include "tools/simulation/machines/simulated_clock.h"
#include "tools/simulation/machines/simulated_directory.h"
#include "tools/simulation/machines/simulated_engine.h"
#include "tools/simulation/machines/simulated_executor.h"
#include "tools/simulation/machines/simulated_keyring.h"
#include "tools/simulation/machines/simulated_network.h"
#include "tools/simulation/world/world.h"

namespace ringkv::simulation {

class SimulatedNode {
 public:
  static constexpr Duration kAnsweredWithin = std::chrono::seconds(5);

  struct Settings {
    std::string name;
    std::string rack;
    std::string site;  // This and the next are as kvnode's flags. They may be empty.
    std::string host;
    uint32_t replicas = 3;   // of the first site, if this machine founds the cluster
    bool bootstrap = false;  // founds the cluster; the others join it
    // If set, the machine starts as kvnode does, with the same flags also after a wipe. They are --bootstrap
    // without --join, or --bootstrap-expect.
    std::optional<FoundingRules> founding_rules;
    bool spare = false;  // belongs to nobody yet: it begins as one that has left
    PlacerKind placer = PlacerKind::kBalanced;
    uint32_t partitions = 0;
    uint64_t cache_bytes = 0;
    Duration round_interval{};
    uint64_t hint_budget_bytes = 0;
    Duration scrub_interval{};
    Duration drop_grace{};
    Duration auto_remove_after{};
    size_t window_records = 0;  // This and the next are as in LeafLimits. Zero is the product's default.
    uint64_t group_keys_max = 0;
    uint64_t seed = 0;
    // Where the peer doors of the others are now.
    std::function<std::vector<Address>()> others;
    // What its operator knows of the member of that name; nothing: it is none.
    std::function<std::optional<Member>(const std::string&)> known;
    // What a life that ends had counted.
    std::function<void(const Statistics&)> on_figures;
    // With a file that is set aside go floors, also those of after the damage, and so the deletes that were
    // let go.
    std::function<void()> on_floors_lost = [] {};
    std::function<void()> on_power_cut = [] {};
    std::function<void(const Life&)> on_death = [](const Life&) {};  // by kill or power cut, while it serves
    OnWrite on_write = [](Family, std::string_view, std::string_view) {};
    OnWrite on_synced = [](Family, std::string_view, std::string_view) {};
    // Its directory isn't what its last life has left.
    std::function<void(const Status&)> on_directory_broken = [](const Status&) {};
    // The node has found that a Merkle leaf doesn't match its records, and is about to rebuild its leaves.
    std::function<void()> on_loss_noted = [] {};
    bool tls = false;  // as kvnode's --tls
    // If set, the operator gives the machine files of this PKI, and new ones with each empty directory.
    SimulatedPki* pki = nullptr;
    SimulatedSecret cluster_secret = {};  // It needs `tls`.
    // Asked at each start without a cluster. An empty text is no token.
    std::function<std::string()> join_token = [] { return std::string(); };
    std::function<void(std::string json_line)> audit = nullptr;
    std::optional<Duration> queue_delay = {};
    MapLimits map_limits = {};
    // If this is set, the bucket map is compared with the records after each commit and each build.
    std::function<void(const Violation&)> on_map_wrong = nullptr;
    bool is_embedded = false;      // A lone store that processes share. It has no peer address.
    bool may_serve_alone = false;  // as in NodeSettings
  };

  SimulatedNode(World& world, SimulatedNetwork& network, Settings settings);
  ~SimulatedNode();

  void start();
  void kill();       // -9
  void cut_power();  // and what wasn't synced is lost, but for some first part of it, or torn within
  void stop();       // as it is asked by SIGTERM; it ends by itself
  void freeze(Duration duration);
  void move();  // its next life is heard at other addresses
  // So are both their next lives: each at what were the other's. Neither is running.
  void swap_doors(SimulatedNode& other);
  // Whose addresses it has: its own, at first.
  const std::string& doors_of() const { return doors_.machine; }

  // Of a machine that isn't running. As an empty directory, that joins under the old name; or as the same
  // directory was when it was copied.
  void wipe();
  struct DiskCopy {
    std::shared_ptr<const MemoryDisk> disk;
    Identity identity;
    uint64_t lives = 0;
    uint64_t epoch = 0;
    SimulatedKeyring::Files keys = {};
    std::optional<OperatorFiles> operator_files = {};
    VersionVector own_writes = {};
  };
  DiskCopy copy_disk() const {
    return {disk_->copy(),
            identity_,
            lives_,
            epoch_,
            keyring_.files(),
            keyring_.operator_files(),
            life() != nullptr ? life()->store().own_lives().vector : past_writes_};
  }
  uint64_t epoch() const { return epoch_; }  // of the last ring that it held, also while it doesn't run
  bool has_copied(const DiskCopy& copy) const { return copy.identity.disk == identity_.disk; }
  // It has served in another life since: or the others couldn't know the copy for an old one.
  bool may_go_back_to(const DiskCopy& copy) const { return lives_ > copy.lives; }
  // It has run without some writes that the copy holds, so the others would refuse the copy.
  bool has_abandoned(const DiskCopy& copy) const { return !past_writes_.covers(copy.own_writes); }
  void put_back(const DiskCopy& copy);
  void take_copy(const DiskCopy& copy);       // of another machine's directory, into its own empty one
  void lose_log_since(const DiskCopy& copy);  // and the next start finds the damage

  bool running() const { return process_ != nullptr; }
  bool serving() const { return running() && process_->node.serving() && !process_->stopping; }
  bool frozen() const { return host_.gate().closed(); }

  // A write can be read and isn't safe from a power cut yet.
  bool syncing() const { return running() && process_->executor.has_rest(); }

  // Called for each life, at a moment when nothing is under way in it; before that, its leaves are as they
  // were found.
  void set_on_life(std::function<void(const Life&)> on_life) { on_life_ = std::move(on_life); }
  // Called for each record that is erased: the life, the storage key and the record's bytes until now.
  using OnErase = std::function<void(const Life&, std::string_view, std::string_view)>;
  void set_on_erase(OnErase on_erase) { on_erase_ = std::move(on_erase); }

  const std::string& name() const { return settings_.name; }
  const std::string& site() const { return settings_.site; }
  const Identity& identity() const { return identity_; }
  NodeId node() const { return identity_.cluster ? identity_.node : member_; }
  // The client doors that it may have at home: the one of today, or the other.
  std::vector<Address> client_addresses() const;
  Address peer_address() const;
  Address http_address() const;
  Address resp_address() const;

  const Life* life() const { return running() ? process_->node.life() : nullptr; }
  bool can_reach(NodeId other) const { return process_->node.member()->view().is_reachable(other); }
  // Whether the other machine has moved since this one last heard of it. Call it only while this one serves.
  bool has_old_address_of(const SimulatedNode& other) const;
  // As others see this machine now; nothing: it doesn't serve.
  std::optional<ClusterWatch::Sight> sight() const;
  // As its operator does where the others that held what it has lost are gone.
  void accept_loss();
  // As an operator asks it; `what`: for the trace. No answer comes where the process ends before.
  void ask(const ClientRequest::Body& body, std::string_view what,
           std::function<void(const Status&)> done = nullptr);
  // The same, for a caller that needs the whole reply.
  void submit(const ClientRequest::Body& body, std::string_view what,
              std::function<void(const ClientReply&)> done, Duration timeout = kAnsweredWithin);
  // From its next start on, the node has a key, or has none.
  void set_tls(bool tls) { tls_ = tls; }
  SimulatedKeyring& keyring() { return keyring_; }
  const SimulatedKeyring& keyring() const { return keyring_; }
  // From its next start on, the node gets these flags, whatever the ring says of it.
  void relabel(LabelsGiven labels) { labels_ = std::move(labels); }
  // The next start runs a release that has these features.
  void install(Features features) { features_ = std::move(features); }
  // While it serves. See ClusterMember::use_feature.
  void use_feature(const std::string& feature, std::function<void(Status)> done);
  // While it serves. The ring needs no vote, and may be one that only an earlier release would propose.
  void impose_ring(const RingDescription& ring);
  // While it serves. A scenario can choose the owners of a key this way. See ClusterMember::change_ring.
  void change_ring(RingEdit edit, std::function<void(Status)> done);
  // It has a proposal for the next ring under way.
  bool proposing() const { return serving() && process_->node.member()->changing_ring(); }
  // What it says of itself; while it serves.
  PeerState member_state() const { return process_->node.member()->own_state(); }
  // It was told to leave the ring, and has; or its joining was cancelled.
  bool has_left() const { return left_; }
  bool was_refused() const { return start_failure_.code() == StatusCode::kForbidden; }
  // Why a start failed last; OK if none has.
  const Status& start_failure() const { return start_failure_; }
  // Of a machine that has left and isn't running: an empty directory, and nobody's. It asks to be taken in,
  // or waits until a plan does so.
  void begin_anew(bool plan_only);
  bool asks_to_join() const { return !plan_only_ && running() && !identity_.cluster; }
  // All that it has been.
  const std::vector<NodeId>& nodes() const { return nodes_; }

  // What the present life has counted; nothing where it doesn't serve.
  Statistics figures() const;
  Monitor& monitor() { return process_->node.monitor(); }  // while it runs
  // Adds them up, as the life's end would.
  void count_figures();
  uint64_t ticks() const { return ticks_; }  // that its processes have had
  const SimulatedHost& host() const { return host_; }

  // A part of the family's keys, or all of them but for records, stands in a file that can't be read; or in
  // one of which a single block can't be read.
  void damage(Family family);
  void flip_bit(Family family);

  size_t connections() const { return host_.connections(); }
  // For so long everything takes a hundred times as long there.
  void slow_disk(Duration duration) { slow_until_ = world_.events.now() + duration; }
  // Each further write or read of the running process takes so much longer.
  void delay_disk(Lane lane, Duration delay) { process_->executor.set_delay(lane, delay); }
  void set_record_cost(Duration cost) { process_->executor.set_record_cost(cost); }
  // Hands the node a request as a port would, and ends its turn.
  void submit_as(const Caller& caller, ClientRequest request, RequestService::Done done) {
    process_->node.submit(caller, std::move(request), std::move(done));
    end_turn();
  }
  // No write of the running process begins for so long.
  void stall_disk(Duration duration) {
    process_->executor.hold_commits_until(world_.events.now() + duration);
  }
  // Call `nth` of this kind from now fails.
  void fail_disk(DiskCall call, uint64_t nth, DiskError error);
  void set_space(DiskSpace space) { disk_->set_space(space); }
  const MemoryDisk& disk() const { return *disk_; }
  void set_load(const EngineLoad& load) { disk_->set_load(load); }
  SimulatedClock& clock() { return clock_; }

 private:
  struct Process {
    Process(SimulatedNode& machine, uint64_t number);
    ~Process();

    const uint64_t number;
    SeededRandom random;
    std::unique_ptr<Log> log;
    SimulatedExecutor executor;
    Node node;
    bool stopping = false;
    bool stopped = false;
    Time ticked_at;
    Boot shown;  // to on_life_
    MapChecker map_checker;
    std::tuple<Boot, uint64_t, uint32_t> map_checked;  // at this many commits and unbuilt partitions
  };

  std::pair<std::string, std::string> drawn_file(Family family);
  Options node_options() const;
  Node::Settings node_settings();
  Result<OpenedEngine> open_engine(OpenMode mode, SimulatedExecutor& executor);
  Address client_address() const;
  bool open_directory();
  void empty_keyring();
  void note_death();
  void end_process();
  void on_ended();
  void lose_unsynced();
  void end_turn();
  void check_map();
  void tick(uint64_t process);
  void look_at_life();
  void use(std::unique_ptr<MemoryDisk> disk);
  void tell_erased(std::string_view key, std::string_view before);

  World& world_;
  const Settings settings_;
  SeededRandom random_;
  Identity identity_;  // as its directory holds it
  const std::string secret_;
  SimulatedHost host_;
  SimulatedClock clock_;
  SimulatedKeyring keyring_;
  bool tls_;
  SimulatedDirectory directory_;
  std::unique_ptr<MemoryDisk> disk_;
  PlannedSyncFault sync_fault_;
  std::function<void(const Life&)> on_life_;
  OnErase on_erase_;
  NodeId member_;  // that it was when its disk was wiped
  std::vector<NodeId> nodes_;
  Features features_ = supported_features();
  LabelsGiven labels_;
  bool left_ = false;
  Status start_failure_;
  bool plan_only_ = false;
  bool founds_ = false;  // the cluster, where its disk is empty
  uint64_t epoch_ = 0;
  uint64_t lives_ = 0;  // that have served
  Boot last_boot_;
  VersionVector past_writes_;  // of the earlier boots, as that boot found them
  struct Doors {
    std::string machine;
    uint32_t moves = 0;
  };
  Doors doors_;
  Time slow_until_{};
  uint64_t last_process_ = 0;
  uint64_t ticks_ = 0;
  std::unique_ptr<Process> process_;
};

}  // namespace ringkv::simulation
