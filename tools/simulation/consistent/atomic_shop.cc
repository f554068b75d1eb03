#include "tools/simulation/consistent/atomic_shop.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/requests/atomic_codec.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "client/api/keys/atomic_reply.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {
namespace {

constexpr size_t kAccounts = 3;
constexpr size_t kFirstOfOutbox = AtomicShop::kExpiringItem + 1;
constexpr size_t kOutboxKeys = 6;
// Amounts are drawn from a wide range, so a balance shows which transfers it includes.
constexpr int64_t kBalanceBound = 1'000'000;
constexpr uint64_t kItemTtlMsMax = 2000;
constexpr uint64_t kShopWatchMs = 1000;

std::optional<int64_t> number_among(const std::vector<std::string>& values) {
  if (values.empty()) return std::nullopt;
  return std::strtoll(values.front().c_str(), nullptr, 10);
}

KeyAccess::Seen seen_in(const GetResult& result) {
  return {result.revision, number_among(result.values), result.found()};
}

KeyAccess::Seen seen_in(uint64_t revision, const std::vector<OperationResult>& results) {
  if (results.empty()) return {revision};
  return {revision, results.front().number};
}

std::optional<std::string> take_receipt(const ClientPut& put, const ClientReply& reply, AtomicCall& facts) {
  if (!put.is_atomic()) {
    const Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
    facts.accesses.front().seen = seen_in(std::get<PutReceipt>(reply.body).revision,
                                          outcome.ok() ? outcome->results : std::vector<OperationResult>());
    return std::nullopt;
  }
  const Result<AtomicResult> result = atomic_result_from(reply, atomic_entries(put).size());
  if (!result.ok()) return result.status().to_string();
  if (result->results.empty() && !facts.writes()) return "it only reads, and has no results";
  for (size_t i = 0; i < std::min(result->results.size(), facts.accesses.size()); ++i) {
    const EntryResult& entry = result->results[i];
    facts.accesses[i].seen =
        entry.kind == AtomicEntry::Kind::kGet ? seen_in(entry.state) : seen_in(entry.revision, entry.results);
  }
  return std::nullopt;
}

std::optional<std::string> check_repeated(const AtomicShop::Call& call, const ClientReply& reply) {
  if (reply.status.code() == StatusCode::kUnknownOutcome) return std::nullopt;
  if (!reply.status.ok())
    return cat("it had succeeded, and its repetition has got ", reply.status.to_string());
  AtomicCall again = call.facts;
  if (auto wrong = take_receipt(std::get<ClientPut>(call.request.body), reply, again)) return wrong;
  for (size_t i = 0; i < again.accesses.size(); ++i) {
    const std::optional<uint64_t>& first = call.facts.accesses[i].seen.revision;
    if (first && first != again.accesses[i].seen.revision) return "its repetition has other revisions";
  }
  return std::nullopt;
}

}  // namespace

AtomicShop::AtomicShop(std::string name, History& history, uint64_t seed)
    : name_(std::move(name)), history_(history), random_(seed) {
  for (size_t key = 0; key < kFirstOfOutbox; ++key)
    keys_.push_back({std::string(kShopBucket), cat(name_, key < kAccounts ? "/account" : "/item", key)});
  for (size_t key = 0; key < kOutboxKeys; ++key)
    keys_.push_back({std::string(kOutboxBucket), cat(name_, "/out", key)});
}

size_t AtomicShop::open_writes() const {
  return std::count_if(calls_.begin(), calls_.end(), [](const Call& call) {
    return call.facts.outcome == RegisterCall::Outcome::kUnknown && call.facts.writes();
  });
}

std::string AtomicShop::text_of_call(size_t id) const {
  constexpr const char* kVerbs[] = {" read ", " put ", " delete ", " add "};
  const ClientRequest& request = calls_[id].request;
  const auto* put = std::get_if<ClientPut>(&request.body);
  std::string text = cat("call ", id, put != nullptr && put->is_atomic() ? " atomic" : "",
                         std::holds_alternative<ClientScan>(request.body) ? " scan" : "",
                         std::holds_alternative<ClientWatch>(request.body) ? " watch:" : ":");
  for (const KeyAccess& access : calls_[id].facts.accesses) {
    text += cat(kVerbs[static_cast<size_t>(access.kind)], keys_[access.key].name);
    if (access.operand != 0) text += cat(" ", access.operand);
    if (access.if_revision) text += cat(" if ", *access.if_revision);
    if (access.seen.exists) text += *access.seen.exists ? " found" : " absent";
    if (access.seen.value) text += cat(" = ", *access.seen.value);
    if (access.seen.revision) text += cat(" @", *access.seen.revision);
    text += ";";
  }
  return text;
}

// ---- Requests

