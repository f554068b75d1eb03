#include "tools/simulation/machines/simulated_node.h"

#include <iterator>
#include <utility>

#include "base/environment/listeners.h"
#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "tools/simulation/checkers/due_checker.h"

namespace ringkv::simulation {
namespace {

constexpr uint64_t kCommitsPerDueCheck = 32;  // It reads all records.
constexpr Duration kStopPatience = std::chrono::seconds(20);
constexpr uint64_t kBackdatedMs = uint64_t{3600} * 1000;
constexpr uint64_t kDamagedAtMostOneIn = 2;
constexpr uint32_t kPeerPort = 7400;
constexpr uint32_t kRespPort = 7402;
constexpr uint32_t kHttpPort = 7403;
constexpr uint32_t kClientPorts[] = {7401, 7411};

CoordinatorBounds drawn_bounds(const Faults& faults, Random& random) {
  CoordinatorBounds bounds;
  if (random.unit() < faults.overload) {
    bounds.requests_max = 2 + random.below(15);
    bounds.held_bytes_max = size_t{1024} << random.below(8);
  }
  if (random.unit() < faults.turnover) bounds.operations_max = size_t{1} << random.below(6);
  return bounds;
}

class TracedLog final : public Log {
 public:
  TracedLog(World& world, const std::string& node) : world_(world), node_(node) {}
  bool wants(LogLevel) const override { return world_.trace.has_text(); }
  void write(LogLevel, std::string_view room, std::string_view message) override {
    world_.trace.remark(world_.events.now(), node_, room, message);
  }

 private:
  World& world_;
  const std::string& node_;
};

Identity drawn_identity(const SimulatedNode::Settings& settings, bool founds, Random& random) {
  Identity identity{.node = NodeId{random.next()}, .disk = DiskId{random.next()}, .name = settings.name};
  if (founds) identity.cluster = ClusterId{random.next()};
  return identity;
}

// Eight bytes that sort as the number does: a place among the keys of the ring.
std::string first_bytes(uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift & 0xff);
  return bytes;
}

std::string drawn_secret(Random& random) {
  std::string secret;
  while (secret.size() < 32) secret += static_cast<char>(random.below(256));
  return secret;
}

}  // namespace

SimulatedNode::SimulatedNode(World& world, SimulatedNetwork& network, Settings settings)
    : world_(world),
      settings_(std::move(settings)),
      random_(settings_.seed),
      identity_(drawn_identity(settings_, settings_.bootstrap && !settings_.founding_rules, random_)),
      secret_(drawn_secret(random_)),
      host_(network, settings_.name),
      clock_(world),
      keyring_(clock_, hash_bytes(settings_.seed, "keys")),
      tls_(settings_.tls),
      directory_([&world] { return world.happens(world.faults.entries); }),
      left_(settings_.spare),
      founds_(settings_.bootstrap),
      doors_{.machine = settings_.name} {
  nodes_.push_back(identity_.node);
  use(std::make_unique<MemoryDisk>());
  empty_keyring();
  keyring_.use_secret(settings_.cluster_secret);
}

SimulatedNode::~SimulatedNode() = default;

SimulatedNode::Process::Process(SimulatedNode& machine, uint64_t process_number)
    : number(process_number),
      random(machine.random_.next()),
      log(std::make_unique<TracedLog>(machine.world_, machine.name())),
      executor(machine.world_, machine.host_.gate(), machine.slow_until_, [&machine] { machine.end_turn(); }),
      node({.clock = machine.clock_,
            .transport = machine.host_,
            .executor = executor,
            .random = random,
            .log = *log,
            .open_engine = [&machine, this](OpenMode mode) { return machine.open_engine(mode, executor); }},
           machine.node_settings()) {}

SimulatedNode::Process::~Process() = default;

Options SimulatedNode::node_options() const {
  const auto in_ms = [](Duration duration) { return std::chrono::ceil<std::chrono::milliseconds>(duration); };
  Options options{.plan_only = plan_only_,
                  .hint_budget_bytes = settings_.hint_budget_bytes,
                  .round_interval = in_ms(settings_.round_interval),
                  .scrub_interval = in_ms(settings_.scrub_interval),
                  .drop_grace = in_ms(settings_.drop_grace),
                  .auto_remove_after = in_ms(settings_.auto_remove_after),
                  .resp_cross_key = true};
  if (settings_.queue_delay) options.overload.queue_delay = in_ms(*settings_.queue_delay);
  return options;
}

