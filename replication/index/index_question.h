// Checks a client's scan of an index, and turns it into a range of entries. These functions are pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/requests/data_requests.h"
#include "base/ring/ring_description.h"
#include "storage/scan_bounds.h"

namespace ringkv {

inline constexpr size_t kIndexRowsDefault = 100;
inline constexpr size_t kIndexRowsMax = 1000;

struct IndexQuestion {
  // These two point into the ring description.
  const BucketDescription* bucket = nullptr;
  const IndexDescription* index = nullptr;
  ScanBounds bounds = {};  // They leave out all that lies before the cursor.
  size_t limit = 0;
  bool values = false;
};

// An error names the field or the option that doesn't fit the index.
Result<IndexQuestion> index_question(const ClientScan& scan, const RingDescription& ring);

// Returns the cursor with which a scan continues behind this entry.
std::string index_cursor(std::string_view entry);

}  // namespace ringkv
