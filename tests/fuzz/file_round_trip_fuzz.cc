// libFuzzer: any keys and values are written in each format that can hold them, and are read back the same.
#include <fuzzer/FuzzedDataProvider.h>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include "tools/formats/key_writer.h"
#include "tools/formats/open_rows.h"

namespace ringkv::tools {
namespace {

struct StringSink final : Sink {
  std::string bytes;

  Status write(std::string_view more) override {
    bytes += more;
    return {};
  }
  Status finish() override { return {}; }
};

void check_round_trip(FuzzedDataProvider& input) {
  const auto format =
      static_cast<FileFormat>(input.ConsumeIntegralInRange(0, static_cast<int>(FileFormat::kTsv)));
  StringSink file;
  KeyWriter writer(file, {.format = format, .plain = input.ConsumeBool(), .raw_cells = true});
  std::vector<WholeKey> written;
  while (input.remaining_bytes() > 0) {
    const WholeKey whole{input.ConsumeRandomLengthString(), {{input.ConsumeRandomLengthString()}}};
    if (!whole.key.empty() && writer.add(whole).ok()) written.push_back(whole);
  }
  if (!writer.finish().ok()) std::abort();

  Result<OpenedRows> opened = open_rows(std::make_unique<MemorySource>(file.bytes), "", {.format = format});
  std::vector<WholeKey> read;
  while (const std::optional<FileRow> row = *opened->reader->next()) {
    if (!row->fault.ok()) std::abort();
    if (row->entry) read.push_back(whole_key_of(*row->entry, 0));
  }
  if (read != written) std::abort();
}

}  // namespace
}  // namespace ringkv::tools

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  FuzzedDataProvider input(data, size);
  ringkv::tools::check_round_trip(input);
  return 0;
}