Node::Settings SimulatedNode::node_settings() {
  const std::optional<Member> known = settings_.known(settings_.name);
  Node::Settings settings;
  settings.identity = identity_;
  settings.options = node_options();
  settings.founding = {.bootstrap = founds_,
                       .replicas = settings_.replicas,
                       .partitions = settings_.partitions,
                       .placer = settings_.placer,
                       .rack = known ? known->rack : settings_.rack,
                       .weight = known ? known->weight : 1,
                       .secret = secret_};
  settings.founding.site = known && !settings_.site.empty() ? known->site : settings_.site;
  settings.founding.host = known ? known->host : settings_.host;
  settings.labels = labels_;
  settings.founding.rack = labels_.rack.value_or(settings.founding.rack);
  settings.founding.weight = labels_.weight.value_or(settings.founding.weight);
  settings.founding.site = labels_.site.value_or(settings.founding.site);
  settings.founding.host = labels_.host.value_or(settings.founding.host);
  settings.life = {.cache_bytes = settings_.cache_bytes,
                   .record_cache_bytes = settings_.cache_bytes / 4,
                   .token = &token_of,
                   .bounds = drawn_bounds(world_.faults, random_)};
  // A node with small bounds gets a small window too, so that requests wait for admission.
  settings.admission_places_min =
      std::min(settings.admission_places_min, settings.life.bounds.requests_max / 2);
  if (settings_.window_records != 0) settings.life.leaf_limits.window_records = settings_.window_records;
  if (settings_.group_keys_max != 0) settings.life.leaf_limits.group_keys_max = settings_.group_keys_max;
  settings.life.map_limits = settings_.map_limits;
  settings.life.erasures_of_index_gap = 0;  // The simulated engine has no marks of erased entries.
  settings.options.join = settings_.others();
  settings.features = features_;
  settings.security.keyring = tls_ ? &keyring_ : nullptr;
  settings.security.audit = settings_.audit;
  if (const Result<JoinSecret> secret = join_token_from(settings_.join_token());
      secret.ok() && !identity_.cluster)
    settings.security.join_secret = *secret;
  settings.peer_address = settings_.is_embedded ? Address() : peer_address();
  settings.may_serve_alone = settings_.may_serve_alone;
  settings.client_address = client_address();
  settings.resp_address = resp_address();
  settings.keep_identity = [this](const Identity& identity) {
    if (Status status = directory_.mark_founded(identity); !status.ok()) return status;
    identity_ = identity;
    nodes_.push_back(identity.node);
    return Status();
  };
  if (settings_.founding_rules) {
    settings.founding.bootstrap = settings_.bootstrap;
    if (settings_.bootstrap) settings.options.join.clear();
    settings.founding_rules = *settings_.founding_rules;
    settings.disputed = directory_.is_disputed();
    settings.keep_cluster = [this](const Identity& identity) { return directory_.write_identity(identity); };
    settings.keep_dispute = [this](std::string_view why) { return directory_.write_dispute(why); };
  }
  settings.options.on_left = [this](const Status&) {
    left_ = true;
    process_->stopped = true;
  };
  return settings;
}

Address SimulatedNode::peer_address() const {
  return cat(doors_.machine, ":", kPeerPort + 100 * doors_.moves);
}

Address SimulatedNode::http_address() const { return cat(doors_.machine, ":", kHttpPort); }

Address SimulatedNode::resp_address() const { return cat(doors_.machine, ":", kRespPort); }

Address SimulatedNode::client_address() const {
  return cat(doors_.machine, ":", kClientPorts[doors_.moves % std::size(kClientPorts)]);
}

std::vector<Address> SimulatedNode::client_addresses() const {
  std::vector<Address> addresses;
  for (const uint32_t port : kClientPorts) addresses.push_back(cat(name(), ":", port));
  return addresses;
}

void SimulatedNode::start() {
  CHECK(!running());
  world_.trace.add(world_.events.now(), name(), "starts", peer_address());
  if (!open_directory()) return on_ended();
  if (tls_) keyring_.open();
  host_.set_tls(tls_ ? &keyring_ : nullptr);
  host_.set_local(settings_.is_embedded);
  process_ = std::make_unique<Process>(*this, ++last_process_);
  host_.attach(process_->node.transport_handler(), [this] { end_turn(); });
  host_.listen(peer_address(), kPeerListener);
  host_.listen(client_address(), kClientListener);
  host_.listen(http_address(), kHttpListener);
  host_.listen(resp_address(), kRespListener);
  process_->node.start([this](const Status& status) {
    if (status.ok()) return;
    // A program that can't open its store, or joins nobody, ends.
    process_->log->error("node", status.to_string());
    start_failure_ = status;
    process_->stopped = true;
  });
  world_.events.after(world_.up_to(kLoopTick), [this, number = last_process_] { tick(number); });
}

