#include "tools/simulation/simulated_ring.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "base/text.h"
#include "gossip/cluster_clock.h"
#include "storage/record/storage_key.h"
#include "storage/typed/typed_state.h"
#include "tools/simulation/checkers/due_checker.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/long_links.h"
#include "tools/simulation/machines/secret_checker.h"
#include "tools/simulation/machines/state_text.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr uint32_t kReplicas = 3;
// Machines beside those of the first ring, where there may be changes.
constexpr uint32_t kSpares = 2;
constexpr const char* kRacks[] = {"a", "b", "c"};
// So that operations meet on a key as often at any rate, and a history of a key can be judged.
constexpr uint32_t kKeysMin = 8;
constexpr double kOperationsPerKey = 1.5;  // a second, of a bucket
constexpr Duration kStep = milliseconds(100);
constexpr Duration kTimeStep = milliseconds(10);
constexpr Duration kFoundingMax = seconds(90);
constexpr Duration kBootstrapWait = seconds(3);
// A node learns the addresses of those that have moved only when it starts again.
constexpr Duration kBootstrapTimeout = seconds(20);
constexpr size_t kRestartsOfAge = BootClosing::kEndedLivesListed + 4;
constexpr Duration kBetweenRestarts = seconds(2);
constexpr Duration kClosingMax = seconds(60);
constexpr uint32_t kPartitions[] = {8, 16, 64};
// Under the smaller limits, rows give up their positions and get them back.
constexpr MapLimits kMapLimits[] = {{}, {.short_list = 2, .parts_of_partition = 2}, {.positions_max = 24}};
// Several groups of digests, and several offers of former ranges; slow.
constexpr uint32_t kManyPartitions = 512;
constexpr uint64_t kManyPartitionsOneIn = 40;
constexpr uint64_t kHashedOneIn = 10;
constexpr Duration kRoundIntervals[] = {seconds(2), seconds(4), seconds(10)};
constexpr uint64_t kHintBudgets[] = {0, 16 << 10, 64 << 10, 256 << 10, 16 << 20};
constexpr Duration kScrubInterval = seconds(60);
constexpr Duration kDropGraces[] = {Duration(), seconds(5), seconds(30)};
constexpr uint32_t kOrderedWindowRecords = 4;
constexpr uint64_t kCacheBytes[] = {0, 16 << 10, 1 << 20};

// A range that is dropped takes its floor with it, and what was let go there just before is in the same
// batch. The records of a dropped bucket need no floor, because no node takes them back.
bool is_dropped(const Life& life, std::string_view storage_key) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts) return false;
  const Ring& ring = life.ring();
  if (ring.description().has_dropped(parts->bucket)) return true;
  const Partition partition = partition_of(parts->token, ring.partitions());
  return !ring.is_owner(life.store().actor().node, partition) &&
         !life.convergence().former().held().contains(partition);
}

std::string consistent_bucket_of(const SimulationSettings& settings) {
  return std::string(settings.ordered ? kOrderedConsistentBucket : kConsistentBucket);
}

std::optional<SiteLayout> layout_of(const SimulationSettings& settings) {
  if (!settings.sites) return std::nullopt;
  return drawn_layout(settings.layout, settings.faults, hash_bytes(settings.seed, "sites"));
}

SimulationSettings with_layout(SimulationSettings settings, const std::optional<SiteLayout>& layout) {
  if (!layout) return settings;
  settings.nodes = layout->first_members;
  settings.faults = layout->faults;
  settings.updates = true;
  return settings;
}

bool has_folded_counter(std::string_view bytes) {
  const Result<Record> record = decode_record(bytes);
  if (!record.ok()) return false;
  return std::any_of(record->versions.begin(), record->versions.end(), [](const Version& version) {
    if (version.kind != VersionKind::kCell) return false;
    const Result<TypedState> state = state_of(version);
    return state.ok() && !state->cell.shares.empty() && is_mark(state->cell.shares.front().first.actor);
  });
}

}  // namespace

