#include "client/api/keys/group_reply.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "client/api/calls/reply_result.h"

namespace ringkv {

Result<GroupChanges> group_changes_from(ClientReply reply) {
  const std::string outcome = std::move(reply.outcome);
  Result<ScanPage> page = result_from<ScanPage>(std::move(reply));
  if (!page.ok()) return page.status();
  ByteReader in(outcome);
  GroupChanges answer{.after = std::move(page->after), .more = in.u8() != 0};
  const uint64_t replaced = in.u64();
  for (uint32_t slice = 0; slice < kGroupSlices; ++slice) {
    if ((replaced >> slice & 1) != 0) answer.replaced.push_back(slice);
  }
  for (ScanEntry& entry : page->entries) answer.changes.push_back({std::move(entry), in.u8() % kGroupSlices});
  if (!in.finished()) return corruption("the node's answer to the watch of a group is malformed");
  std::sort(answer.changes.begin(), answer.changes.end(),
            [](const GroupChange& a, const GroupChange& b) { return a.entry.key < b.entry.key; });
  return answer;
}

}  // namespace ringkv
