#include "tools/simulation/consistent/backups/backup_run.h"

#include <chrono>
#include <cstdlib>
#include <set>
#include <vector>

#include "base/text.h"
#include "client/api/calls/reply_result.h"
#include "replication/protocol/cut_messages.h"
#include "wire/peer/peer_codec.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kIntentAwaitedFor = std::chrono::milliseconds(500);
constexpr Duration kCutAfterIntentMax = std::chrono::milliseconds(12);
constexpr Duration kCopyDelayMax = std::chrono::seconds(6);
constexpr Duration kExportRetryPause = std::chrono::milliseconds(200);
constexpr Duration kHoldEndsWithin = std::chrono::seconds(6);  // A member grants 5 s at most.
constexpr Duration kLastBackupWithin = std::chrono::minutes(5);
constexpr Duration kLookAtBackups = std::chrono::milliseconds(200);
constexpr int kExportFailuresMax = 4;
constexpr size_t kNotesInChain = 6;

}  // namespace

BackupRun::BackupRun(RegisterRun::Cluster cluster, RegisterLoad& clients)
    : cluster_(cluster),
      clients_(clients),
      random_(hash_bytes(clients.settings().seed, "backups")),
      notes_(cluster, clients) {
  rest();
}

// ---- Watching

void BackupRun::look() {
  const Time now = cluster_.world.events.now();
  const bool is_moving = cluster_.rings.newest()->description().change.has_value();
  if (due_since_ && (is_moving || now >= *due_since_ + kIntentAwaitedFor)) on_intent();
  for (const auto& node : cluster_.nodes) {
    if (node->life() == nullptr || node->frozen() || !node->life()->pins().is_holding()) {
      holding_since_.erase(node->name());
    } else if (now > holding_since_.try_emplace(node->name(), now).first->second + kHoldEndsWithin) {
      broken(cat(node->name(), " doesn't end its hold"));
    }
  }
}

// The first release leaves in the turn in which the keeper has read its clock.
void BackupRun::on_frame(const std::string& machine, const Frame& frame) {
  if (frame.type != FrameType::kPinRequest) return;
  const Result<ReceivedPeerMessage> received = PeerCodec().decode(frame, {}, cluster_.world.events.now());
  CHECK(received.ok());
  const auto& request = std::get<PinRequest>(received->message);
  if (request.step == PinStep::kRelease &&
      moments_.try_emplace({machine, request.cut}, cluster_.history.mark()).second)
    remark("moment", cat("of ", machine));
}

void BackupRun::on_intent() {
  if (!std::exchange(due_since_, std::nullopt)) return;
  cluster_.world.events.after(Duration(), [this] { notes_.write_chain(kNotesInChain); });
  cluster_.world.events.after(up_to(kCutAfterIntentMax), [this] { take_cut(); });
}

void BackupRun::remark(std::string_view what, const std::string& text) const {
  World& world = cluster_.world;
  if (world.trace.has_text()) world.trace.remark(world.events.now(), "backup", what, text);
}

void BackupRun::broken(const std::string& what) {
  if (!violation_) violation_ = Violation{"I17", what};
}

// ---- Making backups

// The reply is handled in an event of its own, because it may lead to a request of the same client.
void BackupRun::ask(const ClientRequest::Body& request, const ClientPool::Done& done) {
  SimulatedClient& client = clients_.any_client();
  client.submit({request, SimulatedNode::kAnsweredWithin}, [this, done](const ClientReply& reply) {
    if (!reply.status.ok()) {
      last_failure_ = reply.status;
      remark("failure", reply.status.to_string());
    }
    cluster_.world.events.after(Duration(), [done, reply] { done(ClientReply(reply)); });
  });
  client.end_turn();
}

void BackupRun::tell_keeper(ClientCut::Action action) {
  ask(ClientCut{action, copy_->cut().keeper, copy_->cut().id}, [](const ClientReply&) {});
  renewed_at_ = cluster_.world.events.now();
}

// Now and then the client dies, and leaves its cut to the lease.
void BackupRun::rest() {
  if (copy_ && !random_.one_in(20)) tell_keeper(ClientCut::Action::kDrop);
  copy_.reset();
  cluster_.world.events.after(backup::kCutTryPause, [this] { due_since_ = cluster_.world.events.now(); });
}

// Unlike kvctl, it uses every cut that it gets, because the degraded ones test the most.
void BackupRun::take_cut() {
  if (!is_at_work()) return rest();
  ask(ClientCut(), [this](const ClientReply& reply) {
    const Result<CutReport> cut = result_from<CutReport>(reply);
    if (cut.ok()) return begin_copy(*cut);
    cluster_.world.sightings.saw(sighting::kCutRefused);
    rest();
  });
}

void BackupRun::begin_copy(const CutReport& cut) {
  SimulatedBackup::Settings settings;
  if (!finished_.empty() && !random_.one_in(4)) settings.parent = &finished_.back().backup;
  if (random_.one_in(3)) settings.page_keys = 4 + static_cast<uint32_t>(random_.below(30));
  copy_.emplace(cut, settings);
  pinned_ = pinned_state(cluster_.nodes, cut);
  is_control_ = false;
  renewed_at_ = cluster_.world.events.now();
  cluster_.world.events.after(random_.one_in(5) ? up_to(kCopyDelayMax) : Duration(),
                              [this] { read_page(0); });
}

