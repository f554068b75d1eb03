// libFuzzer: any bytes as the value of an indexed key, as a stored record, and as the definitions of indexes.
// A value either gets an entry that leads back to its key, or there is a reason why it is skipped.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "replication/index/build_state.h"
#include "replication/index/entries.h"

namespace ringkv {
namespace {

void check_entries_of(const BucketDescription& bucket, const ValueFields& value) {
  for (const IndexDescription& index : bucket.indexes) {
    const std::optional<std::string> entry = entry_of(index, value, 7, "key");
    CHECK(entry.has_value() == value.why_skipped(index).empty());
    if (!entry) continue;
    const std::optional<EntryTarget> target = target_of_entry(index, *entry);
    CHECK(target && target->token == 7 && target->key == "key");
  }
}

void derive(std::string_view bytes) {
  static const BucketDescription kBucket{
      .conflict = BucketConflict::kConsistent,
      .indexes = {{"text", {{"a", false}}, 1}, {"both", {{"n", true}, {"a", false}}, 2}}};
  const std::string text(bytes);
  check_entries_of(kBucket, ValueFields::of_json(kBucket.indexes, bytes));
  check_entries_of(kBucket, ValueFields::of_json(kBucket.indexes, R"({"n":1,"a":)" + text + "}"));
  check_entries_of(
      kBucket, ValueFields::of_typed(kBucket.indexes, ValueType::kHash, {{"a", text}, {"n", text}}, true));
  for (const ValueFields& value : values_in_record(kBucket, bytes)) check_entries_of(kBucket, value);

  ByteReader in(bytes);
  for (const IndexDescription& index : read_indexes(in))
    CHECK(parse_index(index.name, index.field_texts()).ok());
  const CheckState state = decode_check_state(bytes).value_or(CheckState());
  CHECK(decode_check_state(encode_check_state(state)) == state);
  const BuildState build = decode_build_state(bytes).value_or(StoredBuildState()).state;
  CHECK(decode_build_state(encode_build_state(build, 1)).value_or(StoredBuildState()).state == build);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  ringkv::derive({reinterpret_cast<const char*>(data), size});
  return 0;
}
