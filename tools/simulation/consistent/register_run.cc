#include "tools/simulation/consistent/register_run.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "base/text.h"
#include "replication/atomic/intent.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "tools/simulation/consistent/atomic_judge.h"
#include "tools/simulation/consistent/atomic_load.h"
#include "tools/simulation/consistent/backups/backup_run.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "wire/peer/peer_codec.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kServedWithin = std::chrono::seconds(60);
constexpr Duration kServedWithinPerKey = std::chrono::seconds(3);  // Long links take a dozen round trips.
constexpr Duration kLookAtService = std::chrono::milliseconds(100);

// With these a node takes part in a get, a round, a cut or another node's catch-up.
constexpr FrameType kFramesOfOwner[] = {FrameType::kReplicaGet,      FrameType::kReplicaGetReply,
                                        FrameType::kRegisterPrepare, FrameType::kRegisterPromise,
                                        FrameType::kRegisterVote,    FrameType::kRoundDigests,
                                        FrameType::kRoundLeaves,     FrameType::kRoundSlice,
                                        FrameType::kPinRequest,      FrameType::kPinReply};

ProposalLedger::OwnerLists owner_lists(const Ring& ring, Partition partition) {
  ProposalLedger::OwnerLists lists;
  for (const auto& list : {ring.preference_list(partition), ring.next_preference_list(partition)}) {
    lists.emplace_back();
    for (const uint16_t position : list) lists.back().push_back(ring.member(position).name);
  }
  return lists;
}

bool lacks_all(const Life& life) {
  if (life.wholeness().incomplete() == 0) return false;
  for (Partition partition = 0; partition < life.ring().partitions(); ++partition) {
    if (life.wholeness().is_whole(partition) &&
        life.ring().is_present_owner(life.store().actor().node, partition))
      return false;
  }
  return true;
}

bool is_of_shops(std::string_view stored_bucket) {
  const std::string_view bucket = plain_bucket(stored_bucket);
  return bucket == kShopBucket || bucket == kOutboxBucket || bucket == kSlotBucket;
}

std::string intent_text(const Version& version) {
  if (!has_intent(version)) return "";
  const AtomicAttempt holder = intent_holder(version);
  return cat(", locked by attempt ", holder.number, " of slot ", display_key(holder.slot_key()));
}

bool has_answer(const RegisterCall& call) {
  return call.outcome == RegisterCall::Outcome::kOk ||
         call.outcome == RegisterCall::Outcome::kConditionFailed;
}

}  // namespace

RegisterRun::RegisterRun(Cluster cluster, RegisterLoad::Settings settings)
    : cluster_(cluster),
      bucket_(settings.bucket),
      stored_bucket_(stored_name_in_run(bucket_)),
      load_(cluster.world, cluster.network, cluster.history, std::move(settings)) {}

RegisterRun::~RegisterRun() = default;

void RegisterRun::add_atomic_writes() {
  atomic_load_ = std::make_unique<AtomicLoad>(cluster_.world, cluster_.history, load_);
  atomic_judge_ = std::make_unique<AtomicJudge>(lapses_, clocks_, cluster_.world.sightings);
}

void RegisterRun::add_backups() { backups_ = std::make_unique<BackupRun>(cluster_, load_); }

bool RegisterRun::awaits_buckets() const { return atomic_load_ != nullptr && !atomic_load_->is_set_up(); }

// ---- Watching

void RegisterRun::look() {
  const Step now = cluster_.history.mark();
  read_clocks(now);
  if (cluster_.rings.newest() == nullptr) return;
  if (backups_ != nullptr) backups_->look();
  std::vector<Lapses::Machine> machines;
  for (const auto& node : cluster_.nodes) {
    machines.push_back({node->name()});
    if (node->serving()) machines.back() = {node->name(), node->life()->boot(), &node->life()->wholeness()};
    machines.back().lacks_all = node->life() != nullptr && lacks_all(*node->life());
  }
  lapses_.look(cluster_.history, *cluster_.rings.newest(), machines, now);
}