SimulatedRing::SimulatedRing(const SimulationSettings& settings)
    : layout_(layout_of(settings)),
      settings_(with_layout(settings, layout_)),
      random_(settings.seed),
      trace_(settings.trace),
      faults_(drawn(settings_.faults, random_)),
      strikes_(events_, hash_bytes(settings.seed, "strikes"), settings.only_faults) {
  // It lasts as long as its process, into the healed core; where a put that can't succeed there takes up the
  // room of those that must (liveness seed 8639).
  if (settings.mode == Mode::kLiveness) faults_.overload = 0;
  // A process with tiny bounds could not pass all the last reads over long links in time.
  if (settings.long_links) faults_.overload = 0;
  // A cut needs a majority of every partition at once, which the usual rates of faults seldom leave.
  if (settings.backups && settings.seed % 4 != 0) {
    faults_ = rarer(faults_, 4 * static_cast<int64_t>(settings.seed % 4));
    faults_.members = settings_.faults.members / 4;
  }
  common_.partitions = kPartitions[random_.below(std::size(kPartitions))];
  if (random_.one_in(kManyPartitionsOneIn)) common_.partitions = kManyPartitions;
  if (random_.one_in(kHashedOneIn)) common_.placer = PlacerKind::kHashed;
  common_.round_interval = kRoundIntervals[random_.below(std::size(kRoundIntervals))];
  common_.hint_budget_bytes = kHintBudgets[random_.below(std::size(kHintBudgets))];
  common_.scrub_interval = kScrubInterval;
  common_.drop_grace = kDropGraces[random_.below(std::size(kDropGraces))];
  if (settings.ordered) common_.window_records = kOrderedWindowRecords;
  if (settings.tls != TlsUse::kOff)
    tls_operator_ = std::make_unique<TlsOperator>(world_, settings.tls, hash_bytes(settings.seed, "tls"));
  const uint32_t spares = faults_.members > Duration::zero() ? kSpares : 0;
  const size_t machines = layout_ ? layout_->machines.size() : settings_.nodes + spares;
  for (uint32_t i = 0; i < machines; ++i) add_node(i);
  add_workload();
  add_cold_keys();
  if (settings_.make_workload) add_user_load();
  if (settings_.updates) add_update_load();
  if (settings_.ordered) add_watch_load();
  if (settings_.races) add_race_load();
  if (settings_.consistent) add_registers();
  if (settings_.indexes) add_indexes();
  if (settings_.restores) restorer_ = std::make_unique<Restorer>(world_, *workload_, restorer_settings());
  if (settings_.consistent || has_secret()) watch_frames();
  add_nemesis();
  if (layout_) add_sites();
  if (settings.mode == Mode::kSafety && world_.happens(faults_.twin)) add_twin();
}

void SimulatedRing::add_twin() {
  SimulatedNode::Settings settings = common_;
  settings.name = "twin";
  settings.seed = random_.next();
  settings.others = [this] { return others_of(static_cast<uint32_t>(nodes_.size())); };
  settings.known = [](const std::string&) { return std::optional<Member>(); };
  settings.on_figures = [](const Statistics&) {};
  if (tls_operator_ != nullptr) tls_operator_->equip(settings);
  const SimulatedNode& original = *nodes_[random_.below(settings_.nodes)];
  settings.site = original.site();
  const Duration pause = world_.up_to(settings_.duration);
  twin_ = std::make_unique<Twin>(world_, network_, std::move(settings), original, pause);
}

void SimulatedRing::spread_out(const std::vector<std::string>& clients) {
  LongLinks links(network_, hash_bytes(settings_.seed, "long links"));
  for (size_t number = 0; number < nodes_.size(); ++number) links.add(nodes_[number]->name(), number);
  for (size_t number = 0; number < clients.size(); ++number) links.add(clients[number], number);
  links.add("twin", 0);
}

void SimulatedRing::add_nemesis() {
  Nemesis::Setting setting{.strikes = strikes_, .rings = ring_history_};
  for (const auto& node : nodes_) setting.nodes.push_back(node.get());
  setting.clients = workload_->client_names();
  if (user_load_ != nullptr) {
    for (std::string& name : user_load_->client_names()) setting.clients.push_back(std::move(name));
  }
  if (update_load_ != nullptr) {
    for (std::string& name : update_load_->client_names()) setting.clients.push_back(std::move(name));
  }
  if (watch_load_ != nullptr) {
    for (std::string& name : watch_load_->client_names()) setting.clients.push_back(std::move(name));
  }
  if (registers_ != nullptr) {
    for (std::string& name : registers_->load().client_names()) setting.clients.push_back(std::move(name));
  }
  if (indexes_ != nullptr) {
    for (std::string& name : indexes_->client_names()) setting.clients.push_back(std::move(name));
  }
  setting.damages_indexes = settings_.indexes;
  if (settings_.long_links) spread_out(setting.clients);
  setting.requests_under_way = [this] { return workload_->under_way() > 0; };
  setting.on_other_disk = [this](const SimulatedNode& node) { watch_.forget(node.name(), node.node()); };
  nemesis_ = std::make_unique<Nemesis>(strikes_world_, network_, std::move(setting), history_);
}

