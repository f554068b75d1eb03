#include "tools/simulation/workload/update_load.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tools/simulation/workload/workload.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kUpdateTimeout = std::chrono::seconds(5);
constexpr uint64_t kShortUpdateTimeoutMicrosMax = 20'000;
constexpr uint64_t kUpdatePauseMicrosMax = 300'000;
constexpr size_t kTypedKeysInUse = 4;
constexpr size_t kLastingKeysInUse = 32;
constexpr size_t kTypedKeysMax = 400;
constexpr uint64_t kUpdatesAtOnceMax = 6;
constexpr uint64_t kUpdateTtlMsMax = 20'000;
constexpr size_t kRecentUpdates = 16;
constexpr int kLastReadAttempts = 100;
constexpr Duration kLastReadPause = std::chrono::milliseconds(10);

std::optional<Value> value_in(const GetResult& result) {
  if (!result.found()) return std::nullopt;
  return Value{result.type, result.type == ValueType::kString ? result.values.front() : "", result.entries};
}

AskedScope scope_in(const std::string& site) {
  return site.empty() ? AskedScope() : AskedScope{.scope = Scope::kLocal};
}

std::string value_text(const std::optional<Value>& value) {
  if (!value) return "nothing";
  std::string text = value->bytes;
  for (const ValueEntry& entry : value->entries) text += cat(entry.name, "=", entry.value, " ");
  return text;
}

}  // namespace

UpdateLoad::UpdateLoad(World& world, SimulatedNetwork& network, History& history, Settings settings)
    : world_(world),
      network_(network),
      history_(history),
      settings_(std::move(settings)),
      random_(settings_.seed) {
  std::vector<Address> all;
  for (const std::vector<Address>& node : settings_.nodes) all.insert(all.end(), node.begin(), node.end());
  add_client(all, true);
  for (const std::vector<Address>& node : settings_.nodes) add_client(node, false);
  while (in_use_.size() < (settings_.lasting_keys ? kLastingKeysInUse : kTypedKeysInUse))
    in_use_.push_back(new_key());
  schedule_next();
}

void UpdateLoad::add_client(const std::vector<Address>& nodes, bool route) {
  const SimulatedClient::Settings client{.name = cat("u", clients_.size()),
                                         .nodes = nodes,
                                         .route = route,
                                         .seed = random_.next(),
                                         .credentials = settings_.credentials};
  clients_.push_back(std::make_unique<SimulatedClient>(world_, network_, client));
}

std::vector<std::string> UpdateLoad::client_names() const {
  std::vector<std::string> names;
  for (const auto& client : clients_) names.push_back(client->name());
  return names;
}

void UpdateLoad::schedule_next() {
  world_.events.after(Duration(random_.below(kUpdatePauseMicrosMax)), [this] {
    schedule_next();
    if (settings_.may_write()) act();
  });
}

void UpdateLoad::act() {
  const uint64_t roll = random_.below(100);
  const size_t slot = random_.below(in_use_.size());
  if (roll < 20) return repeat();
  if (roll < 45) {
    const std::string site = any_scope();
    return get(any_client(site), in_use_[slot].name, site, false, [](const Status&) {});
  }
  for (uint64_t left = roll < 55 ? 1 + random_.below(kUpdatesAtOnceMax) : 1; left > 0; --left) update(slot);
}

UpdateLoad::Key UpdateLoad::new_key() {
  const auto type = static_cast<ValueType>(random_.below(3));
  names_.push_back(cat(ringkv::name_of(type), names_.size()));
  return {names_.back(), type, random_.one_in(3)};
}

std::string UpdateLoad::any_scope() {
  if (settings_.sites.empty() || random_.one_in(3)) return {};
  return settings_.sites[random_.below(settings_.sites.size())];
}

SimulatedClient& UpdateLoad::any_client(const std::string& site) {
  if (site.empty()) return *clients_[random_.one_in(3) ? 0 : random_.below(clients_.size())];
  while (true) {
    const size_t node = random_.below(settings_.sites.size());
    if (settings_.sites[node] == site) return *clients_[1 + node];
  }
}

