// libFuzzer: any bytes as the cursor of a group's watch, as they are and with a correct checksum. From every
// accepted cursor, a client must reach the group's present state.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/text.h"
#include "replication/watch/group/group_state.h"

namespace ringkv {
namespace {

GroupState group_with_history() {
  GroupState group(1);
  for (uint64_t change = 1; change <= 40; ++change) {
    WatchResult result{.after = std::to_string(change)};
    if (change % 5 != 0) result.state.values = {"value"};
    group.set(cat("room/", change % 12), std::move(result));
  }
  return group;
}

GroupCursor next_cursor(const GroupState& group, const GroupCursor& cursor) {
  const Result<GroupCursor> next =
      decode_group_cursor(std::get<ScanPage>(group.answer(cursor).reply.body).after);
  CHECK(next.ok());
  return *next;
}

void follow(std::string_view text) {
  static const GroupState kGroup = group_with_history();
  static const GroupCursor kPresent = next_cursor(kGroup, {});
  const Result<GroupCursor> cursor = decode_group_cursor(text);
  if (!cursor.ok()) {
    CHECK(cursor.status().code() == StatusCode::kInvalidArgument);
    return;
  }
  // The first answer may begin in the middle of the slices.
  const GroupCursor last = next_cursor(kGroup, next_cursor(kGroup, *cursor));
  CHECK(last.hashes == kPresent.hashes && !kGroup.answer(last).has_news);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string bytes(reinterpret_cast<const char*>(data), size);
  ringkv::follow(bytes);
  ringkv::ByteWriter(bytes).u32(ringkv::crc32c(bytes));
  ringkv::follow(ringkv::base64(bytes));
  return 0;
}