// The clients that are not placed here are close to all sites, and are never cut off.
void SimulatedRing::add_sites() {
  Machines machines;
  for (const auto& node : nodes_) machines.push_back(node.get());
  sites_ = std::make_unique<SiteRun>(
      SiteRun::Cluster{strikes_world_, network_, machines, ring_history_, *nemesis_}, *layout_);
  const std::vector<std::string> clients = workload_->client_names();
  for (size_t i = 0; i < clients.size(); ++i) sites_->links().add(clients[i], workload_->site_of_client(i));
  const std::vector<std::string> updaters = update_load_->client_names();
  for (size_t i = 0; i < nodes_.size(); ++i) sites_->links().add(updaters[1 + i], nodes_[i]->site());
  if (race_load_ != nullptr) {
    for (const RaceLoad::Machine& racer : race_load_->machines()) sites_->links().add(racer.name, racer.site);
  }
  if (indexes_ == nullptr) return;
  const std::vector<std::string> scanners = indexes_->client_names();
  for (size_t i = 0; i < nodes_.size(); ++i) sites_->links().add(scanners[i], nodes_[i]->site());
}

std::set<std::string> SimulatedRing::gone() const {
  std::set<std::string> names;
  for (const auto& node : nodes_) {
    if (nemesis_ != nullptr && nemesis_->is_gone_member(*node)) names.insert(node->name());
  }
  return names;
}

RingFacts SimulatedRing::facts() const {
  RingFacts facts;
  facts.copies = layout_ ? layout_->copies() : std::min(kReplicas, settings_.nodes);
  facts.lww_bucket = kLwwBucket;
  for (const auto& node : nodes_) {
    for (const NodeId known : node->nodes()) facts.names[known] = node->name();
  }
  facts.gone = gone();
  facts.closed_lives = closed_lives_;
  facts.rings = &ring_history_;
  facts.stamps = &stamps_;
  facts.retired = &retired_;
  facts.files_damaged = files_damaged_;
  facts.faultless = settings_.faults == Faults() && settings_.mode == Mode::kSafety && !settings_.ageing &&
                    settings_.tls != TlsUse::kEnabledLater;
  for (const RingDescription& ring : watch_.descriptions()) {
    for (const BucketDescription& bucket : ring.buckets) facts.bucket_since.emplace(bucket.name, ring.epoch);
  }
  return facts;
}

void SimulatedRing::add_node(uint32_t number) {
  SimulatedNode::Settings settings = common_;
  settings.name = cat("n", number + 1);
  settings.rack = kRacks[number % std::size(kRacks)];
  if (layout_) {
    const SiteLayout::Machine& machine = layout_->machines[number];
    settings.site = machine.site.name;
    settings.replicas = machine.site.copies;
    settings.rack = machine.rack;
    settings.host = machine.host;
  }
  settings.bootstrap = number == 0 && !has_equal_founders();
  if (has_equal_founders())
    settings.founding_rules = {std::min(kReplicas, settings_.nodes), kBootstrapWait, kBootstrapTimeout};
  settings.may_serve_alone = settings_.nodes == 1;
  settings.spare = number >= settings_.nodes;
  settings.cache_bytes = kCacheBytes[random_.below(std::size(kCacheBytes))];
  settings.seed = random_.next();
  settings.others = [this, number] { return others_of(number); };
  settings.known = [this](const std::string& name) { return known_member(name); };
  settings.on_figures = [this](const Statistics& figures) { sightings_.add_figures(figures); };
  settings.on_floors_lost = [this, name = settings.name] { history_.lose_disk(name); };
  settings.on_power_cut = [this, name = settings.name] { history_.cut_power(name); };
  settings.on_death = [this](const Life& life) { note_death(life); };
  settings.on_write = [this, name = settings.name](Family family, std::string_view key,
                                                   std::string_view value) {
    note_write(name, family, key, value);
  };
  settings.on_synced = [this, name = settings.name](Family family, std::string_view key,
                                                    std::string_view value) {
    if (registers_ != nullptr && family == Family::kData) registers_->on_synced(name, key, value);
  };
  settings.on_directory_broken = [this, number](const Status& why) {
    note(*nodes_[number], Violation{"directory", why.message()});
  };
  settings.map_limits = kMapLimits[settings.seed % std::size(kMapLimits)];
  settings.on_map_wrong = [this, number](const Violation& violation) { note(*nodes_[number], violation); };
  // No simulated fault loses a record silently. So either the leaf is wrong, or the node's check of it is.
  settings.on_loss_noted = [this, number] {
    note(*nodes_[number], Violation{"leaves", "it has found a leaf that doesn't match its data"});
  };
  if (tls_operator_ != nullptr) tls_operator_->equip(settings);
  nodes_.push_back(std::make_unique<SimulatedNode>(world_, network_, std::move(settings)));
  SimulatedNode& node = *nodes_.back();
  node.set_on_life([this, &node](const Life& life) { check_node_leaves(node, life); });
  node.set_on_erase([this, &node](const Life& life, std::string_view key, std::string_view record) {
    note(node, cold_keys_->check_erasure(key));
    if (!is_dropped(life, key)) note(node, check_erasure(life.store(), key, record));
  });
}

