#include "base/requests/atomic_step.h"

#include <algorithm>

#include "base/text.h"

// Numbers without a size are varints, and times are in microseconds:
//
//   attempt   u64 boot, slot, number, began, patience, u64 the operation's client, its sequence
//   step      u8 kind, u8 goes alone, attempt
namespace ringkv {

std::string AtomicAttempt::slot_key() const { return cat(hex(boot.value), ".", slot); }

void write_attempt(const AtomicAttempt& attempt, ByteWriter& out) {
  out.u64(attempt.boot.value);
  out.varint(attempt.slot);
  out.varint(attempt.number);
  out.varint(attempt.began);
  out.varint(static_cast<uint64_t>(attempt.patience.count()));
  out.u64(attempt.operation.client);
  out.varint(attempt.operation.sequence);
}

AtomicAttempt read_attempt(ByteReader& in) {
  constexpr uint64_t kPatienceMicrosMax = 60'000'000;
  return {.boot = {in.u64()},
          .slot = in.varint(),
          .number = in.varint(),
          .began = in.varint(),
          .patience = Duration(std::min(in.varint(), kPatienceMicrosMax)),
          .operation = {in.u64(), in.varint()}};
}

std::string encode_step(const AtomicStep& step) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(static_cast<uint8_t>(step.kind));
  out.u8(step.goes_alone ? 1 : 0);
  write_attempt(step.attempt, out);
  return bytes;
}

std::optional<AtomicStep> decode_step(std::string_view bytes) {
  ByteReader in(bytes);
  AtomicStep step{.kind = static_cast<AtomicStep::Kind>(in.u8()), .goes_alone = in.u8() != 0};
  step.attempt = read_attempt(in);
  return in.finished() && step.kind <= AtomicStep::Kind::kRemove ? std::optional(step) : std::nullopt;
}

}  // namespace ringkv
