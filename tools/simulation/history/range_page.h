// What one page of a range says about the keys of its group, also about those that it doesn't show. Cursors
// are not decoded, so a cursor that skips a key makes that key count as absent.
#pragma once

#include <optional>
#include <string_view>

#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// Returns the scan of one group that the request makes, with or without a wait. Otherwise it returns nullptr.
const ClientScan* range_of(const ClientRequest& request);

// Whether the key has the range's prefix and lies within its bounds.
bool is_in_range(const ClientScan& range, std::string_view key);

// Returns the page's entry for the key, or nullptr.
const ScanEntry* entry_of(const ScanPage& page, std::string_view key);

// The call of a mirror must have succeeded. Returns the mirror's call at which it came to the view that has
// answered. The view has compared itself with the group since then, but may lack later writes.
const Operation& arrival_at_view(const History& history, const Operation& call);

class RangePage {
 public:
  // The operation must be a range read that has succeeded. The history is borrowed.
  RangePage(const History& history, OperationIndex index);

  const ClientScan& range() const { return range_; }
  const ScanPage& page() const { return page_; }
  // The last key that an earlier page of the same scan has shown.
  std::optional<std::string_view> last_before() const { return last_before_; }
  // Whether `a` comes before `b` in the scan's direction.
  bool precedes(std::string_view a, std::string_view b) const { return range_.reverse ? b < a : a < b; }

  // If this page shows the key or proves that the scan has passed it, returns the earliest page that may have
  // read the key. That is an earlier one for a key that lies between the entries of two pages. Returns
  // nullptr if the key is outside the range or belongs to another page.
  const Operation* read_since(std::string_view key) const;

 private:
  const Operation& operation_;
  const ClientScan& range_;
  const ScanPage& page_;
  const Operation* gap_since_ = &operation_;  // the page of `last_before_`, or else the scan's first page
  std::optional<std::string_view> last_before_;
};

}  // namespace ringkv::simulation