void SimulatedRing::note_write(const std::string& machine, Family family, std::string_view key,
                               std::string_view value) {
  const auto note_stamps = [this](std::string_view storage_key, std::string_view record) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    CHECK(parts.has_value());
    stamps_.wrote(key_tag_of(parts->bucket, parts->key), record, {history_.mark(), now()});
  };
  if (family == Family::kData && settings_.ageing && has_folded_counter(value))
    sightings_.saw(sighting::kFoldStored);
  if (family == Family::kData && registers_ != nullptr) registers_->on_write(key, value);
  if (family == Family::kData) return note_stamps(key, value);
  const std::optional<HintEntry> hint = parse_hint(key, value);
  CHECK(hint.has_value());
  note_stamps(hint->storage_key, hint->record);
  const Ring* ring = ring_history_.newest();
  const BucketDescription* bucket =
      ring == nullptr ? nullptr
                      : ring->description().find_stored_bucket(parse_storage_key(hint->storage_key)->bucket);
  if (bucket != nullptr && bucket->conflict == BucketConflict::kConsistent)
    note(Violation{"I15", cat(machine, " keeps a hint for the consistent bucket ", bucket->name)});
  hints_.wrote(machine, *hint, now());
}

const Ring* SimulatedRing::newest_ring() const {
  const Ring* newest = nullptr;
  for (const auto& node : nodes_) {
    if (node->serving() && (newest == nullptr || node->life()->ring().epoch() > newest->epoch()))
      newest = &node->life()->ring();
  }
  return newest;
}

std::optional<Member> SimulatedRing::known_member(const std::string& name) const {
  const Ring* newest = newest_ring();
  const Member* member = newest == nullptr ? nullptr : newest->description().find_member(name);
  return member == nullptr ? std::nullopt : std::optional(*member);
}

std::vector<Address> SimulatedRing::others_of(uint32_t number) const {
  std::vector<Address> addresses;
  // The spares don't run yet, and nobody founds a cluster while an address in the list is silent.
  const size_t listed =
      has_equal_founders() && ring_history_.newest() == nullptr ? settings_.nodes : nodes_.size();
  for (uint32_t other = 0; other < listed; ++other) {
    if (other != number) addresses.push_back(nodes_[other]->peer_address());
  }
  return addresses;
}

void SimulatedRing::add_workload() {
  Workload::Settings settings;
  for (uint32_t i = 0; i < nodes_.size(); ++i)
    settings.nodes.push_back({nodes_[i]->name(), nodes_[i]->client_addresses(), i >= settings_.nodes,
                              nodes_[i]->site(), layout_ ? layout_->machines[i].site.copies : 0});
  settings.is_member = [this](uint32_t node) {
    const Ring* newest = ring_history_.newest();
    return newest == nullptr || newest->description().find_member(nodes_[node]->name()) != nullptr;
  };
  settings.is_whole = [this](uint32_t node) {
    return !nodes_[node]->serving() || nodes_[node]->life()->wholeness().incomplete() == 0;
  };
  settings.copies = facts().copies;
  settings.operations_per_second = settings_.operations_per_second;
  settings.keys =
      std::max(kKeysMin, static_cast<uint32_t>(settings_.operations_per_second / kOperationsPerKey));
  settings.seed = random_.next();
  settings.only = settings_.only_operations;
  settings.user_bucket = settings_.make_workload != nullptr;
  settings.typed_bucket = settings_.updates;
  if (settings_.consistent) settings.consistent_bucket = consistent_bucket_of(settings_);
  settings.ordered = settings_.ordered;
  settings.credentials = credentials();
  if (settings_.restores) settings.more_keys = Restorer::crowded_keys(restorer_settings());
  workload_ = std::make_unique<Workload>(world_, network_, history_, std::move(settings));
}

Restorer::Settings SimulatedRing::restorer_settings() const {
  return {.partitions = common_.partitions,
          .sites = settings_.sites,
          .seed = hash_bytes(settings_.seed, "restores")};
}

std::vector<Address> SimulatedRing::client_addresses() const {
  std::vector<Address> addresses;
  for (uint32_t i = 0; i < settings_.nodes; ++i) {
    for (const Address& address : nodes_[i]->client_addresses()) addresses.push_back(address);
  }
  return addresses;
}