void RegisterRun::read_clocks(Step now) {
  ClockReadings::Reading reading{.at = now, .earliest_ms = std::numeric_limits<uint64_t>::max()};
  for (const auto& node : cluster_.nodes) {
    const Life* life = node->life();
    if (life == nullptr) continue;
    const uint64_t now_ms = life->moment().wall_now / 1000;
    reading.earliest_ms = std::min(reading.earliest_ms, now_ms);
    reading.latest_ms = std::max(reading.latest_ms, now_ms);
    reading.doubt_ms = std::max(reading.doubt_ms, static_cast<uint64_t>(life->clock_doubt().count()) / 1000);
  }
  clocks_.add(reading);
}

void RegisterRun::on_frame(const std::string& machine, const Frame& frame) {
  if (frame.type == FrameType::kPinRequest) read_clocks(cluster_.history.mark());
  if (frame.type == FrameType::kRegisterAccept) on_accept(machine, frame);
  if (std::count(std::begin(kFramesOfOwner), std::end(kFramesOfOwner), frame.type) > 0 &&
      lapses_.is_unnoticed_copy(machine))
    on_part_taken(machine);
  if (backups_ != nullptr) backups_->on_frame(machine, frame);
}

void RegisterRun::on_accept(const std::string& machine, const Frame& frame) {
  const Result<ReceivedPeerMessage> received = PeerCodec().decode(frame, {}, cluster_.world.events.now());
  CHECK(received.ok());
  const auto& accept = std::get<RegisterAccept>(received->message);
  const std::optional<Stored> stored = proposal_in(accept.name.bucket, accept.name.key, *accept.record);
  if (!stored) return;
  const Step now = cluster_.history.mark();
  // A node's time can step back when its turn begins, so the readings between turns may miss this one.
  read_clocks(now);
  remark(machine, cat("proposes in epoch ", accept.epoch), *stored);
  if (is_of_shops(accept.name.bucket)) return;
  ProposalLedger& ledger = ledgers_[stored->key];
  ledger.saw(stored->version, now);
  // The history learns of a ring only after the tick in which the first node has adopted it.
  const Ring* ring = cluster_.rings.find(accept.epoch);
  for (const auto& node : cluster_.nodes) {
    if (ring == nullptr && node->life() != nullptr && node->life()->ring().epoch() == accept.epoch)
      ring = &node->life()->ring();
  }
  if (ring != nullptr)
    ledger.proposed(stored->version, owner_lists(*ring, partition_of_key(stored->key)), now,
                    accept.descent.replaced);
}

void RegisterRun::on_part_taken(const std::string& machine) {
  for (const auto& node : cluster_.nodes) {
    const Life* life = node->life();
    if (node->name() != machine || life == nullptr) continue;
    for (Partition partition = 0; partition < life->ring().partitions(); ++partition) {
      if (life->ring().is_owner(node->node(), partition) && life->wholeness().is_whole(partition))
        lapses_.add(partition, sighting::kExcusedByOlderCopy, cluster_.history.mark());
    }
  }
}

void RegisterRun::on_loss_accepted(const SimulatedNode& node) {
  for (const Partition partition : node.life()->wholeness().incomplete_partitions())
    lapses_.add(partition, sighting::kExcusedByAcceptedLoss, cluster_.history.mark());
}

std::optional<RegisterRun::Stored> RegisterRun::proposal_in(std::string_view bucket, std::string_view key,
                                                            std::string_view record) const {
  if (bucket != stored_bucket_ && !is_of_shops(bucket)) return std::nullopt;
  const Result<Record> decoded = decode_record(record);
  CHECK(decoded.ok());
  if (decoded->versions.empty() || !is_proposal(decoded->versions.front())) return std::nullopt;
  return Stored{std::string(key), decoded->versions.front()};
}

