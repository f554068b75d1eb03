#include "tools/simulation/workload/race_calls.h"

#include "base/text.h"
#include "ports/redis/scripts/lua_script.h"

namespace ringkv::simulation {

// A last-writer-wins bucket has no counters, hashes or sets.
RaceCalls::RaceCalls(Random& random, bool last_writer_wins)
    : random_(random),
      use_(random.one_in(4) ? Use::kPlain : static_cast<Use>(random.below(last_writer_wins ? 2 : 5))) {}

// It is a number, so that it can be incremented.
std::string RaceCalls::new_value() { return cat(++last_number_, "000"); }

KeyCall RaceCalls::get() {
  return {.port = random_.one_in(4) ? KeyCall::Port::kRedis : KeyCall::Port::kLibrary};
}

KeyCall RaceCalls::put_or_delete() {
  const uint64_t roll = random_.below(10);
  if (roll < 3) return {.kind = KeyCall::Kind::kDelete};
  if (roll == 3) return {.kind = KeyCall::Kind::kImport, .value = new_value()};
  return {.kind = KeyCall::Kind::kPut,
          .value = new_value(),
          .expiry_days = random_.one_in(4) ? new_expiry_days() : 0,
          .reads_first = random_.one_in(2)};
}

KeyCall RaceCalls::update() {
  if (has_lua() && random_.one_in(16))
    return {.kind = KeyCall::Kind::kSet,
            .port = KeyCall::Port::kScript,
            .value = new_value(),
            .returns_old = true};
  KeyCall call = library_update();
  if (call.kind != KeyCall::Kind::kRead && random_.one_in(3)) call.port = KeyCall::Port::kRedis;
  return call;
}

KeyCall RaceCalls::library_update() {
  if (use_ != Use::kPlain && random_.one_in(2)) return typed_update();
  const uint64_t roll = random_.below(10);
  if (roll < 3) return expire();
  if (roll == 3) return {.kind = KeyCall::Kind::kExpire};
  if (roll == 4) return {.kind = KeyCall::Kind::kRemove};
  if (roll == 5) return {.kind = KeyCall::Kind::kRead};
  return set();
}

KeyCall RaceCalls::set() {
  return {.kind = KeyCall::Kind::kSet,
          .value = new_value(),
          .expiry_days = random_.one_in(4) ? new_expiry_days() : 0,
          .condition = static_cast<KeyCall::Condition>(random_.below(3)),
          .returns_old = random_.one_in(4)};
}

KeyCall RaceCalls::typed_update() {
  const std::string name = cat("e", random_.below(3));
  if (use_ == Use::kHash) return {.kind = KeyCall::Kind::kSetField, .value = new_value(), .field = name};
  if (use_ == Use::kSet)
    return {.kind = random_.one_in(3) ? KeyCall::Kind::kRemoveMember : KeyCall::Kind::kAddMember,
            .value = name};
  if (use_ == Use::kCounter && !random_.one_in(8))
    return {.kind = KeyCall::Kind::kIncrement, .value = cat(++last_number_)};
  return {.kind = KeyCall::Kind::kAppend, .value = cat("a", ++last_number_)};
}

}  // namespace ringkv::simulation