void SimulatedRing::add_cold_keys() {
  cold_keys_ =
      std::make_unique<ColdKeys>(world_, network_, history_,
                                 ColdKeys::Settings{.nodes = client_addresses(),
                                                    .partitions = common_.partitions,
                                                    .may_write = [this] { return workload_->is_at_work(); },
                                                    .seed = hash_bytes(settings_.seed, "cold"),
                                                    .credentials = credentials(),
                                                    .ordered = settings_.ordered,
                                                    .local = layout_ && settings_.seed % 2 == 0});
}

void SimulatedRing::add_user_load() {
  UserLoad::Settings settings;
  settings.nodes = client_addresses();
  settings.seed = hash_bytes(settings_.seed, "user");
  settings.make = settings_.make_workload;
  settings.credentials = credentials();
  user_load_ = std::make_unique<UserLoad>(world_, network_, settings);
}

void SimulatedRing::add_update_load() {
  UpdateLoad::Settings settings{.may_write = [this] { return workload_->is_at_work(); },
                                .seed = hash_bytes(settings_.seed, "updates"),
                                .credentials = credentials(),
                                .lasting_keys = settings_.ageing};
  for (size_t i = 0; i < (layout_ ? nodes_.size() : settings_.nodes); ++i) {
    settings.nodes.push_back(nodes_[i]->client_addresses());
    if (layout_) settings.sites.push_back(nodes_[i]->site());
  }
  update_load_ = std::make_unique<UpdateLoad>(world_, network_, history_, std::move(settings));
}

void SimulatedRing::add_watch_load() {
  WatchLoad::Settings settings{.may_watch = [this] { return workload_->is_at_work(); },
                               .seed = hash_bytes(settings_.seed, "watches"),
                               .credentials = credentials(),
                               .mirrors = settings_.mirrors};
  for (uint32_t i = 0; i < settings_.nodes; ++i)
    settings.nodes.push_back({nodes_[i]->name(), nodes_[i]->client_addresses()});
  watch_load_ = std::make_unique<WatchLoad>(world_, network_, history_, std::move(settings));
}

void SimulatedRing::add_race_load() {
  RaceLoad::Settings settings{.mix = settings_.races.value_or(RaceMix::kAll),
                              .seed = hash_bytes(settings_.seed, "races")};
  for (const auto& node : nodes_)
    settings.nodes.push_back({node->client_addresses(), node->resp_address(), node->site()});
  settings.is_known_to_all = [this](const std::string& bucket) {
    return std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
      return !node->serving() || node->life()->ring().description().find_bucket(bucket) != nullptr;
    });
  };
  settings.owners_of = [this](const RacedKey& key) {
    const Ring& ring = *newest_ring();
    std::vector<size_t> owners;
    for (const uint16_t position : ring.preference_list(ring.partition(key.bucket, key.name))) {
      const auto is_it = [&](const auto& node) { return node->node() == ring.member(position).node; };
      const auto owner = std::ranges::find_if(nodes_, is_it);
      if (owner != nodes_.end()) owners.push_back(owner - nodes_.begin());
    }
    return owners;
  };
  race_load_ = std::make_unique<RaceLoad>(world_, network_, std::move(settings));
}

void SimulatedRing::add_registers() {
  RegisterLoad::Settings settings{.bucket = consistent_bucket_of(settings_),
                                  .may_write = [this] { return workload_->is_at_work(); },
                                  .serves = [this](size_t node) { return nodes_[node]->serving(); },
                                  .calls_per_second = settings_.operations_per_second,
                                  .seed = hash_bytes(settings_.seed, "registers"),
                                  .credentials = credentials()};
  for (const auto& node : nodes_) settings.nodes.push_back(node->client_addresses());
  registers_ = std::make_unique<RegisterRun>(
      RegisterRun::Cluster{world_, network_, history_, ring_history_, nodes_}, std::move(settings));
  if (settings_.atomic) registers_->add_atomic_writes();
  if (settings_.backups) registers_->add_backups();
}

void SimulatedRing::add_indexes() {
  indexes_ = std::make_unique<IndexRun>(
      RegisterRun::Cluster{world_, network_, history_, ring_history_, nodes_},
      IndexRun::Settings{.may_write = [this] { return workload_->is_at_work(); },
                         .calls_per_second = settings_.operations_per_second,
                         .seed = hash_bytes(settings_.seed, "indexes"),
                         .credentials = credentials(),
                         .updates = settings_.updates,
                         .ordered = settings_.ordered,
                         .sites = settings_.sites,
                         .atomic = settings_.atomic,
                         .lapses = registers_ == nullptr ? nullptr : &registers_->lapses()});
}