bool SimulatedNode::open_directory() {
  const Result<Identity> found = directory_.open(identity_);
  if (found.ok()) identity_ = *found;
  if (!found.ok() && !directory_.has_died()) settings_.on_directory_broken(found.status());
  return found.ok();
}

// Of those that die while they change their directory half do so for want of power.
void SimulatedNode::on_ended() {
  const bool without_power = directory_.has_died() && random_.one_in(2);
  world_.trace.add(world_.events.now(), name(), without_power ? "loses power" : "ends");
  if (without_power) lose_unsynced();
}

void SimulatedNode::end_process() {
  process_.reset();
  host_.gate().open();
}

void SimulatedNode::note_death() {
  count_figures();
  if (serving()) settings_.on_death(*life());
}

void SimulatedNode::kill() {
  world_.trace.add(world_.events.now(), name(), "is killed");
  note_death();
  host_.detach_killed();
  end_process();
}

void SimulatedNode::cut_power() {
  world_.trace.add(world_.events.now(), name(), "loses power");
  note_death();
  host_.detach_without_power();
  end_process();
  lose_unsynced();
}

void SimulatedNode::lose_unsynced() {
  disk_->crash(random_, world_.happens(world_.faults.torn));
  if (world_.faults.entries > 0 && directory_.crash(random_)) world_.sightings.saw(sighting::kEntryLost);
  if (!directory_.has_database()) disk_->wipe();
  settings_.on_power_cut();
}

void SimulatedNode::stop() {
  world_.trace.add(world_.events.now(), name(), "is asked to stop");
  count_figures();
  process_->stopping = true;
  host_.stop_listening();
  process_->node.stop(kStopPatience, [this](const Status&) { process_->stopped = true; });
}

void SimulatedNode::freeze(Duration duration) {
  if (!running() || frozen()) return;
  world_.trace.add(world_.events.now(), name(), "stands still");
  host_.gate().close();
  world_.events.after(duration, [this, number = last_process_] {
    if (!running() || process_->number != number) return;
    world_.trace.add(world_.events.now(), name(), "goes on");
    host_.gate().open();
  });
}

void SimulatedNode::move() { ++doors_.moves; }

void SimulatedNode::swap_doors(SimulatedNode& other) {
  CHECK(!running() && !other.running());
  world_.trace.add(world_.events.now(), name(), "swaps its addresses with", other.name());
  std::swap(doors_, other.doors_);
}

void SimulatedNode::use(std::unique_ptr<MemoryDisk> disk) {
  disk_ = std::move(disk);
  disk_->set_blocking_share(world_.faults.cache_miss, random_.next());
}

void SimulatedNode::empty_keyring() {
  keyring_.set_files({});
  if (settings_.pki == nullptr) return;
  const auto now_ms = SimulatedClock::true_now(world_) / 1000;
  keyring_.use_operator_files(settings_.pki->issue(name(), now_ms - kBackdatedMs));
}

void SimulatedNode::wipe() {
  CHECK(!running());
  world_.trace.add(world_.events.now(), name(), "loses its disk");
  directory_.wipe();
  empty_keyring();
  member_ = node();
  founds_ = false;
  identity_ = drawn_identity(settings_, false, random_);
  nodes_.push_back(identity_.node);  // where its name is no member any more, it is taken in as this one
  use(std::make_unique<MemoryDisk>());
}

void SimulatedNode::begin_anew(bool plan_only) {
  CHECK(!running());
  world_.trace.add(world_.events.now(), name(),
                   plan_only ? "begins anew and waits for a plan" : "begins anew");
  plan_only_ = plan_only;
  left_ = false;
  start_failure_ = {};
  directory_.wipe();
  empty_keyring();
  member_ = NodeId();
  founds_ = false;
  identity_ = drawn_identity(settings_, false, random_);
  nodes_.push_back(identity_.node);
  use(std::make_unique<MemoryDisk>());
}

void SimulatedNode::put_back(const DiskCopy& copy) {
  CHECK(!running() && has_copied(copy));
  world_.trace.add(world_.events.now(), name(), "is put back to a copy of its disk");
  epoch_ = copy.epoch;
  keyring_.set_files(copy.keys);
  use(copy.disk->copy());
}

