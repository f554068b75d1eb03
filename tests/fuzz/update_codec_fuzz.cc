// libFuzzer: bytes that read as an update, an outcome or entries come back the same when they are encoded.
// Any update that decodes can be applied, and leaves a state that can be read.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/requests/update_codec.h"
#include "storage/typed/apply_update.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

constexpr uint64_t kFuzzedNowMs = 1'700'000'000'000;

// Two owners apply it in turn, so that it also meets what it has written.
void apply_repeatedly(const Update& update, Conflict conflict) {
  Record record;
  for (uint64_t step = 1; step <= 3; ++step) {
    const UpdateMoment moment{.dot = {{{1 + step % 2}, {1}}, step},
                              .time = kFuzzedNowMs * 1000 + step,
                              .now_ms = kFuzzedNowMs,
                              .conflict = conflict};
    const Result<AppliedUpdate> applied = apply_update(update, record, moment);
    if (!applied.ok()) {
      CHECK(applied.status().code() != StatusCode::kCorruption);
      return;
    }
    const Result<UpdateOutcome> outcome = decode_outcome(encode_outcome(applied->outcome));
    CHECK(outcome.ok() && outcome->results == applied->outcome.results);
    CHECK(outcome->results.size() == update.operations.size());
    if (!outcome->written) return;
    record.versions = {{moment.dot, applied->kind, moment.time, applied->expires_at_ms, applied->value}};
    CHECK(joined_value(record, kFuzzedNowMs).ok());
  }
}

void read_as_update(std::string_view bytes) {
  const Result<Update> update = decode_update(bytes);
  if (!update.ok()) return;
  const Result<Update> again = decode_update(encode_update(update->operations, update->keep_going));
  CHECK(again.ok() && again->operations == update->operations && again->keep_going == update->keep_going);
  for (const Conflict conflict : {Conflict::kSiblings, Conflict::kLastWriterWins})
    apply_repeatedly(*update, conflict);
}

void read_as_outcome(std::string_view bytes) {
  const Result<UpdateOutcome> outcome = decode_outcome(bytes);
  if (!outcome.ok()) return;
  const Result<UpdateOutcome> again = decode_outcome(encode_outcome(*outcome));
  CHECK(again.ok() && again->results == outcome->results && again->now_ms == outcome->now_ms);
}

void read_as_entries(std::string_view bytes) {
  const Result<std::vector<ValueEntry>> entries = decode_entries(bytes);
  if (!entries.ok()) return;
  const Result<std::vector<ValueEntry>> again = decode_entries(encode_entries(*entries));
  CHECK(again.ok() && *again == *entries);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  ringkv::read_as_update(bytes);
  ringkv::read_as_outcome(bytes);
  ringkv::read_as_entries(bytes);
  return 0;
}