void SimulatedRing::watch_frames() {
  network_.set_interceptor(
      [this](const SimulatedNetwork::Way& way, const Frame& frame, const std::function<void()>&) {
        if (has_secret()) note(check_no_ca_key_in_frame(way.from, frame));
        if (registers_ == nullptr) return false;
        registers_->on_frame(way.from, frame);
        nemesis_->on_sending(way.from, frame.type);
        return false;
      });
}

void SimulatedRing::demand_registers(const RegisterRun::IsOwed& is_owed, std::vector<uint32_t> nodes) {
  if (registers_ == nullptr || violation_) return;
  note(registers_->demand_service(is_owed, std::move(nodes), [this](Duration duration) {
    pass(duration);
    return !violation_;
  }));
}

void SimulatedRing::end_waits() {
  if (watch_load_ == nullptr) return;
  while (watch_load_->under_way() > 0 && now() < watch_load_->last_deadline() + kStep && !violation_)
    pass(kStep);
}

const SimulatedCredentials* SimulatedRing::credentials() const {
  return tls_operator_ == nullptr ? nullptr : tls_operator_->credentials();
}

// Without a cluster secret, the founder runs alone at first, because the others need its join token.
void SimulatedRing::found_with_tls() {
  Machines machines;
  for (const auto& node : nodes_) machines.push_back(node.get());
  tls_operator_->start(std::move(machines));
  const Time give_up_at = now() + kFoundingMax;
  while (!tls_operator_->has_founded() && now() < give_up_at && !violation_) pass(kStep);
  if (!tls_operator_->has_founded()) note(Violation{"tls", "the founder has not made its first tokens"});
}

void SimulatedRing::end_tls_changes() {
  if (tls_operator_ != nullptr) tls_operator_->rest();
}

void SimulatedRing::found() {
  if (tls_operator_ != nullptr) found_with_tls();
  const bool in_peace = random_.one_in(2);
  nemesis_->keep_nodes_up();
  if (!in_peace) nemesis_->let_loose();
  const Time give_up_at = events_.now() + kFoundingMax;
  while (!is_founded() && events_.now() < give_up_at && !violation_) pass(kStep);
  workload_->start();
  // Among faults, a short run could end before its first atomic write.
  while (settings_.atomic && registers_->awaits_buckets() && now() < give_up_at && !violation_) pass(kStep);
  while (indexes_ != nullptr && !indexes_->is_set_up() && now() < give_up_at && !violation_) pass(kStep);
  if (tls_operator_ != nullptr) tls_operator_->change_within(settings_.duration / 2);
  if (!in_peace) return;
  if (random_.one_in(2) && settings_.faults.kill > Duration::zero() && !settings_.ageing) age();
  nemesis_->let_loose();
}

// Lives are closed only when all has been well for a while, which it hardly is among faults.
void SimulatedRing::age() {
  for (size_t restarts = 0; restarts < kRestartsOfAge; ++restarts) {
    pass(kBetweenRestarts);
    SimulatedNode& node = *nodes_[restarts % settings_.nodes];
    if (node.running()) node.kill();
  }
  const auto has_closed = [](const auto& node) {
    return node->serving() && node->life()->store().floors().outgrown().has_marks();
  };
  for (const Time give_up_at = now() + kClosingMax; now() < give_up_at && !violation_; pass(kStep)) {
    if (std::all_of(nodes_.begin(), nodes_.begin() + settings_.nodes, has_closed))
      return sightings_.saw(sighting::kAged);
  }
}

bool SimulatedRing::is_founded() const {
  if (sites_ != nullptr) return sites_->site_operator().has_set_copies();
  return std::any_of(nodes_.begin(), nodes_.end(), [this](const auto& node) {
    return node->serving() && node->life()->ring().description().members.size() == settings_.nodes;
  });
}

void SimulatedRing::pass(Duration duration) {
  const Time end = events_.now() + duration;
  while (events_.now() < end && !violation_) {
    for (const Time step_end = std::min(end, events_.now() + kStep); events_.now() < step_end;) {
      events_.run_until(std::min(step_end, events_.now() + kTimeStep));
      look_at_lives();
      if (registers_ != nullptr) registers_->look();
    }
    look_at_nodes();
  }
}

// A life may begin with a wrong idea of the time until it has heard a majority; and it stamps by it what
// others hand on to it, before it serves clients itself.
void SimulatedRing::look_at_lives() {
  for (const auto& node : nodes_) {
    a_clock_was_wrong_ = a_clock_was_wrong_ || node->clock().wrong_by() != Duration::zero();
    const Life* life = node->life();
    if (life == nullptr) continue;
    if (node->serving() && ring_history_.is_new(life->ring())) note_ring(life->ring());
    look_at_time(*node, *life);
    const RetiredBoots& retired = life->store().retired();
    size_t& batches_seen = batches_seen_[life->boot()];
    while (batches_seen < retired.size()) retired_.add(retired.batch(batches_seen++));
    if (life->wholeness().incomplete() == common_.partitions) history_.notice_loss(node->name());
  }
}