void UpdateLoad::update(size_t slot) {
  if (ledger_.updates_of(in_use_[slot].name) == UpdateLedger::kUpdatesOfKeyMax) {
    if (names_.size() == kTypedKeysMax) return;
    in_use_[slot] = new_key();
  }
  const Key& key = in_use_[slot];
  UpdateLedger::Asked asked{.primary = random_.one_in(2), .invoked = history_.mark(), .site = any_scope()};
  std::vector<ringkv::Operation> operations = drawn_operations(key, asked);
  operations.push_back(ringkv::Operation::read());
  tries_.push_back({{.bucket = std::string(kTypedBucket),
                     .key = key.name,
                     .change = EncodedUpdate{encode_update(operations, false)},
                     .primary = asked.primary,
                     .scope = scope_in(asked.site)},
                    ledger_.asked(key.name, asked),
                    asked});
  submit(tries_.size() - 1);
}

std::vector<ringkv::Operation> UpdateLoad::drawn_operations(const Key& key, UpdateLedger::Asked& asked) {
  using Change = ringkv::Operation;
  const size_t number = ledger_.updates_of(key.name);
  const std::string field = cat("f", random_.below(2));
  const uint64_t roll = key.has_removals ? random_.below(40) : 40;
  if (roll < 4) {
    asked.effect = UpdateLedger::Effect::kDeletes;
    return {key.type == ValueType::kHash && roll < 2 ? Change::hash_delete(field) : Change::remove()};
  }
  if (roll == 4) {
    asked.effect = UpdateLedger::Effect::kOverrules;
    if (key.type == ValueType::kSet || random_.one_in(2))
      return {Change::expire(std::chrono::milliseconds(1 + random_.below(kUpdateTtlMsMax)))};
    return {key.type == ValueType::kHash ? Change::hash_set(field, "0") : Change::set("0")};
  }
  if (key.type == ValueType::kString) return {Change::increment(UpdateLedger::amount_of(number))};
  if (key.type == ValueType::kHash) return {Change::hash_increment(field, UpdateLedger::amount_of(number))};
  if (roll >= 16 || number == 0) return {Change::set_add(cat(number))};
  asked.removes = random_.below(number);
  return {Change::set_remove(cat(*asked.removes)), Change::set_add(cat(number))};
}

// Updates with an unknown outcome come first, as they do for a real client.
void UpdateLoad::repeat() {
  if (repeatable_.empty()) return;
  const size_t recent = std::min(repeatable_.size(), kRecentUpdates);
  auto chosen = std::find_if(repeatable_.end() - static_cast<std::ptrdiff_t>(recent), repeatable_.end(),
                             [this](size_t index) { return !tries_[index].acknowledged; });
  if (chosen == repeatable_.end() || random_.one_in(2))
    chosen = repeatable_.end() - 1 - static_cast<std::ptrdiff_t>(random_.below(recent));
  const size_t index = *chosen;
  repeatable_.erase(chosen);
  submit(index);
}

void UpdateLoad::submit(size_t index) {
  const Try& attempt = tries_[index];
  SimulatedClient& client = any_client(attempt.asked.site);
  remark(attempt.put.key,
         cat("update ", attempt.number, attempt.put.operation ? " is repeated by " : " is asked by ",
             client.name(), attempt.asked.site.empty() ? "" : ", local in ", attempt.asked.site,
             attempt.asked.effect == UpdateLedger::Effect::kAdds ? "" : ", and removes"));
  const Duration timeout =
      random_.one_in(8) ? Duration(1 + random_.below(kShortUpdateTimeoutMicrosMax)) : kUpdateTimeout;
  client.submit({attempt.put, timeout}, [this, index](const ClientReply& reply) { on_reply(index, reply); });
  client.end_turn();
}

void UpdateLoad::on_reply(size_t index, const ClientReply& reply) {
  Try& attempt = tries_[index];
  remark(attempt.put.key, cat("update ", attempt.number, ": ", reply.status.to_string()));
  check_status(attempt.put.key, reply.status);
  if (reply.status.ok()) {
    on_acknowledged(attempt, reply);
  } else if (reply.status.code() != StatusCode::kUnknownOutcome) {
    return ledger_.refused(attempt.put.key, attempt.number);
  }
  const std::optional<OperationName> name = operation_named_in(reply);
  if (!name) return;
  attempt.put.operation = name->operation;
  attempt.put.first_tried = name->boot;
  repeatable_.push_back(index);
}

