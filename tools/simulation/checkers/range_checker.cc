#include "tools/simulation/checkers/range_checker.h"

#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "storage/record/record_codec.h"
#include "tools/simulation/history/range_page.h"

namespace ringkv::simulation {
namespace {

std::optional<Violation> check_range_page(const RangePage& read, OperationIndex index) {
  const ClientScan& range = read.range();
  const std::vector<ScanEntry>& entries = read.page().entries;
  if (range.limit != 0 && entries.size() > range.limit)
    return Violation{"range",
                     cat(name_of(index), " shows ", entries.size(), " keys; its limit is ", range.limit)};
  std::optional<std::string_view> last = read.last_before();
  for (const ScanEntry& entry : entries) {
    const auto broken = [&](const char* invariant, const std::string& how) {
      return Violation{invariant, cat(name_of(index), " shows key ", entry.key, how)};
    };
    if (!is_in_range(range, entry.key)) return broken("range", ", which is outside its bounds");
    if (last && !read.precedes(*last, entry.key)) return broken("range", cat(" after key ", *last));
    if (range.values &&
        !decode_client_context(entry.context.bytes(), key_tag_of(range.bucket, entry.key)).ok())
      return broken("I3", " without a context that is bound to that key");
    last = entry.key;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Violation> check_ranges(const History& history) {
  for (OperationIndex index = 0; index < history.operations().size(); ++index) {
    const Operation& operation = history.operations()[index];
    if (is_group_watch(operation.request)) continue;
    if (range_of(operation.request) == nullptr || !std::holds_alternative<ScanPage>(operation.reply.body))
      continue;
    if (auto violation = check_range_page(RangePage(history, index), index)) return violation;
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