void SimulatedRing::look_at_nodes() {
  for (const auto& node : nodes_) {
    if (has_secret()) note(check_no_ca_key_in_tls_files(*node));
    if (const auto sight = node->sight()) {
      watch_.look(*sight);
      look_at_life(*node, *node->life());
    } else {
      watch_.gone(node->name());
    }
  }
  note(watch_.violation());
  if (indexes_ != nullptr) note(indexes_->violation());
}

// Whose place another has taken is never asked again for what it has: its disk is lost.
void SimulatedRing::lose_replaced(const RingDescription& before, const RingDescription& after) {
  const auto& change = before.change;
  if (!change) return;
  for (const Member& member : before.members) {
    const auto stays = [&](const Member& one) { return one.name == member.name; };
    if (after.find_member(member.node) == nullptr && member.status == MemberStatus::kLeaving &&
        std::none_of(change->members.begin(), change->members.end(), stays))
      history_.lose_disk(member.name);
  }
}

void SimulatedRing::note_ring(const Ring& ring) {
  if (trace_.has_text()) trace_.remark(now(), "ring", "chosen", state_text(ring));
  if (const Ring* last = ring_history_.newest()) {
    sightings_.add_change(last->description(), ring.description());
    const auto& change = last->description().change;
    const bool cancelled = change && !change->switched && !ring.description().change;
    if (cancelled && nemesis_->at_peace() && settings_.mode == Mode::kLiveness)
      sightings_.saw(sighting::kChangeGivenUp);
    lose_replaced(last->description(), ring.description());
  } else if (has_secret() && ring.description().find_member(nodes_.front()->name()) == nullptr) {
    sightings_.saw(sighting::kSecretFoundedByOther);
  }
  look_at_gainers(ring);
  ring_history_.note(ring, history_.mark(), events_.now());
}

void SimulatedRing::note_death(const Life& life) {
  const Ring* ring = ring_history_.newest();
  if (ring == nullptr) return;
  const Member* member = ring->description().find_member(life.store().actor().node);
  if (member == nullptr) return;
  sightings_.add_death(ring->description(), member->status == MemberStatus::kLeaving ||
                                                life.convergence().former().partitions() > 0);
}

// What an earlier life was ready for may have gone with it, or with its disk.
void SimulatedRing::look_at_gainers(const Ring& ring) {
  const Ring* last = ring_history_.newest();
  const auto is_switched = [](const Ring& one) {
    return one.description().change && one.description().change->switched;
  };
  const bool switches = is_switched(ring) && last != nullptr && !is_switched(*last) && !files_damaged_;
  const std::set<Boot> lives_before = std::exchange(lives_at_last_ring_, {});
  const auto has_lost_a_disk = [this](const std::string& name) {
    const std::vector<DiskLoss>& losses = history_.disk_losses();
    return std::any_of(losses.begin(), losses.end(), [&](const DiskLoss& loss) { return loss.node == name; });
  };
  for (const auto& node : nodes_) {
    const Life* life = node->life();
    if (life == nullptr) continue;
    lives_at_last_ring_.insert(life->boot());
    if (switches && lives_before.contains(life->boot()) && !has_lost_a_disk(node->name()))
      note(*node, check_gainer(ring, node->node(), life->wholeness()));
  }
}

void SimulatedRing::look_at_life(const SimulatedNode& node, const Life& life) {
  last_served_[life.store().actor()] = history_.mark();
  const std::vector<Actor>& closed = life.store().floors().closed();
  if (closed.size() != closed_seen_[node.name()]) {
    for (const Actor& actor : closed) closed_lives_.try_emplace(actor, last_served_[actor]);
    closed_seen_[node.name()] = closed.size();
  }
  for (const auto& [intended, count] : life.hints().counts()) {
    if (count.bytes <= common_.hint_budget_bytes) continue;
    note(node, Violation{"I13", cat("holds ", count.bytes, " bytes of hints for one node, of a budget of ",
                                    common_.hint_budget_bytes)});
  }
}

