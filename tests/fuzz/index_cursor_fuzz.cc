// libFuzzer: any bytes as the cursor or a bound of the scan of an index. No accepted scan may leave the
// entries that its values for `equal` name.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "replication/index/entries.h"
#include "replication/index/index_question.h"

namespace ringkv {
namespace {

void ask(ClientScan scan) {
  static const RingDescription kRing{.buckets = {{.indexes = {{"i", {{"a", false}, {"n", true}}, 1}}}}};
  scan.index = {"i", {"x"}};
  const ScanBounds widest = index_question({.index = scan.index}, kRing)->bounds;
  for (const bool reverse : {false, true}) {
    scan.reverse = reverse;
    const Result<IndexQuestion> question = index_question(scan, kRing);
    const StatusCode code = question.status().code();
    CHECK(question.ok() || code == StatusCode::kInvalidArgument || code == StatusCode::kTooLarge);
    if (question.ok())
      CHECK(widest.contains(question->bounds.lower) && !question->bounds.upper.empty() &&
            question->bounds.upper <= widest.upper);
  }
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  ringkv::ask({.after = bytes});
  ringkv::ask({.after = ringkv::index_cursor(ringkv::entry_prefix(1) + bytes)});
  ringkv::ask({.from = bytes.substr(0, size / 2), .until = bytes.substr(size / 2)});
  return 0;
}
