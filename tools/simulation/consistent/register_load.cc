#include "tools/simulation/consistent/register_load.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/requests/revision_context.h"
#include "base/requests/update_codec.h"
#include "base/text.h"

namespace ringkv::simulation {
namespace {

using Use = RegisterLoad::Use;

constexpr Use kSlots[] = {Use::kRegister, Use::kRegister, Use::kCounter, Use::kLease};
constexpr Duration kCallTimeout = std::chrono::seconds(5);
constexpr uint64_t kShortTimeoutMicrosMax = 20'000;
constexpr uint64_t kUseMicrosMin = 2'000'000;
constexpr uint64_t kUseMicrosMore = 40'000'000;
constexpr Duration kRestMin = std::chrono::seconds(15);
constexpr uint64_t kCallsAtOnceMax = 5;
constexpr uint64_t kLeaseMsMax = 4000;
constexpr size_t kRecentStates = 3;
constexpr size_t kRecentCalls = 8;
constexpr int kNodeDrawsMax = 4;
constexpr Duration kLastTryPause = std::chrono::milliseconds(200);

std::string request_text(const RegisterLoad::Call& call) {
  constexpr const char* kVerbs[] = {"get", "put", "delete", "increment"};
  std::string text = kVerbs[static_cast<size_t>(call.facts.kind)];
  if (call.facts.if_revision) text += cat(" if ", *call.facts.if_revision);
  if (call.put.ttl_ms) text += cat(" for ", *call.put.ttl_ms, " ms");
  if (call.put.operation) text += " again";
  return text;
}

}  // namespace

RegisterLoad::RegisterLoad(World& world, SimulatedNetwork& network, History& history, Settings settings)
    : world_(world),
      network_(network),
      history_(history),
      settings_(std::move(settings)),
      random_(settings_.seed),
      in_use_(std::size(kSlots)) {
  std::vector<Address> all;
  for (const std::vector<Address>& node : settings_.nodes) all.insert(all.end(), node.begin(), node.end());
  add_client(all, true);
  for (const std::vector<Address>& node : settings_.nodes) add_client(node, false);
  schedule_next();
}

void RegisterLoad::add_client(const std::vector<Address>& nodes, bool route) {
  clients_.push_back(
      std::make_unique<SimulatedClient>(world_, network_,
                                        SimulatedClient::Settings{.name = cat("r", clients_.size()),
                                                                  .nodes = nodes,
                                                                  .route = route,
                                                                  .seed = random_.next(),
                                                                  .credentials = settings_.credentials}));
}

std::vector<std::string> RegisterLoad::client_names() const {
  std::vector<std::string> names;
  for (const auto& client : clients_) names.push_back(client->name());
  return names;
}

// A call to a node that doesn't serve tests little, so that node's client is mostly passed over.
SimulatedClient& RegisterLoad::any_client() {
  if (random_.one_in(4)) return *clients_[0];
  size_t node = random_.below(settings_.nodes.size());
  for (int draws = 1; draws < kNodeDrawsMax && !settings_.serves(node); ++draws)
    node = random_.below(settings_.nodes.size());
  return client_of(node);
}

Duration RegisterLoad::any_timeout() {
  return random_.one_in(10) ? Duration(1 + random_.below(kShortTimeoutMicrosMax)) : kCallTimeout;
}

// ---- What clients ask

// An act makes about one and a half calls.
void RegisterLoad::schedule_next() {
  const auto pause_micros_max = static_cast<uint64_t>(3e6 / settings_.calls_per_second);
  world_.events.after(Duration(1 + random_.below(pause_micros_max)), [this] {
    schedule_next();
    if (settings_.may_write()) act();
  });
}

void RegisterLoad::act() {
  if (random_.one_in(8)) return repeat();
  const size_t slot = random_.below(in_use_.size());
  if (!in_use_[slot] || keys_[*in_use_[slot]].used_until < world_.events.now()) change_key(slot);
  for (uint64_t left = random_.one_in(3) ? 1 + random_.below(kCallsAtOnceMax) : 1; left > 0; --left)
    use(*in_use_[slot]);
}

void RegisterLoad::change_key(size_t slot) {
  const Time now = world_.events.now();
  if (in_use_[slot] && !random_.one_in(4)) {
    if (kSlots[slot] != Use::kLease)
      submit(new_call(*in_use_[slot], Kind::kDelete), any_client(), kCallTimeout);
    resting_.push_back(*in_use_[slot]);
  }
  const auto rested = std::find_if(resting_.begin(), resting_.end(), [&](size_t key) {
    return keys_[key].use == kSlots[slot] && keys_[key].used_until + kRestMin < now;
  });
  if (rested != resting_.end() && random_.one_in(2)) {
    in_use_[slot] = *rested;
    resting_.erase(rested);
    world_.sightings.saw(sighting::kRestedKeyUsed);
  } else {
    constexpr const char* kNames[] = {"register", "counter", "lease"};
    // In an ordered bucket, the keys of one use form one group.
    keys_.push_back({cat(kNames[static_cast<size_t>(kSlots[slot])], "/", keys_.size()), kSlots[slot]});
    in_use_[slot] = keys_.size() - 1;
  }
  keys_[*in_use_[slot]].used_until = now + Duration(kUseMicrosMin + random_.below(kUseMicrosMore));
}

void RegisterLoad::use(size_t key) {
  const Use use = keys_[key].use;
  const uint64_t roll = random_.below(100);
  Kind kind = use == Use::kCounter ? Kind::kIncrement : Kind::kPut;
  if (roll < 35) kind = Kind::kGet;
  if (roll >= (use == Use::kCounter ? 98 : 88)) kind = Kind::kDelete;
  const size_t id = new_call(key, kind);
  Call& call = calls_[id];
  // A lease is only ever written on a condition, a register mostly, and a counter seldom.
  const bool is_conditional = use == Use::kLease || random_.one_in(4) == (use == Use::kCounter);
  if (kind != Kind::kGet && is_conditional) add_condition(call, any_known(keys_[key]));
  if (kind == Kind::kPut && use == Use::kLease) call.put.ttl_ms = 1 + random_.below(kLeaseMsMax);
  submit(id, any_client(), any_timeout());
}

size_t RegisterLoad::new_call(size_t key, Kind kind) {
  const size_t id = calls_.size();
  Call call{.facts = {.id = id, .kind = kind, .invoked = history_.mark()},
            .key = key,
            .put = {.bucket = settings_.bucket, .key = keys_[key].name}};
  if (kind == Kind::kPut) {
    call.facts.value = cat("v", id);
    call.put.change = PutValue{call.facts.value};
  } else if (kind == Kind::kDelete) {
    call.put.change = Delete();
  } else if (kind == Kind::kIncrement) {
    call.put.change = EncodedUpdate{encode_update({ringkv::Operation::increment(1)}, false)};
  }
  calls_.push_back(std::move(call));
  keys_[key].calls.push_back(id);
  return id;
}

RegisterLoad::Known RegisterLoad::any_known(const Key& key) {
  if (random_.one_in(key.use == Use::kLease ? 3 : 8)) return {.context = std::string()};
  const size_t recent = std::min(key.known.size(), kRecentStates);
  return key.known[key.known.size() - 1 - (random_.one_in(4) ? random_.below(recent) : 0)];
}

void RegisterLoad::add_condition(Call& call, const Known& known) {
  call.facts.if_revision = known.revision;
  if (known.context && call.facts.kind != Kind::kIncrement && random_.one_in(2)) {
    call.put.context = known.context;
  } else {
    call.put.if_revision = known.revision;
  }
}

// Writes with an unknown outcome come first, as they do for a real client.
void RegisterLoad::repeat() {
  if (repeatable_.empty()) return;
  const size_t recent = std::min(repeatable_.size(), kRecentCalls);
  auto chosen =
      std::find_if(repeatable_.end() - static_cast<std::ptrdiff_t>(recent), repeatable_.end(),
                   [this](size_t id) { return calls_[id].facts.outcome != RegisterCall::Outcome::kOk; });
  if (chosen == repeatable_.end() || random_.one_in(4))
    chosen = repeatable_.end() - 1 - static_cast<std::ptrdiff_t>(random_.below(recent));
  const size_t id = *chosen;
  repeatable_.erase(chosen);
  submit(id, any_client(), any_timeout());
}

void RegisterLoad::submit(size_t id, SimulatedClient& client, Duration timeout, const Done& done) {
  const Call& call = calls_[id];
  if (world_.trace.has_text()) {
    world_.trace.remark(world_.events.now(), "registers", call.put.key,
                        cat("call ", id, " by ", client.name(), ": ", request_text(call)));
  }
  ClientRequest request{call.put, timeout};
  if (call.facts.kind == Kind::kGet) request.body = ClientGet{.bucket = call.put.bucket, .key = call.put.key};
  client.submit(std::move(request), [this, id, done](const ClientReply& reply) {
    on_reply(id, reply);
    if (done) done(reply.status);
  });
  client.end_turn();
}

// ---- What they are answered

void RegisterLoad::on_reply(size_t id, const ClientReply& reply) {
  Call& call = calls_[id];
  check_status(call, reply.status);
  if (call.facts.outcome == RegisterCall::Outcome::kOk) {
    check_repetition(call, reply);
  } else {
    take_result(call, reply);
  }
  if (world_.trace.has_text()) {
    world_.trace.remark(world_.events.now(), "registers", call.put.key,
                        cat("call ", id, " (", call.facts.value, ", revision ", call.facts.revision,
                            "): ", reply.status.to_string()));
  }
  if (!reply.status.ok() && reply.status.code() != StatusCode::kUnknownOutcome) return;
  const std::optional<OperationName> name = operation_named_in(reply);
  if (!name) return;
  call.put.operation = name->operation;
  call.put.first_tried = name->boot;
  repeatable_.push_back(id);
}

// The answer to a repetition speaks for all tries of the write.
void RegisterLoad::take_result(Call& call, const ClientReply& reply) {
  RegisterCall& facts = call.facts;
  facts.completed = history_.mark();
  facts.outcome = register_outcome(reply.status);
  Known known;
  if (facts.outcome == RegisterCall::Outcome::kConditionFailed) {
    known.revision = reply.status.revision();
  } else if (const auto* result = std::get_if<GetResult>(&reply.body)) {
    known = {result->revision, result->context.bytes()};
    if (result->found()) facts.value = result->values.front();
    if (result->values.size() > 1 || result->unconfirmed) broken(call, "it has siblings, or is unconfirmed");
  } else if (const auto* receipt = std::get_if<PutReceipt>(&reply.body)) {
    known = {receipt->revision, receipt->context.bytes()};
    if (call.put.operation) world_.sightings.saw(sighting::kConsistentOutcomeLearnt);
  } else {
    if (reply.status.ok()) broken(call, "it has succeeded, and has no result");
    return;
  }
  if (facts.kind == Kind::kIncrement && reply.status.ok()) {
    const Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
    if (outcome.ok() && !outcome->results.empty()) facts.value = cat(outcome->results.front().number);
  }
  if (known.context && revision_in(*known.context) != known.revision)
    broken(call, "its context doesn't hold its revision");
  facts.revision = known.revision;
  keys_[call.key].known.push_back(std::move(known));
}

void RegisterLoad::check_repetition(const Call& call, const ClientReply& reply) {
  const auto* receipt = std::get_if<PutReceipt>(&reply.body);
  if (receipt != nullptr && receipt->revision != call.facts.revision)
    broken(call,
           cat("it had revision ", call.facts.revision, ", and its repetition has ", receipt->revision));
  if (receipt == nullptr && reply.status.code() != StatusCode::kUnknownOutcome)
    broken(call, cat("it had succeeded, and its repetition has got ", reply.status.to_string()));
}

// A node that hasn't heard of the bucket may deny it.
void RegisterLoad::check_status(const Call& call, const Status& status) {
  const StatusCode code = status.code();
  if (code == StatusCode::kTooLarge || code == StatusCode::kTooManySiblings ||
      (code == StatusCode::kInvalidArgument && status.reason() != StatusReason::kNoSuchBucket) ||
      (code == StatusCode::kUnknownOutcome && call.facts.kind == Kind::kGet))
    broken(call, status.to_string());
}

void RegisterLoad::broken(const Call& call, const std::string& what) {
  if (!wrong_answer_)
    wrong_answer_ =
        Violation{"honest answers", cat("key ", call.put.key, ", call ", call.facts.id, ": ", what)};
}

// ---- After the faults

void RegisterLoad::use_once_more(std::vector<size_t> keys, std::vector<uint32_t> nodes) {
  unserved_ = std::move(keys);
  last_nodes_ = std::move(nodes);
  use_last_key();
}

// A try can fail, because a silenced connection is known to be dead only once it has been used.
void RegisterLoad::use_last_key() {
  if (unserved_.empty()) return;
  const size_t key = unserved_.back();
  SimulatedClient& client = client_of(last_nodes_[last_tries_++ % last_nodes_.size()]);
  const Done go_on = [this](const Status& status) {
    if (status.ok()) unserved_.pop_back();
    if (!status.ok()) last_failure_ = status;
    world_.events.after(status.ok() ? Duration() : kLastTryPause, [this] { use_last_key(); });
  };
  submit(new_call(key, Kind::kGet), client, kCallTimeout, [this, key, go_on, &client](const Status& status) {
    if (!status.ok()) return go_on(status);
    // A counter is deleted, because a put would give it a value of another type.
    const size_t id = new_call(key, keys_[key].use == Use::kCounter ? Kind::kDelete : Kind::kPut);
    add_condition(calls_[id], keys_[key].known.back());
    world_.events.after(Duration(), [this, id, go_on, &client] { submit(id, client, kCallTimeout, go_on); });
  });
}

std::optional<Violation> RegisterLoad::what_has_not_served() const {
  if (unserved_.empty()) return std::nullopt;
  return Violation{"L6", cat("key ", keys_[unserved_.back()].name,
                             " of the consistent bucket doesn't serve: ", last_failure_.to_string())};
}

}  // namespace ringkv::simulation