void SimulatedRing::look_at_time(const SimulatedNode& node, const Life& life) {
  const auto truth = static_cast<int64_t>(SimulatedClock::true_now(world_));
  const int64_t wrong_by = static_cast<int64_t>(life.moment().wall_now) - truth;
  const int64_t expiries_wrong_by = wrong_by + life.clock_doubt().count();
  if (std::max(std::abs(wrong_by), std::abs(expiries_wrong_by)) <= ClusterClock::kSkewBoundMicros) return;
  if (!a_clock_was_wrong_ && history_.calendar().leapt(now()) == Duration::zero())
    note(node, Violation{"expiry", "takes it for another time, though all clocks have always been right"});
  sightings_.saw(sighting::kTimeWrong);
  history_.calendar().note_wrong(events_.now() - kStep, events_.now() + kStep);
}

void SimulatedRing::note(const SimulatedNode& node, std::optional<Violation> violation) {
  if (violation_ || !violation) return;
  violation_ = std::move(violation);
  violation_->what = cat(node.name(), ": ", violation_->what);
}

void SimulatedRing::check_node_leaves(const SimulatedNode& node, const Life& life) {
  note(node, check_leaves(life.store(), life.ring().description(), node.disk()));
  if (life.store().under_way() == 0)
    note(node, check_due_entries(life.store(), life.ring().description(), node.disk()));
  note(node, cold_keys_->check_claims(life.store(), node.disk()));
  note(node, check_keys_owned(copy_of(node), life.ring()));
  if (has_secret()) note(check_no_ca_key_in_store(node));
}

void SimulatedRing::note(std::optional<Violation> violation) {
  if (!violation_) violation_ = std::move(violation);
}

bool SimulatedRing::is_there(const SimulatedNode& node) const {
  const Ring* newest = newest_ring();
  if (nemesis_->is_gone(node)) return false;
  return newest == nullptr || newest->description().find_member(node.node()) != nullptr;
}

bool SimulatedRing::can_be_told(const SimulatedNode& node) const {
  const RingDescription& newest = newest_ring()->description();
  return std::any_of(nodes_.begin(), nodes_.end(), [&](const auto& other) {
    const Member* member = newest.find_member(other->node());
    return other.get() != &node && member != nullptr && is_there(*other) &&
           !node.has_old_address_of(*other) && believes(node.life()->ring().description(), *member, newest);
  });
}

std::set<std::string> SimulatedRing::absent() const {
  std::set<std::string> names;
  for (const auto& node : nodes_) {
    if (!is_there(*node)) names.insert(node->name());
  }
  return names;
}

void SimulatedRing::drop_draft() {
  const Ring* newest = newest_ring();
  if (newest != nullptr && newest->description().plan) cancel_plan();
}

// Now here, now there: one that is cut off can't, and a joiner refuses.
void SimulatedRing::cancel_plan() {
  const Ring* newest = newest_ring();
  Machines able;
  for (const auto& node : nodes_) {
    if (node->serving() && node->life()->ring().epoch() == newest->epoch()) able.push_back(node.get());
  }
  able[random_.below(able.size())]->ask(ClientCancelPlan{newest->epoch()}, "cancels the plan");
}

NodeCopy SimulatedRing::copy_of(const SimulatedNode& node) const {
  NodeCopy copy{node.name(), node.node(), &node.disk(), {}, {}};
  for (const auto& other : nodes_) copy.once_members.insert(other->nodes().begin(), other->nodes().end());
  const Life* life = node.life();
  if (life != nullptr) copy.former = life->convergence().former().held();
  return copy;
}

void SimulatedRing::tell_last_state() {
  if (const Ring* ring = newest_ring()) trace_.remark(now(), "ring", "end", state_text(*ring));
  for (const auto& node : nodes_) trace_.remark(now(), node->name(), "end", state_text(*node));
}

SimulationResult SimulatedRing::result() {
  if (trace_.has_text()) tell_last_state();
  for (const auto& node : nodes_) node->count_figures();
  SimulationResult result;
  result.hash = trace_.hash();
  result.violation = violation_;
  result.simulated = events_.now() - EventQueue().now();
  result.operations = history_.operations().size();
  for (const Operation& operation : history_.operations()) {
    result.ok += operation.completed != kNever && operation.reply.status.ok() ? 1 : 0;
    result.unknown += operation.reply.status.code() == StatusCode::kUnknownOutcome ? 1 : 0;
  }
  if (update_load_ != nullptr) {
    result.updates = update_load_->updates();
    result.updates_acknowledged = update_load_->acknowledged();
  }
  if (race_load_ != nullptr) result.raced_calls = race_load_->calls_judged();
  result.lives = watch_.boots();
  result.rings = watch_.rings();
  result.power_cuts = history_.power_cuts().size();
  result.events = events_.events_run();
  result.sightings = sightings_.counts();
  result.strikes = strikes_.struck();
  result.operations_asked = workload_->asked();
  return result;
}

}  // namespace ringkv::simulation