void SimulatedNode::take_copy(const DiskCopy& copy) {
  CHECK(last_process_ == 0);
  world_.trace.add(world_.events.now(), name(), "is given a copy of the directory of", copy.identity.name);
  identity_ = copy.identity;
  keyring_.set_files(copy.keys);
  if (copy.operator_files) keyring_.use_operator_files(*copy.operator_files);
  use(copy.disk->copy());
}

void SimulatedNode::lose_log_since(const DiskCopy& copy) {
  CHECK(!running() && has_copied(copy));
  world_.trace.add(world_.events.now(), name(), "has a damaged log");
  use(copy.disk->copy());
  disk_->lose_log("the simulated log is damaged; what was written after it was dropped");
}

Result<OpenedEngine> SimulatedNode::open_engine(OpenMode mode, SimulatedExecutor& executor) {
  if (Status status = directory_.make_database(); !status.ok()) return status;
  Result<OpenedEngine> opened = open_memory(*disk_, mode);
  if (!opened.ok()) return opened;
  if (!opened->lost.empty()) world_.sightings.saw(sighting::kDamageSetAside);
  for (const OpenedEngine::LostRange& range : opened->lost) {
    if (range.family == Family::kIndexes) {
      world_.sightings.saw(sighting::kIndexFileSetAside);
    } else if (range.family != Family::kHints) {
      settings_.on_floors_lost();
    }
  }
  if (!opened->log_damage.empty()) world_.sightings.saw(sighting::kTornLog);
  SimulatedEngine::Machine machine{
      name(),
      *disk_,
      sync_fault_,
      executor,
      [this](std::string_view key, std::string_view before) { tell_erased(key, before); },
      settings_.on_write,
      settings_.on_synced};
  opened->engine = std::make_unique<SimulatedEngine>(world_, std::move(machine), std::move(opened->engine));
  return opened;
}

// The first and the last of the keys that a table file may hold.
std::pair<std::string, std::string> SimulatedNode::drawn_file(Family family) {
  const uint64_t first = family == Family::kData ? random_.next() : 0;
  const uint64_t most = ~uint64_t{0} - first;
  const uint64_t length = family == Family::kData ? random_.next() / kDamagedAtMostOneIn : most;
  return {first_bytes(first), first_bytes(first + std::min(length, most))};
}

void SimulatedNode::damage(Family family) {
  world_.trace.add(world_.events.now(), name(), "has a damaged file");
  auto [first, last] = drawn_file(family);
  disk_->damage(family, std::move(first), std::move(last));
}

void SimulatedNode::flip_bit(Family family) {
  world_.trace.add(world_.events.now(), name(), "has a flipped bit in a file");
  auto [first, last] = drawn_file(family);
  if (disk_->damage_block(family, std::move(first), std::move(last), first_bytes(random_.next())))
    world_.sightings.saw(sighting::kFlipped);
}

void SimulatedNode::tell_erased(std::string_view key, std::string_view before) {
  if (on_erase_ && life() != nullptr) on_erase_(*life(), key, before);
}

Statistics SimulatedNode::figures() const {
  Statistics figures;
  if (!serving() || frozen()) return figures;
  process_->node.submit(this_process(), {ClientStatistics(), kLoopTick},
                        [&figures](const ClientReply& reply) {
                          if (const auto* found = get_body_if<Statistics>(&reply.body)) figures = *found;
                        });
  return figures;
}

void SimulatedNode::accept_loss() {
  world_.trace.add(world_.events.now(), name(), "accepts its loss");
  process_->node.submit(this_process(), {ClientRepair{.accept_loss = true}, std::chrono::minutes(1)},
                        [](const ClientReply&) {});
}

void SimulatedNode::ask(const ClientRequest::Body& body, std::string_view what,
                        std::function<void(const Status&)> done) {
  submit(body, what, [done = std::move(done)](const ClientReply& reply) {
    if (done) done(reply.status);
  });
}

void SimulatedNode::submit(const ClientRequest::Body& body, std::string_view what,
                           std::function<void(const ClientReply&)> done, Duration timeout) {
  world_.trace.add(world_.events.now(), name(), what);
  process_->node.submit(this_process(), {body, timeout},
                        [this, number = last_process_, done = std::move(done)](const ClientReply& reply) {
                          if (!running() || process_->number != number) return;
                          process_->log->info("operator", reply.status.to_string());
                          done(reply);
                        });
}

