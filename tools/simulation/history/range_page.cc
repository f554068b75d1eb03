#include "tools/simulation/history/range_page.h"

#include <algorithm>

#include "replication/watch/group/group_state.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {

const ClientScan* range_of(const ClientRequest& request) {
  if (const auto* waiting = std::get_if<ClientWaitingScan>(&request.body)) return &waiting->scan;
  const auto* scan = std::get_if<ClientScan>(&request.body);
  return scan != nullptr && names_group(scan->prefix, separator_in_run(scan->bucket)) ? scan : nullptr;
}

bool is_in_range(const ClientScan& range, std::string_view key) {
  return key.starts_with(range.prefix) && key >= range.from && (range.until.empty() || key < range.until);
}

const ScanEntry* entry_of(const ScanPage& page, std::string_view key) {
  const auto found = std::find_if(page.entries.begin(), page.entries.end(),
                                  [key](const ScanEntry& entry) { return entry.key == key; });
  return found == page.entries.end() ? nullptr : &*found;
}

const Operation& arrival_at_view(const History& history, const Operation& call) {
  const uint64_t view = decode_group_cursor(std::get<ScanPage>(call.reply.body).after)->view;
  const Operation* first = &call;
  while (first->cursor_source && decode_group_cursor(range_of(first->request)->after)->view == view)
    first = &history.operations()[*first->cursor_source];
  return *first;
}

RangePage::RangePage(const History& history, OperationIndex index)
    : operation_(history.operations()[index]),
      range_(*range_of(operation_.request)),
      page_(std::get<ScanPage>(operation_.reply.body)) {
  while (gap_since_->cursor_source && !last_before_) {
    gap_since_ = &history.operations()[*gap_since_->cursor_source];
    const std::vector<ScanEntry>& entries = std::get<ScanPage>(gap_since_->reply.body).entries;
    if (!entries.empty()) last_before_ = entries.back().key;
  }
}

const Operation* RangePage::read_since(std::string_view key) const {
  if (!is_in_range(range_, key) || (last_before_ && !precedes(*last_before_, key))) return nullptr;
  const std::vector<ScanEntry>& entries = page_.entries;
  const bool is_behind_entries = entries.empty() || precedes(entries.back().key, key);
  if (is_behind_entries && !page_.after.empty()) return nullptr;
  return entries.empty() || precedes(key, entries.front().key) ? gap_since_ : &operation_;
}

}  // namespace ringkv::simulation