size_t AtomicShop::any_call() {
  const uint64_t roll = random_.below(100);
  if (roll < 45) {
    Accesses accesses = roll < 25 ? any_transfer() : any_mixture(/*writes=*/true);
    if (random_.one_in(2)) add_outbox_write(accesses);
    return add_atomic(std::move(accesses));
  }
  if (roll < 55) return add_atomic({{.key = 0}, {.key = 1}, {.key = 2}});
  if (roll < 63) return add_atomic(any_mixture(/*writes=*/false));
  if (roll < 73) return add_single(any_write_of(random_.below(kFirstOfOutbox)));
  if (roll < 86) return read_one(random_.below(kFirstOfOutbox));
  return roll < 95 ? add_scan() : add_watch();
}

size_t AtomicShop::read_all() {
  Accesses accesses;
  for (size_t key = 0; key < kFirstOfOutbox + std::min(outbox_used_, kOutboxKeys); ++key)
    accesses.push_back({.key = key});
  return add_atomic(std::move(accesses));
}

KeyAccess AtomicShop::any_write_of(size_t key) {
  KeyAccess access{KeyAccess::Kind::kPut, key, static_cast<int64_t>(calls_.size()) + 1};
  if (key < kAccounts) {
    const auto amount = static_cast<int64_t>(1 + random_.below(kBalanceBound / 2));
    access = {KeyAccess::Kind::kAdd, key, random_.one_in(2) ? amount : -amount, {}, kBalanceBound};
  } else if (random_.one_in(3)) {
    access = {KeyAccess::Kind::kDelete, key};
  }
  if (random_.one_in(key < kAccounts ? 10 : 3)) access.if_revision = keys_[key].revision;
  return access;
}

KeyAccess AtomicShop::any_read_of(size_t key) {
  KeyAccess access{.key = key};
  if (random_.one_in(3)) access.if_revision = keys_[key].revision;
  return access;
}

AtomicShop::Accesses AtomicShop::any_transfer() {
  const KeyAccess from = any_write_of(random_.below(kAccounts));
  KeyAccess to = any_write_of((from.key + 1 + random_.below(kAccounts - 1)) % kAccounts);
  to.operand = -from.operand;
  return {from, to};
}

AtomicShop::Accesses AtomicShop::any_mixture(bool writes) {
  Accesses accesses;
  for (uint64_t draws = 2 + random_.below(3); draws > 0; --draws) {
    const size_t first = random_.one_in(2) ? 0 : kAccounts;
    const size_t key = first + random_.below(kFirstOfOutbox - first);
    if (std::any_of(accesses.begin(), accesses.end(), [key](const KeyAccess& one) { return one.key == key; }))
      continue;
    accesses.push_back(writes && (accesses.empty() || random_.one_in(2)) ? any_write_of(key)
                                                                         : any_read_of(key));
  }
  return accesses;
}

// Only atomic writes change the outbox, because a range may show a single write that is never chosen.
void AtomicShop::add_outbox_write(Accesses& accesses) {
  accesses.push_back(any_write_of(kFirstOfOutbox + outbox_used_++ % kOutboxKeys));
}

AtomicEntry AtomicShop::entry_of(const KeyAccess& access, Call& call) {
  const std::string& key = keys_[access.key].name;
  EntryOptions options{keys_[access.key].bucket, access.if_revision};
  if (access.kind == KeyAccess::Kind::kRead)
    return access.if_revision ? AtomicEntry::check(key, options) : AtomicEntry::get(key, options);
  if (access.kind == KeyAccess::Kind::kDelete) return AtomicEntry::remove(key, options);
  if (access.kind == KeyAccess::Kind::kAdd) {
    return AtomicEntry::update(
        key,
        {ringkv::Operation::increment(access.operand), ringkv::Operation::at_least(-access.bound),
         ringkv::Operation::at_most(access.bound)},
        options);
  }
  if (access.key == kExpiringItem) {
    call.ttl_ms = 1 + random_.below(kItemTtlMsMax);
    options.ttl = std::chrono::milliseconds(call.ttl_ms);
  }
  return AtomicEntry::put(key, cat(access.operand), options);
}

AtomicShop::Call& AtomicShop::add_call(Accesses accesses) {
  return calls_.emplace_back(Call{{calls_.size(), std::move(accesses), history_.mark()}});
}

size_t AtomicShop::add_atomic(Accesses accesses) {
  Call& call = add_call(std::move(accesses));
  std::vector<AtomicEntry> entries;
  for (const KeyAccess& access : call.facts.accesses) entries.push_back(entry_of(access, call));
  if (call.facts.writes() && random_.one_in(5))
    entries.push_back(AtomicEntry::put(name_ + "/note", cat(call.facts.id), {std::string(kScratchBucket)}));
  const Result<ClientPut> put = atomic_put(entries, {});
  CHECK(put.ok());
  call.request.body = *put;
  return call.facts.id;
}

