// Adds up what the members' statistics say about the erasure of dropped buckets.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"

namespace ringkv {

struct MemberFigures {
  std::string name;
  double partitions = 0;  // of which it keeps a copy
  Result<Statistics> figures;
};

DropProgress drop_progress_of(const std::vector<MemberFigures>& members);

}  // namespace ringkv