void SimulatedNode::use_feature(const std::string& feature, std::function<void(Status)> done) {
  world_.trace.add(world_.events.now(), name(), "wants to use the feature", feature);
  process_->node.member()->use_feature(feature, clock_.now() + kAnsweredWithin, std::move(done));
}

void SimulatedNode::impose_ring(const RingDescription& ring) {
  world_.trace.add(world_.events.now(), name(), "imposes a ring");
  process_->node.member()->impose_ring(encode_ring_description(ring), [] {});
}

void SimulatedNode::change_ring(RingEdit edit, std::function<void(Status)> done) {
  world_.trace.add(world_.events.now(), name(), "proposes a ring");
  process_->node.member()->change_ring(std::move(edit), clock_.now() + kAnsweredWithin, std::move(done));
}

void SimulatedNode::count_figures() {
  Statistics counted = figures();
  if (!counted.empty()) {
    // These are no metrics, because they would tell an operator nothing.
    const RunStatistics& keys = life()->replica_statistics().runs;
    counted["runs.keys_behind_change"] = static_cast<double>(keys.behind_change);
    counted["runs.keys_in_empty_leaf"] = static_cast<double>(keys.in_empty_leaf);
    counted["runs.keys_for_job"] = static_cast<double>(keys.for_job);
  }
  settings_.on_figures(counted);
}

void SimulatedNode::fail_disk(DiskCall call, uint64_t nth, DiskError error) {
  if (call == DiskCall::kSync) {
    sync_fault_ = {nth, error};
  } else {
    disk_->fail(call, nth, error);
  }
}

void SimulatedNode::end_turn() {
  if (life() != nullptr && life()->store().has_noted_loss()) settings_.on_loss_noted();
  if (settings_.on_map_wrong) check_map();
  process_->node.on_turn_end();
  host_.flush();
}

void SimulatedNode::check_map() {
  if (life() == nullptr || life()->store().under_way() != 0) return;
  const RecordStore& store = life()->store();
  const std::tuple now(life()->boot(), life()->commits(), store.bucket_map().table().unbuilt());
  if (std::exchange(process_->map_checked, now) == now) return;
  if (const std::optional<Violation> violation = process_->map_checker.check(store, *disk_))
    settings_.on_map_wrong(*violation);
  if (life()->commits() % kCommitsPerDueCheck != 0) return;
  if (const std::optional<Violation> violation =
          check_due_entries(store, life()->ring().description(), *disk_))
    settings_.on_map_wrong(*violation);
}

// The node gets only the ticks that the real loop would give it. The machine is looked at in between too.
void SimulatedNode::tick(uint64_t number) {
  if (!running() || process_->number != number) return;
  if (frozen()) return host_.gate().pass([this, number] { tick(number); });
  const Time now = world_.events.now();
  if (next_tick_at(process_->ticked_at, process_->node.tick_due_at(), process_->ticked_at) <= now) {
    process_->ticked_at = now;
    ++ticks_;
    process_->node.on_tick(now);
  }
  end_turn();
  if (process_->stopped) {
    host_.detach_killed();
    end_process();
    return on_ended();
  }
  look_at_life();
  world_.events.after(kLoopTick, [this, number] { tick(number); });
}

void SimulatedNode::look_at_life() {
  if (life() != nullptr) epoch_ = life()->ring().epoch();
  if (life() != nullptr && std::exchange(last_boot_, life()->boot()) != life()->boot())
    past_writes_ = life()->store().past_boots().vector;
  if (!serving()) return;
  const Life& life = *process_->node.life();
  if (life.boot() == process_->shown || !life.idle()) return;
  process_->shown = life.boot();
  ++lives_;
  if (on_life_) on_life_(life);
}

bool SimulatedNode::has_old_address_of(const SimulatedNode& other) const {
  const PeerState* state = process_->node.member()->states().find(other.node());
  return state != nullptr && state->peer_address != other.peer_address();
}

std::optional<ClusterWatch::Sight> SimulatedNode::sight() const {
  if (!serving()) return std::nullopt;
  const Life& life = *process_->node.life();
  return ClusterWatch::Sight{.machine = name(),
                             .node = identity_.node,
                             .boot = life.boot(),
                             .generation = process_->node.member()->states().own().generation,
                             .epoch_told = process_->node.member()->states().own().epoch,
                             .ring = &life.ring()};
}

}  // namespace ringkv::simulation