size_t AtomicShop::add_single(const KeyAccess& access) {
  Call& call = add_call({access});
  const AtomicEntry entry = entry_of(access, call);
  if (access.kind == KeyAccess::Kind::kRead) {
    call.request.body = ClientGet{.bucket = entry.options.bucket, .key = entry.key};
    return call.facts.id;
  }
  ClientPut put{.bucket = entry.options.bucket,
                .key = entry.key,
                .change = Delete(),
                .if_revision = access.if_revision};
  if (access.kind == KeyAccess::Kind::kPut) put.change = PutValue{entry.value};
  if (access.kind == KeyAccess::Kind::kAdd)
    put.change = EncodedUpdate{encode_update(entry.operations, false)};
  if (call.ttl_ms != 0) put.ttl_ms = call.ttl_ms;
  call.request.body = std::move(put);
  return call.facts.id;
}

size_t AtomicShop::add_watch() {
  const size_t watched = random_.one_in(2) ? 0 : kFirstOfOutbox;
  const Key& key = keys_[watched];
  Call& call = add_call({{.key = watched}});
  call.request.body = ClientWatch{key.bucket, key.name, key.watched ? key.watched->after : "", kShopWatchMs};
  if (key.watched) call.watched_revision = key.watched->state.revision;
  return call.facts.id;
}

size_t AtomicShop::add_scan() {
  Call& call = add_call({});
  call.request.body = ClientScan{.bucket = std::string(kOutboxBucket),
                                 .prefix = name_ + kGroupSeparator,
                                 .limit = random_.one_in(3) ? 2U : 0U,
                                 .values = !random_.one_in(4),
                                 .reverse = random_.one_in(2)};
  return call.facts.id;
}

// ---- Replies

// The answer to a repetition speaks for all tries of the write.
std::optional<std::string> AtomicShop::take_reply(size_t id, const ClientReply& reply) {
  Call& call = calls_[id];
  if (call.facts.outcome == RegisterCall::Outcome::kOk) return check_repeated(call, reply);
  call.facts.completed = history_.mark();
  call.facts.outcome = register_outcome(reply.status);
  if (auto wrong = take_result(call, reply)) return wrong;
  for (const KeyAccess& access : call.facts.accesses) {
    if (access.seen.revision) keys_[access.key].revision = *access.seen.revision;
  }
  auto* put = std::get_if<ClientPut>(&call.request.body);
  if (const std::optional<OperationName> name = operation_named_in(reply); name && put != nullptr) {
    put->operation = name->operation;
    put->first_tried = name->boot;
  }
  return std::nullopt;
}

std::optional<std::string> AtomicShop::take_result(Call& call, const ClientReply& reply) {
  AtomicCall& facts = call.facts;
  const auto* put = std::get_if<ClientPut>(&call.request.body);
  const Status& status = reply.status;
  if (facts.outcome == RegisterCall::Outcome::kConditionFailed && put != nullptr) {
    facts.refused = put->is_atomic() ? status.index().value_or(facts.accesses.size()) : 0;
    if (facts.refused >= facts.accesses.size()) return cat("it names a wrong entry: ", status.to_string());
    facts.accesses[facts.refused].seen = {status.revision()};
  } else if (!status.ok()) {
    if (status.code() == StatusCode::kTooLarge || facts.has_answer() ||
        (status.code() == StatusCode::kInvalidArgument && status.reason() != StatusReason::kNoSuchBucket))
      return status.to_string();
  } else if (put != nullptr) {
    return take_receipt(*put, reply, facts);
  } else if (const auto* page = std::get_if<ScanPage>(&reply.body)) {
    return take_page(call, *page);
  } else if (const auto* watch = std::get_if<WatchResult>(&reply.body)) {
    facts.accesses.front().seen = seen_in(watch->state);
    keys_[facts.accesses.front().key].watched = *watch;
    if (!std::get<ClientWatch>(call.request.body).after.empty() &&
        watch->changed != (watch->state.revision != call.watched_revision))
      return "`changed` doesn't agree with the revisions";
  } else {
    facts.accesses.front().seen = seen_in(std::get<GetResult>(reply.body));
  }
  return std::nullopt;
}

// A page is a read of every key that it passes.
std::optional<std::string> AtomicShop::take_page(Call& call, const ScanPage& page) const {
  const auto& scan = std::get<ClientScan>(call.request.body);
  auto entry = page.entries.begin();
  for (size_t i = 0; i < kOutboxKeys && (entry != page.entries.end() || page.after.empty()); ++i) {
    const size_t key = kFirstOfOutbox + (scan.reverse ? kOutboxKeys - 1 - i : i);
    const bool is_shown = entry != page.entries.end() && entry->key == keys_[key].name;
    call.facts.accesses.push_back({.key = key, .seen = {.exists = is_shown}});
    if (!is_shown) continue;
    if (scan.values && entry->values.size() != 1) return cat("key ", entry->key, " doesn't have one value");
    call.facts.accesses.back().seen.value = number_among(entry->values);
    ++entry;
  }
  if (entry != page.entries.end()) return cat("key ", entry->key, " is out of place");
  return std::nullopt;
}

}  // namespace ringkv::simulation
