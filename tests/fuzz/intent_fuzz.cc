// libFuzzer: any bytes as the intent in a stored record. Its holder can always unlock the key, no other
// attempt can, and the resulting record can be stored.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "replication/atomic/intent.h"
#include "storage/record/record_codec.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

// Stamps the version as a register does, and checks that its record survives the codec.
Version stored(Version version, uint64_t revision) {
  version.dot = {{{1}, {1}}, revision};
  version.time = revision;
  version.revision = revision;
  Record record{.context = {.highest_time = revision}, .versions = {version}};
  record.context.vector.raise(version.dot.actor, revision);
  std::string bytes;
  encode_record(record, {}, 0, bytes);
  const Result<Record> reread = decode_record(bytes);
  CHECK(reread.ok() && *reread == record);
  CHECK(encodes_intent(bytes) == has_intent(version));
  const Status read = joined_value(record, 1000).status();
  CHECK(read.ok() || is_typed(version.kind));
  return version;
}

void settle(std::string_view intent) {
  const Version locked =
      stored({.value = "old", .owner_mark = 1, .value_revision = 1, .intent = std::string(intent)}, 2);
  for (const AtomicStep::Kind kind : {AtomicStep::Kind::kApply, AtomicStep::Kind::kRemove}) {
    AtomicStep step{.kind = kind, .attempt = intent_holder(locked)};
    const std::optional<Version> settled = settled_version(locked, step);
    CHECK(settled && !has_intent(*settled));
    const Version next = stored(*settled, 3);
    CHECK(kind == AtomicStep::Kind::kApply || (next.value == "old" && visible_revision(next) == 1));
    ++step.attempt.number;
    CHECK(!settled_version(locked, step));
  }
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size > 0) ringkv::settle({reinterpret_cast<const char*>(data), size});
  return 0;
}