void RegisterRun::on_write(std::string_view storage_key, std::string_view record) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  CHECK(parts.has_value());
  const std::optional<Stored> stored = proposal_in(parts->bucket, parts->key, record);
  if (!stored) return;
  if (atomic_judge_ != nullptr && has_intent(stored->version))
    atomic_judge_->on_intent(stored->key, stored->version, cluster_.history.mark());
  if (backups_ != nullptr && has_intent(stored->version)) backups_->on_intent();
  if (parts->bucket == stored_bucket_) ledgers_[stored->key].saw(stored->version, cluster_.history.mark());
}

void RegisterRun::on_synced(const std::string& machine, std::string_view storage_key,
                            std::string_view record) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  CHECK(parts.has_value());
  const std::optional<Stored> stored = proposal_in(parts->bucket, parts->key, record);
  if (!stored || !is_vote(stored->version)) return;
  if (parts->bucket == stored_bucket_)
    ledgers_[stored->key].voted(stored->version, machine, cluster_.history.mark());
  remark(machine, "votes", *stored);
}

void RegisterRun::remark(const std::string& machine, std::string_view what, const Stored& stored) const {
  if (!cluster_.world.trace.has_text()) return;
  const Version& version = stored.version;
  cluster_.world.trace.remark(
      cluster_.world.events.now(), machine, stored.key,
      cat(what, ": ballot ", version.time, ", revision ", version.revision, ", ",
          is_marker(version) ? "a marker" : display_key(version.value), intent_text(version)));
}

Partition RegisterRun::partition_of_key(const std::string& key) const {
  return cluster_.rings.newest()->partition(group_in_run(bucket_, key));
}

// ---- Judging

std::vector<size_t> RegisterRun::owed_shops(const IsOwed& is_owed) const {
  std::vector<size_t> shops;
  for (size_t shop = 0; shop < atomic_load_->shops().size(); ++shop) {
    const auto needed = atomic_judge_->dependencies_of(atomic_load_->shops()[shop]);
    if (std::all_of(needed.begin(), needed.end(), [&](const AtomicJudge::Dependency& one) {
          return is_owed(std::string(one.bucket), std::string(one.key));
        }))
      shops.push_back(shop);
  }
  return shops;
}

std::optional<Violation> RegisterRun::demand_service(const IsOwed& is_owed, std::vector<uint32_t> nodes,
                                                     const std::function<bool(Duration)>& pass) {
  std::vector<size_t> keys;
  for (size_t key = 0; key < load_.keys().size(); ++key) {
    if (is_owed(bucket_, load_.keys()[key].name)) keys.push_back(key);
  }
  const size_t reads = atomic_load_ == nullptr ? 0 : atomic_load_->read_once_more(owed_shops(is_owed), nodes);
  const Time give_up_at = cluster_.world.events.now() + kServedWithin +
                          kServedWithinPerKey * static_cast<int64_t>(keys.size() + reads);
  load_.use_once_more(std::move(keys), std::move(nodes));
  const auto unserved = [this] {
    const std::optional<Violation> key = load_.what_has_not_served();
    return key || atomic_load_ == nullptr ? key : atomic_load_->what_has_not_served();
  };
  while (unserved() && cluster_.world.events.now() < give_up_at) {
    if (!pass(kLookAtService)) break;
  }
  return unserved();
}

std::optional<Violation> RegisterRun::verdict() {
  if (load_.wrong_answer()) return load_.wrong_answer();
  for (const RegisterLoad::Key& key : load_.keys()) {
    if (auto wrong = check(key)) return Violation{"I15", cat("key ", key.name, ": ", *wrong)};
  }
  if (atomic_load_ == nullptr) return std::nullopt;
  if (atomic_load_->wrong_answer()) return atomic_load_->wrong_answer();
  for (const AtomicShop& shop : atomic_load_->shops()) {
    if (auto violation = atomic_judge_->check(shop, *cluster_.rings.newest())) return violation;
    if (backups_ == nullptr) continue;
    if (auto violation = backups_->check(shop, *atomic_judge_)) return violation;
  }
  if (backups_ != nullptr) return backups_->violation();
  return std::nullopt;
}

