// What a dump leaves out: the other buckets, and its own bucket's settings.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"

namespace ringkv::tools {

// Returns no warning if loading the dump into a new cluster restores everything.
std::vector<std::string> dump_omissions(const std::vector<BucketInfo>& buckets, const std::string& dumped);

}  // namespace ringkv::tools
