// libFuzzer: any bytes as an atomic write in JSON or in the client protocol, as its results, or as one of its
// steps. Whatever is accepted must keep its meaning when it is encoded again.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/atomic_step.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

void read_as_json(std::string_view text) {
  const Result<std::vector<AtomicEntry>> entries = atomic_entries_from_json(text);
  if (!entries.ok()) return;
  const Result<ClientPut> put = atomic_put(*entries, "shop");
  if (!put.ok()) return;
  const std::vector<EncodedEntry> sent = atomic_entries(*put);
  CHECK(sent.size() == entries->size());
  for (size_t i = 0; i < sent.size(); ++i) {
    const AtomicEntry& given = entries->at(i);
    CHECK(sent[i].kind == given.kind && sent[i].key == given.key);
    CHECK(sent[i].if_revision == given.options.if_revision);
    CHECK(given.kind == AtomicEntry::Kind::kUpdate || sent[i].payload == given.value);
  }
}

void read_as_entries(std::string_view bytes) {
  const ClientPut put{.change = EncodedAtomic{std::string(bytes)}};
  const std::vector<EncodedEntry> entries = atomic_entries(put);
  if (!check_entries(entries).ok()) return;
  CHECK(!entries.empty() && entries.size() <= kAtomicEntriesMax);
  for (const EncodedEntry& entry : entries) CHECK(entry.kind <= AtomicEntry::Kind::kCheck);
}

void read_as_outcomes(std::string_view bytes) {
  const Result<std::vector<EntryOutcome>> outcomes = decode_entry_outcomes(bytes);
  if (!outcomes.ok()) return;
  const std::string encoded = encode_entry_outcomes(*outcomes);
  const Result<std::vector<EntryOutcome>> again = decode_entry_outcomes(encoded);
  CHECK(again.ok() && encode_entry_outcomes(*again) == encoded);
}

void read_as_step(std::string_view bytes) {
  const std::optional<AtomicStep> step = decode_step(bytes);
  if (!step) return;
  const std::optional<AtomicStep> again = decode_step(encode_step(*step));
  CHECK(again && again->kind == step->kind && again->attempt.is(step->attempt));
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  ringkv::read_as_json(bytes);
  ringkv::read_as_entries(bytes);
  ringkv::read_as_outcomes(bytes);
  ringkv::read_as_step(bytes);
  return 0;
}