std::optional<std::string> RegisterRun::check(const RegisterLoad::Key& key) {
  std::vector<RegisterCall> calls;
  for (const size_t id : key.calls) calls.push_back(load_.calls()[id].facts);
  const ProposalLedger& ledger = ledgers_[key.name];
  const std::optional<Lapses::Lapse> lapse =
      lapses_.first_after(partition_of_key(key.name), calls.front().invoked);
  const Step until = lapse ? lapse->from : kNever;
  Sightings& sightings = cluster_.world.sightings;
  for (const RegisterCall& call : calls) {
    if (!has_answer(call)) {
      sightings.saw(call.outcome == RegisterCall::Outcome::kFailed ? sighting::kCallFailed
                                                                   : sighting::kCallUnknown);
    } else {
      sightings.saw(lapse && call.completed > until ? lapse->cause : sighting::kCallJudged);
    }
  }
  for (const auto& [ballot, proposal] : ledger.proposals()) {
    if (proposal.first_seen < until)
      sightings.saw(proposal.chosen < until ? sighting::kProposalChosen : sighting::kProposalLost);
  }
  if (auto wrong = bound_expiries(ledger, calls)) return wrong;
  if (auto wrong = check_register(calls, until)) return wrong;
  return ledger.check(calls, until);
}

// Sets `may_expire` and `must_expire` by the nodes' own clocks, and checks that each expiry is the put's time
// to live after some node's time. A put that was stamped twice may have two expiries.
std::optional<std::string> RegisterRun::bound_expiries(const ProposalLedger& ledger,
                                                       std::vector<RegisterCall>& calls) const {
  std::multimap<std::string, const ProposalLedger::Proposal*> stamps;  // by value
  for (const auto& [ballot, proposal] : ledger.proposals()) stamps.emplace(proposal.version.value, &proposal);
  std::map<uint64_t, Step> last_found;  // by revision
  for (const RegisterCall& call : calls) {
    if (call.outcome == RegisterCall::Outcome::kFailed) continue;
    const bool looks =
        call.kind == RegisterCall::Kind::kGet || call.outcome == RegisterCall::Outcome::kConditionFailed;
    Step& last = last_found[looks ? call.revision : call.if_revision.value_or(0)];
    last = std::max(last, has_answer(call) ? call.completed : kNever);
  }
  for (RegisterCall& call : calls) {
    const std::optional<uint64_t> ttl_ms = load_.calls()[call.id].put.ttl_ms;
    const auto [first, end] = stamps.equal_range(call.value);
    if (!ttl_ms || first == end) continue;
    call.must_expire = 0;
    for (auto stamp = first; stamp != end; ++stamp) {
      const Version& version = stamp->second->version;
      const ClockReadings::Reading clocks = clocks_.between(call.invoked, stamp->second->first_seen);
      const uint64_t from_ms = version.expires_at_ms - *ttl_ms;
      if (from_ms + ClockReadings::kPrecisionMs < clocks.earliest_ms ||
          from_ms > clocks.latest_ms + clocks.doubt_ms + ClockReadings::kPrecisionMs)
        return cat("the time to live of call ", call.id, " counts from ", from_ms,
                   ", which was no node's time");
      const Step found_until = std::max(
          {call.invoked, last_found[version.revision], call.revision == 0 ? 0 : last_found[call.revision]});
      call.may_expire = std::min(call.may_expire, clocks_.first_reached(version.expires_at_ms, call.invoked));
      call.must_expire =
          std::max(call.must_expire, clocks_.passed_by_all(version.expires_at_ms, call.invoked, found_until));
    }
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
