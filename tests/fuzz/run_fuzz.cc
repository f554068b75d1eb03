// libFuzzer: bytes that read as a run of imports, or as the records of one, come back the same when they are
// encoded.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/requests/whole_key_codec.h"
#include "replication/protocol/run_records.h"

namespace ringkv {
namespace {

void read_as_run(std::string_view bytes) {
  const Result<std::vector<WholeKey>> keys = decode_run(bytes);
  CHECK(keys_in_run(bytes) <= kRunKeysMax);
  if (!keys.ok()) return;
  CHECK(keys_in_run(bytes) == keys->size());
  std::vector<std::string> encoded;
  for (const WholeKey& whole : *keys) encoded.push_back(encode_run_key(whole));
  const Result<std::vector<WholeKey>> again =
      decode_run(encode_run(std::vector<std::string_view>(encoded.begin(), encoded.end())));
  CHECK(again.ok() && *again == *keys);
}

void read_as_run_records(std::string_view bytes) {
  const std::vector<RunRecord> records = read_run_records(bytes);
  CHECK(records.size() <= kRunKeysMax);
  std::string encoded;
  for (const RunRecord& one : records) append_run_record(one, encoded);
  const std::vector<RunRecord> again = read_run_records(encoded);
  CHECK(again.size() == records.size());
  for (size_t i = 0; i < again.size(); ++i)
    CHECK(again[i].key == records[i].key && again[i].record == records[i].record);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  ringkv::read_as_run(bytes);
  ringkv::read_as_run_records(bytes);
  return 0;
}
