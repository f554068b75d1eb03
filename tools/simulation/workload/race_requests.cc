#include "tools/simulation/workload/race_requests.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/requests/update_codec.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "storage/typed/typed_view.h"

namespace ringkv::simulation {
namespace {

using CallKind = KeyCall::Kind;

constexpr uint64_t kMsOfDay = uint64_t{24} * 3600 * 1000;
constexpr const char* kSwapScript =
    "local old = redis.call('get', KEYS[1]) redis.call('set', KEYS[1], ARGV[1]) return old";

// A run is much shorter than half a day.
uint64_t days_until(uint64_t expires_at_ms, uint64_t now_ms) {
  return expires_at_ms == 0 ? 0 : (expires_at_ms + kMsOfDay / 2 - now_ms) / kMsOfDay;
}

ringkv::Operation update_operation(const KeyCall& call) {
  using Change = ringkv::Operation;
  const std::chrono::milliseconds ttl(call.expiry_days * kMsOfDay);
  switch (call.kind) {
    case CallKind::kSet: {
      Change set = Change::set(call.value);
      if (call.expiry_days != 0) set.expiry = {Expiry::Kind::kAfter, ttl.count()};
      set.if_absent = call.condition == KeyCall::Condition::kIfAbsent;
      set.if_present = call.condition == KeyCall::Condition::kIfPresent;
      set.get = call.returns_old;
      return set;
    }
    case CallKind::kRemove:
      return Change::remove();
    case CallKind::kAppend:
      return Change::append(call.value);
    case CallKind::kIncrement:
      return Change::increment(std::stoll(call.value));
    case CallKind::kExpire:
      return call.expiry_days == 0 ? Change::persist() : Change::expire(ttl);
    case CallKind::kAddMember:
      return Change::set_add(call.value);
    case CallKind::kRemoveMember:
      return Change::set_remove(call.value);
    case CallKind::kSetField:
      return Change::hash_set(call.field, call.value);
    default:
      CHECK(call.kind == CallKind::kRead);
      return Change::read();
  }
}

SimulatedRedisClient::Command redis_set(const KeyCall& call, const std::string& key) {
  if (call.port == KeyCall::Port::kScript) return {"EVAL", kSwapScript, "1", key, call.value};
  SimulatedRedisClient::Command command = {"SET", key, call.value};
  if (call.condition != KeyCall::Condition::kNone)
    command.emplace_back(call.condition == KeyCall::Condition::kIfAbsent ? "NX" : "XX");
  if (call.returns_old) command.emplace_back("GET");
  if (call.expiry_days != 0) command.insert(command.end(), {"PX", cat(call.expiry_days * kMsOfDay)});
  return command;
}

Result<KeyCall::Answer> library_refusal(const Status& status) {
  using Answer = KeyCall::Answer;
  if (status.code() == StatusCode::kTooManySiblings) return Answer{KeyCall::Refusal::kTooManySiblings};
  if (status.code() == StatusCode::kConditionFailed) return Answer{KeyCall::Refusal::kStaleContext};
  if (status.reason() == StatusReason::kWrongType) return Answer{KeyCall::Refusal::kWrongType};
  if (status.message().contains(message_of(OperationFault::kNotAnInteger)))
    return Answer{KeyCall::Refusal::kNotAnInteger};
  return status;
}

Result<KeyCall::Answer> redis_refusal(const std::string& error) {
  using Answer = KeyCall::Answer;
  if (error.contains("WRONGTYPE")) return Answer{KeyCall::Refusal::kWrongType};
  if (error.contains("not an integer")) return Answer{KeyCall::Refusal::kNotAnInteger};
  return unavailable(cat("the Redis port has answered: ", error));
}

}  // namespace

ClientRequest::Body library_request(const KeyCall& call, const RacedKey& key, const Context& context) {
  if (call.kind == CallKind::kGet) return ClientGet{.bucket = key.bucket, .key = key.name};
  ClientPut put{.bucket = key.bucket, .key = key.name, .read_first = call.reads_first};
  if (call.context) put.context = context.bytes();
  if (call.is_update()) {
    put.change = EncodedUpdate{encode_update({update_operation(call)}, false)};
  } else if (call.kind == CallKind::kImport) {
    put.change = EncodedImport{encode_import({.key = key.name, .siblings = {{.value = call.value}}})};
    put.primary = true;
    put.read_first = true;
  } else if (call.kind == CallKind::kDelete) {
    put.change = Delete();
  } else {
    put.change = PutValue{call.value};
    if (call.expiry_days != 0) put.ttl_ms = call.expiry_days * kMsOfDay;
  }
  return put;
}

SimulatedRedisClient::Command redis_command(const KeyCall& call, const RacedKey& key) {
  switch (call.kind) {
    case CallKind::kSet:
      return redis_set(call, key.name);
    case CallKind::kRemove:
      return {"DEL", key.name};
    case CallKind::kAppend:
      return {"APPEND", key.name, call.value};
    case CallKind::kIncrement:
      return {"INCRBY", key.name, call.value};
    case CallKind::kExpire:
      if (call.expiry_days == 0) return {"PERSIST", key.name};
      return {"PEXPIRE", key.name, cat(call.expiry_days * kMsOfDay)};
    case CallKind::kAddMember:
      return {"SADD", key.name, call.value};
    case CallKind::kRemoveMember:
      return {"SREM", key.name, call.value};
    case CallKind::kSetField:
      return {"HSET", key.name, call.field, call.value};
    default:
      CHECK(call.kind == CallKind::kGet);
      return {"GET", key.name};
  }
}

Result<KeyCall::Answer> library_answer(const KeyCall& call, const ClientReply& reply, uint64_t now_ms) {
  if (!reply.status.ok()) return library_refusal(reply.status);
  KeyCall::Answer answer;
  if (const auto* got = std::get_if<GetResult>(&reply.body)) {
    std::vector<std::string> values = got->values;
    std::sort(values.begin(), values.end());
    answer.values = std::move(values);
    answer.expiry_days = days_until(got->expires_at_ms, now_ms);
  }
  if (!call.is_update()) return answer;
  const Result<UpdateOutcome> outcome = decode_outcome(reply.outcome);
  if (!outcome.ok() || outcome->results.size() != 1) return corruption("the update has no result");
  const OperationResult& result = outcome->results.front();
  if (call.kind != CallKind::kRead) answer.number = result.number;
  if (call.kind == CallKind::kRead || call.returns_old) {
    answer.values = result.value ? std::vector{shown_value(*result.value)} : std::vector<std::string>();
    answer.expiry_days = result.value ? days_until(result.value->expires_at_ms, now_ms) : 0;
  }
  return answer;
}

Result<KeyCall::Answer> redis_answer(const KeyCall& call, const SimulatedRedisClient::Reply& reply) {
  const std::string text = reply.text.value_or("");
  if (reply.type == '-') return redis_refusal(text);
  if (reply.type == ':') return KeyCall::Answer{.number = std::stoll(text)};
  if (call.kind == CallKind::kGet || call.returns_old)
    return KeyCall::Answer{.values = reply.text ? std::vector{text} : std::vector<std::string>()};
  return KeyCall::Answer{.number = reply.text ? 1 : 0};
}

}  // namespace ringkv::simulation
