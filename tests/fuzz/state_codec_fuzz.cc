// libFuzzer: bytes that read as the state of a counter, hash or set come back the same when they are encoded.
// Two such states can be shown and changed, and their join is a state that can be read.
//
// The first byte chooses the type, and the second is the length of the first state.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "storage/typed/state_codec.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

void check_comes_back(const TypedState& state) {
  const Result<TypedState> again = decode_state(state.type, encode_state(state));
  CHECK(again.ok() && *again == state);
}

// The first entry goes, and the name gets an add of a new actor.
void check_takes_changes(TypedState state, std::string_view name) {
  if (!state.entries.empty()) state.entries.replace(std::string(state.entries.name_at(0)), {});
  const Dot dot{{{3}, {3}}, 1};
  state.seen.raise(dot.actor, dot.counter);
  state.entries.replace(name, {{dot}});
  check_comes_back(state);
}

void read_as_siblings(ValueType type, std::string_view first, std::string_view second) {
  Record record;
  for (const std::string_view bytes : {first, second}) {
    const Result<TypedState> state = decode_state(type, std::string(bytes));
    if (!state.ok()) continue;
    check_comes_back(*state);
    if (type != ValueType::kString) check_takes_changes(*state, second.substr(0, 2));
    const uint64_t number = record.versions.size() + 1;
    record.versions.push_back({{{{number}, {number}}, 1}, typed_kind(type), number, 0, std::string(bytes)});
    CHECK(view_of(record.versions.back()).value == shown_value(value_of(*state)));
  }
  const Result<std::optional<TypedState>> joined = joined_state(record, 1);
  CHECK(joined.ok() && joined->has_value() == !record.versions.empty());
  if (joined->has_value()) check_comes_back(**joined);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 2) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 2, size - 2);
  const size_t cut = std::min<size_t>(data[1], bytes.size());
  ringkv::read_as_siblings(static_cast<ringkv::ValueType>(data[0] % 3), bytes.substr(0, cut),
                           bytes.substr(cut));
  return 0;
}