void UpdateLoad::on_acknowledged(Try& attempt, const ClientReply& reply) {
  const std::string& key = attempt.put.key;
  const Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
  if (!outcome.ok() || outcome->results.size() < 2) {
    wrong_answer_ = Violation{"honest answers", cat("typed key ", key, ": an update has no results")};
    return;
  }
  const std::vector<std::string> owners = owners_in(std::get<PutReceipt>(reply.body));
  const Step now = history_.mark();
  ledger_.acknowledged(key, attempt.number,
                       {.at = now,
                        .owners = owners.size(),
                        .epoch = reply.epoch,
                        .has_removed = attempt.asked.removes && outcome->results.front().number == 1,
                        .names = owners});
  // The results of a repetition may stem from any earlier ring.
  ledger_.saw(key, {.value = outcome->results.back().value,
                    .invoked = attempt.asked.invoked,
                    .completed = now,
                    .epoch = attempt.put.operation ? 0 : reply.epoch,
                    .after_update = attempt.number,
                    .site = attempt.asked.site});
  remark(key, cat("update ", attempt.number, " has ", owners.size(), " owners, and saw ",
                  value_text(outcome->results.back().value)));
  if (!std::exchange(attempt.acknowledged, true)) ++acknowledged_;
}

void UpdateLoad::get(SimulatedClient& client, const std::string& key, const std::string& site, bool converged,
                     const std::function<void(const Status&)>& done) {
  const ClientGet request{.bucket = std::string(kTypedBucket), .key = key, .scope = scope_in(site)};
  client.submit({request, kUpdateTimeout},
                [this, key, site, converged, done, invoked = history_.mark()](const ClientReply& reply) {
                  check_status(key, reply.status);
                  if (const auto* result = std::get_if<GetResult>(&reply.body)) {
                    remark(key, cat("the get of step ", invoked, " saw ", value_text(value_in(*result))));
                    ledger_.saw(key, {.value = value_in(*result),
                                      .invoked = invoked,
                                      .completed = history_.mark(),
                                      .epoch = reply.epoch,
                                      .converged = converged,
                                      .site = site});
                  }
                  done(reply.status);
                });
  client.end_turn();
}

void UpdateLoad::read_all(const std::vector<Address>& node) {
  add_client(node, false);
  read_last(0, 1);
}

// The node may be overloaded by the other workloads' last reads.
void UpdateLoad::read_last(size_t key, int attempt) {
  has_read_all_ = key == names_.size();
  if (has_read_all_) return;
  get(*clients_.back(), names_[key], /*site=*/{}, true, [this, key, attempt](const Status& status) {
    if (status.code() == StatusCode::kOverloaded && attempt < kLastReadAttempts)
      return world_.events.after(kLastReadPause, [this, key, attempt] { read_last(key, attempt + 1); });
    if (status.ok()) ++keys_read_;
    if (!status.ok()) last_reads_ = status;
    read_last(key + 1, 1);
  });
}

// A node that hasn't heard of the bucket may deny it.
void UpdateLoad::check_status(const std::string& key, const Status& status) {
  const StatusCode code = status.code();
  if (code == StatusCode::kTooLarge || code == StatusCode::kTooManySiblings ||
      (code == StatusCode::kInvalidArgument && status.reason() != StatusReason::kNoSuchBucket) ||
      (code == StatusCode::kCorruption && status.message().contains("malformed")))
    wrong_answer_ = Violation{"honest answers", cat("typed key ", key, ": ", status.to_string())};
}

std::optional<Violation> UpdateLoad::check_all_read() const {
  if (keys_read_ == names_.size()) return std::nullopt;
  return Violation{"L6", cat("the last gets of typed keys have read ", keys_read_, " of ", names_.size(),
                             ": ", last_reads_.to_string())};
}

std::optional<Violation> UpdateLoad::verdict(const StampLedger& stamps) const {
  if (wrong_answer_) return wrong_answer_;
  for (const Try& attempt : tries_) {
    if (attempt.put.operation && stamps.stamps_of(attempt.put.operation) > 1)
      return Violation{"I5", cat("typed key ", attempt.put.key, ": update ", attempt.number,
                                 " was stamped more than once")};
  }
  return ledger_.check(DiskLosses(history_));
}

void UpdateLoad::remark(const std::string& key, const std::string& what) const {
  world_.trace.remark(world_.events.now(), "updates", key, what);
}

}  // namespace ringkv::simulation