void BackupRun::read_page(int failures) {
  if (copy_->is_finished()) return finish();
  if (!is_at_work()) return rest();
  if (cluster_.world.events.now() >= renewed_at_ + backup::kCutRenewalEvery)
    tell_keeper(ClientCut::Action::kRenew);
  ask(copy_->next_export(), [this, failures](const ClientReply& reply) {
    const Status status = copy_->take(reply);
    if (status.ok()) return read_page(0);
    if (reply.status.ok() || status.code() == StatusCode::kInvalidArgument)
      broken(cat("an export has got ", status.to_string()));
    if (status.reason() != StatusReason::kCutLost && failures < kExportFailuresMax)
      return cluster_.world.events.after(kExportRetryPause, [this, failures] { read_page(failures + 1); });
    cluster_.world.sightings.saw(sighting::kCutLost);
    rest();
  });
}

void BackupRun::finish() {
  if (is_control_) {
    if (const auto wrong = finished_.back().backup.difference_from(*copy_, pinned_.agreed))
      broken(cat("backup ", finished_.size() - 1, ": ", *wrong));
    if (!pinned_.agreed.empty()) cluster_.world.sightings.saw(sighting::kIncrementCompared);
    return rest();
  }
  judge(*copy_);
  if (!copy_->is_incremental()) return rest();
  copy_.emplace(finished_.back().backup.cut(), SimulatedBackup::Settings());
  is_control_ = true;
  read_page(0);
}

void BackupRun::judge(const SimulatedBackup& made) {
  const std::string name = cat("backup ", finished_.size());
  Finished& finished = finished_.emplace_back(Finished{made, {}});
  const CutReport& cut = made.cut();
  remark("finished",
         cat(name, " of epoch ", cut.survey.epoch, " at ", cut.survey.now_ms, " ms, ", made.keys_read(),
             " of ", made.keys().size(), " keys read", made.is_degraded() ? ", degraded" : ""));
  if (!made.sources().is_one_moment()) broken(cat(name, " has a page that is not from its cut"));
  if (const auto moment = moments_.find({cut.keeper, cut.id}); moment != moments_.end()) {
    finished.moment = moment->second;
    if (const auto wrong = notes_.check(made, moment->second)) broken(cat(name, ", ", *wrong));
  }
  Sightings& sightings = cluster_.world.sightings;
  if (finished.moment && !is_demanded_) sightings.saw(sighting::kMomentBackedUp);
  if (made.is_degraded()) sightings.saw(sighting::kMomentDegraded);
  if (made.keys_read() < made.keys().size()) sightings.saw(sighting::kMomentSkipped);
  if (pinned_.has_intent) sightings.saw(sighting::kMomentWithIntent);
  if (cut.survey.ring_is_changing) sightings.saw(sighting::kMomentInChange);
  if (cut.survey.epoch < cluster_.rings.newest()->epoch()) sightings.saw(sighting::kMomentOfOlderRing);
  if (!made.is_degraded()) is_demanded_ = false;
}

// ---- After the faults

std::optional<Violation> BackupRun::demand_backup(const Pass& pass) {
  is_demanded_ = true;
  last_failure_ = unavailable("all were degraded");
  const Time give_up_at = cluster_.world.events.now() + kLastBackupWithin;
  while (is_demanded_ && cluster_.world.events.now() < give_up_at) {
    if (!pass(kLookAtBackups)) break;
  }
  if (!std::exchange(is_demanded_, false)) return std::nullopt;
  return Violation{"L6", cat("there is no complete backup of one moment: ", last_failure_.to_string())};
}

std::optional<Violation> BackupRun::outlast_pins(const Pass& pass) const {
  const Time give_up_at = cluster_.world.events.now() + kPinLease + SimulatedNode::kAnsweredWithin;
  for (const auto& node : cluster_.nodes) {
    while (node->life() != nullptr && !node->frozen() &&
           node->life()->pins().size() + node->life()->cuts().size() > 0) {
      if (cluster_.world.events.now() >= give_up_at || !pass(kLookAtBackups))
        return Violation{"I17", cat(node->name(), " keeps a pin or a cut beyond its lease")};
    }
  }
  return std::nullopt;
}

std::optional<Violation> BackupRun::check(const AtomicShop& shop, const AtomicJudge& judge) const {
  using Values = std::vector<std::optional<int64_t>>;
  const Step until = judge.judged_until(shop, *cluster_.rings.newest());
  const std::vector<AtomicCall> calls = judge.history_of(shop);
  std::set<std::pair<size_t, Values>> judged;  // Most backups find a shop just as the one before did.
  for (size_t number = 0; number < finished_.size(); ++number) {
    const auto& [made, moment] = finished_[number];
    if (!moment) continue;
    size_t events = 0;
    for (const AtomicCall& call : calls)
      events += (call.invoked < *moment ? 1 : 0) + (call.completed < *moment ? 1 : 0);
    Values values(shop.keys().size());
    for (size_t key = 0; key < values.size(); ++key) {
      if (const auto value = made.value_of(shop.keys()[key].bucket, shop.keys()[key].name))
        values[key] = std::strtoll(value->c_str(), nullptr, 10);
    }
    if (!judged.emplace(events, values).second) continue;
    if (events > 0)
      cluster_.world.sightings.saw(*moment < until ? sighting::kShopJudged : sighting::kShopExcused);
    if (*moment >= until) continue;
    if (const auto wrong = check_moment(calls, values, *moment))
      return Violation{"I17", cat("backup ", number, ", ", shop.name(), ": ", *wrong)};
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
